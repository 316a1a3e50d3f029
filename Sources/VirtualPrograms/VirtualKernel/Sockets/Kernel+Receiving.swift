import EddyTiming

// What a call that receives learns beside the data: the sender, control messages, flags.

/// The place in a program's memory for the address of the other end.
struct SenderPlace {
  var address: UInt64
  var room: Int
  /// Memory address at which the address's length is written.
  var length: UInt64
}

/// struct msghdr.
struct MessageHeader: BitwiseCopyable {
  var name: UInt64
  var nameLength: Int32
  var vector: UInt64
  var vectorLength: UInt64
  var control: UInt64
  var controlLength: UInt64
  var flags: UInt32
}

extension Kernel.TransferFlags {
  static let controlIsCut: UInt64 = 0x8
  /// MSG_TRUNC: the datagram is longer than the buffer. A call that gives it returns the whole length.
  static let isCut: UInt64 = 0x20
  static let waitsForOne: UInt64 = 0x1_0000
}

extension Call {
  /// The number of messages of sendmmsg(2) or recvmmsg(2).
  var messageCount: Int { Int(min(1024, UInt32(bitPattern: int(2)))) }

  /// The call for one of these messages. A struct mmsghdr has 64 bytes.
  func message(_ index: Int) -> Call {
    let header = arguments[1] &+ 64 * UInt64(index)
    return Call(number == .sendmmsg ? .sendmsg : .recvmsg, [arguments[0], header, arguments[3], 0, 0, 0])
  }
}

// MARK: - Datagrams

extension Kernel {
  /// A call that reads from a socket of UDP.
  func receiveDatagrams(from socket: Socket, _ file: OpenFile, _ call: Call, _ thread: VirtualThread)
    -> Decision
  {
    switch call.number {
    case .splice, .tee, .sendfile: return failure(.invalid)
    case .read where call.arguments[2] == 0: return .complete(0)
    case .recvmmsg: return receiveBatch(from: socket, file, call, thread)
    default:
      return takeDatagram(from: socket, call, thread) ?? awaitDatagram(socket, file, call, thread)
    }
  }

  /// The decision on a call that finds no datagram.
  private func awaitDatagram(_ socket: Socket, _ file: OpenFile, _ call: Call, _ thread: VirtualThread)
    -> Decision
  {
    if file.isNonBlocking || call.transferFlags & TransferFlags.errorQueue != 0 {
      return fruitless(call, thread, -ErrorNumber.tryAgain.rawValue)
    }
    if socket.datagrams.isDeaf { return .complete(0) }
    if isOver(thread) { return failure(.tryAgain) }
    // The machine wakes a thread by what it has polled.
    var requests = [PollRequest(call.int(0), PollRequest.readable)]
    machine.poll(&requests, by: thread)
    return hold(call, thread, .descriptors, until: end(ofWaitFor: file, thread))
  }

  /// recvmmsg(2), which waits until it has all that it asks for.
  private func receiveBatch(from socket: Socket, _ file: OpenFile, _ call: Call, _ thread: VirtualThread)
    -> Decision
  {
    guard let end = batchEnd(of: call, thread) else { return failure(.invalid) }
    var count = thread.hold?.movedCount ?? 0
    // An error after the first datagram is for the next call.
    while count < call.messageCount, count == 0 || socket.error == nil {
      let one = call.message(count)
      let decision = takeDatagram(from: socket, one, thread)
      if decision == nil, count == 0 || waitsForMore(call, file, thread) && !socket.datagrams.isDeaf {
        let waiting = awaitDatagram(socket, file, call, thread)
        thread.hold?.movedCount = count
        thread.hold?.batchEnd = end
        return waiting
      }
      guard case .complete(let length) = decision, length >= 0 else {
        if count == 0, let decision { return decision }
        break
      }
      machine.store(UInt32(length), at: one.arguments[1] &+ 56, of: thread.process)
      count += 1
      if end <= localNow(thread.process) { break }
    }
    return endBatch(call, count: count, end: end, thread)
  }

  /// Whether recvmmsg(2) waits again after its first message.
  func waitsForMore(_ call: Call, _ file: OpenFile, _ thread: VirtualThread) -> Bool {
    let impatient = TransferFlags.waitsForOne | TransferFlags.doesNotWait
    return !file.isNonBlocking && call.transferFlags & impatient == 0 && !isOver(thread)
  }

  /// The reading of the clock at which the timeout of recvmmsg(2) ends; nil if the timeout is not valid. As in Linux, it
  /// counts only after a message has come.
  func batchEnd(of call: Call, _ thread: VirtualThread) -> Int? {
    if let end = thread.hold?.batchEnd { return end }
    guard call.arguments[4] != 0 else { return .max }
    let timeout = machine.load(TimeValue.self, at: call.arguments[4], of: thread.process)?.nanoseconds
    return timeout.map { localNow(thread.process) + min($0, TimeValue.longest) }
  }

