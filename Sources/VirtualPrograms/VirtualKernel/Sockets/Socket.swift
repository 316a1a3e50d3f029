/// An internet socket of a program. In the real kernel it is a Unix socket, so that reading, waiting and
/// closing need no model; the properties that only an internet socket has are here.
final class Socket {
  enum State: Equatable {
    /// None of the others. It may be bound.
    case idle
    case listening
    /// Its program has not learned yet whether it is connected.
    case connecting
    case connected
  }

  let id: SocketID
  /// Its number among the node's sockets, which is its name for the machine.
  let number: Int
  let isStream: Bool
  let isV6: Bool
  var state = State.idle
  /// Nil until it is bound.
  var local: SocketAddress?
  /// Whether the program has chosen ``local``.
  var isBoundByProgram = false
  var remote: SocketAddress?
  var link: Link?
  /// The connections that the program has not accepted.
  var backlog: [Link] = []
  /// The error that its next call returns.
  var error: ErrorNumber?
  /// Whether the real socket cannot be connected any more.
  var isSpent = false
  /// The threads whose connect(2) waits for an answer.
  var callers: [VirtualThread] = []
  var datagrams = DatagramState()
  /// Options set by setsockopt(2) that the real kernel does not know.
  var options: [SocketOption: [UInt8]] = [:]
  /// Options that the real socket has, and that the sockets which it accepts get too.
  var inheritance: [(option: SocketOption, value: [UInt8])] = []
  /// The number of bytes that make it readable: SO_RCVLOWAT, as far as the other end can send them.
  var lowWaterMark = 1
  /// The number of bytes that a turn can write past the real socket: SO_SNDBUF.
  var sendBufferSize = Link.window
  /// Its last known descriptor, and the process that had it.
  var place: (descriptor: Int32, process: VirtualProcess)?

  init(_ id: SocketID, number: Int, isStream: Bool, isV6: Bool) {
    self.id = id
    self.number = number
    self.isStream = isStream
    self.isV6 = isV6
  }

  /// An option that is a number.
  func number(_ option: SocketOption) -> Int {
    SocketOption.number(options[option] ?? option.initialValue)
  }

  func isSet(_ option: SocketOption) -> Bool { options[option]?.contains { $0 != 0 } ?? false }

  /// Whether it is reached at an address, and not only by one of the other family.
  func accepts(_ address: SocketAddress) -> Bool {
    guard let local, local.port == address.port else { return false }
    if local.host == address.host || local.host == .any && address.host.v4 != nil { return true }
    return local.host == .anyOfV6 && (address.host.v4 == nil || !isSet(.onlyV6))
  }

  /// Whether some address leads to this socket and to another one.
  func overlaps(_ other: Socket) -> Bool {
    guard let local, let address = other.local else { return false }
    return accepts(address) || other.accepts(local)
  }
}

extension Socket {
  /// States of TCP, by their numbers in the kernel's include/net/tcp_states.h.
  enum ConnectionState: UInt8 {
    case established = 1
    case synSent = 2
    case finWait2 = 5
    case close = 7
    case closeWait = 8
    case listen = 10
  }

  var connectionState: ConnectionState {
    if state == .listening { return .listen }
    guard state != .idle, let link, !link.isOver else { return .close }
    if link.state == .asked { return .synSent }
    return switch (link.hasSentEnd, link.hasReceivedEnd) {
    case (false, false): .established
    case (true, false): .finWait2
    case (false, true): .closeWait
    case (true, true): .close
    }
  }
}

/// A socket's inode.
package typealias SocketID = UInt64
