// Reading and writing sockets that wait. A call must not wait in the real kernel, whose time is not the program's: one that
// would is carried out here, in pieces.

extension Kernel {
  /// A part of a program's memory.
  struct Region {
    var address: UInt64
    var count: Int
  }

  /// Flags of send(2) and recv(2).
  enum TransferFlags {
    static let urgent: UInt64 = 0x1
    static let peek: UInt64 = 0x2
    static let discards: UInt64 = 0x20
    static let doesNotWait: UInt64 = 0x40
    static let waitsForAll: UInt64 = 0x100
    static let errorQueue: UInt64 = 0x2000
    static let noSignal: UInt64 = 0x4000
    static let fastOpen: UInt64 = 0x2000_0000
  }

  /// A piece that a socket has room for, if it can be written at all.
  static let pieceSize = 1 << 15

  /// The error that a socket's next call finds, whichever that is; nil if there is none.
  func takeError(of socket: Socket, _ call: Call, _ thread: VirtualThread) -> ErrorNumber? {
    guard let error = socket.error.take() else { return nil }
    machine.clearError(of: call.int(0), of: thread.process)
    dropNotice(of: socket, call.int(0), thread.process)
    if socket.state == .connecting { socket.state = socket.link?.state == .open ? .connected : .idle }
    return error
  }

  /// write(2), send(2) and their like.
  func write(_ call: Call, _ thread: VirtualThread) -> Decision {
    guard let socket = socket(of: call, thread) else { return .make }
    guard socket.isStream else { return sendDatagram(from: socket, call, thread) }
    return write(toStream: socket, call, thread)
  }

  /// Moves all bytes of the regions, or holds the thread until more can be moved.
  ///
  /// - Parameters:
  ///   - timeout: The maximum length of each wait, in nanoseconds; nil without end.
  ///   - piece: Moves some bytes of a region, and returns how many; nil if it would wait, 0 at the end.
  func move(
    _ regions: [Region], _ timeout: Int?, _ call: Call, _ thread: VirtualThread, _ piece: (Region) -> Int?
  ) -> Decision {
    var moved = thread.hold?.movedCount ?? 0
    var skipped = moved
    for region in regions {
      var rest = region
      let known = min(skipped, region.count)
      skipped -= known
      (rest.address, rest.count) = (region.address + UInt64(known), region.count - known)
      while rest.count > 0 {
        guard let count = piece(rest) else {
          if isOver(thread) { return moved > 0 ? .complete(moved) : failure(.tryAgain) }
          let decision = hold(
            call, thread, .descriptors, until: timeout.map { deadline(in: $0, thread.process) })
          thread.hold?.movedCount = moved
          return decision
        }
        // The real kernel says why, and sends the signal.
        if count == 0 { return moved > 0 ? .complete(moved) : .make }
        moved += count
        (rest.address, rest.count) = (rest.address + UInt64(count), rest.count - count)
      }
    }
    return .complete(moved)
  }

  /// As much as the real kernel moves in one call.
  static let mostBytes: UInt64 = 0x7FFF_F000

  /// The memory that a call reads or writes.
  func regions(of call: Call, _ thread: VirtualThread) -> [Region] {
    switch call.number {
    case .readv, .writev: return vector(at: call.arguments[1], count: call.arguments[2], thread)
    case .sendmsg, .recvmsg:
      // struct msghdr: the address and its length, then the vector and its length.
      guard let header = machine.words(4, at: call.arguments[1], of: thread.process) else { return [] }
      return vector(at: header[2], count: header[3], thread)
    default: return [Region(address: call.arguments[1], count: Int(min(call.arguments[2], Self.mostBytes)))]
    }
  }

  private func vector(at address: UInt64, count: UInt64, _ thread: VirtualThread) -> [Region] {
    guard count <= 1024, let words = machine.words(2 * Int(count), at: address, of: thread.process) else {
      return []
    }
    return stride(from: 0, to: words.count, by: 2).map {
      Region(address: words[$0], count: Int(min(words[$0 + 1], Self.mostBytes)))
    }
  }
}

extension Call {
  /// The flags of a call that sends or receives; none for others.
  var transferFlags: UInt64 {
    switch number {
    case .sendto, .recvfrom, .recvmmsg: arguments[3]
    case .sendmsg, .recvmsg: arguments[2]
    default: 0
    }
  }
}