  /// Ends recvmmsg(2), which tells what is left of its timeout.
  func endBatch(_ call: Call, count: Int, end: Int, _ thread: VirtualThread) -> Decision {
    if call.arguments[4] != 0, count > 0 {
      let left = TimeValue(nanoseconds: max(0, end - localNow(thread.process)))
      machine.store(left, at: call.arguments[4], of: thread.process)
    }
    return .complete(count)
  }

  /// Gives the program its socket's error or first datagram; nil if there is neither.
  private func takeDatagram(from socket: Socket, _ call: Call, _ thread: VirtualThread) -> Decision? {
    // No errors are queued.
    guard call.transferFlags & TransferFlags.errorQueue == 0 else { return nil }
    if let error = takeError(of: socket, call, thread) { return failure(error) }
    guard let datagram = socket.datagrams.unread.first else { return nil }
    if call.transferFlags & TransferFlags.peek == 0 {
      socket.datagrams.removeFirst()
      dropCopy(of: socket, call.int(0), thread.process)
      showDatagrams(of: socket)
    }
    return result { () throws(ErrorNumber) in try copy(datagram, of: socket, call, thread) }
  }

  /// Writes a datagram, and what the call asks about it, to the program's memory. Returns the call's result.
  private func copy(
    _ datagram: Datagram, of socket: Socket, _ call: Call, _ thread: VirtualThread
  ) throws(ErrorNumber) -> Int {
    func put(_ bytes: ArraySlice<UInt8>, at address: UInt64) throws(ErrorNumber) {
      guard bytes.isEmpty || bytes.withUnsafeBytes({ machine.write(thread.process, at: address, $0) }) else {
        throw .badAddress
      }
    }
    let header = call.number == .recvmsg ? try messageHeader(of: call, thread) : nil
    var rest = datagram.bytes[...]
    for region in regions(of: call, thread) {
      try put(rest.prefix(region.count), at: region.address)
      rest = rest.dropFirst(region.count)
    }
    if let place = senderPlace(of: call, thread) {
      store(datagram.from, isV6: socket.isV6, at: place, thread)
    }
    if let header {
      let room = header.control == 0 ? 0 : Int(min(header.controlLength, 1 << 16))
      let control = ControlMessage.bytes(of: controlMessages(of: datagram, for: socket), room: room)
      try put(control.bytes[...], at: header.control)
      let flags = (rest.isEmpty ? 0 : TransferFlags.isCut) | (control.isCut ? TransferFlags.controlIsCut : 0)
      machine.store(control.bytes.count, at: call.arguments[1] + 40, of: thread.process)
      machine.store(UInt32(flags), at: call.arguments[1] + 48, of: thread.process)
    }
    return datagram.bytes.count - (call.transferFlags & TransferFlags.isCut == 0 ? rest.count : 0)
  }

  /// The header of sendmsg(2) or recvmsg(2).
  func messageHeader(of call: Call, _ thread: VirtualThread) throws(ErrorNumber) -> MessageHeader {
    guard let header = machine.load(MessageHeader.self, at: call.arguments[1], of: thread.process) else {
      throw .badAddress
    }
    guard header.vectorLength <= 1024 else { throw .messageTooLong }
    return header
  }
}

// MARK: - Senders

extension Kernel {
  /// The place at which a call wants the sender's address; nil if it wants none.
  private func senderPlace(of call: Call, _ thread: VirtualThread) -> SenderPlace? {
    if call.number == .recvfrom, call.arguments[4] != 0 {
      let room = machine.load(Int32.self, at: call.arguments[5], of: thread.process) ?? 0
      return SenderPlace(address: call.arguments[4], room: Int(room), length: call.arguments[5])
    }
    guard call.number == .recvmsg, let header = try? messageHeader(of: call, thread), header.name != 0 else {
      return nil
    }
    return SenderPlace(address: header.name, room: Int(header.nameLength), length: call.arguments[1] + 8)
  }

  /// Writes an address, as far as there is room, and its whole length.
  func store(_ address: SocketAddress, isV6: Bool, at place: SenderPlace, _ thread: VirtualThread) {
    let bytes = address.bytes(isV6: isV6)
    _ = bytes.prefix(max(0, place.room)).withUnsafeBytes {
      machine.write(thread.process, at: place.address, $0)
    }
    machine.store(Int32(bytes.count), at: place.length, of: thread.process)
  }
}
