/// An internet or netlink socket of a program: the properties that its real Unix socket lacks.
final class Socket {
  enum State: Equatable {
    /// The socket may be bound.
    case unconnected
    case listening
    /// The program has not yet learned whether the handshake succeeded.
    case connecting
    case connected
  }

  let id: SocketID
  /// The socket's number in its node, by which ``HostSockets`` knows it.
  let number: Int
  let isStream: Bool
  let isV6: Bool
  var state = State.unconnected
  /// Nil until the socket is bound.
  var local: SocketAddress?
  /// Nil for an internet socket.
  var netlink: NetlinkAddress?
  /// No datagram is damaged, so UDP-Lite differs from UDP only in its number and its options.
  var isLite: Bool = false
  var isBoundByProgram = false
  var remote: SocketAddress?
  var connection: TCPConnection?
  /// The connections that the program has not accepted.
  var backlog: [TCPConnection] = []
  /// `SO_ERROR`, which the next call returns.
  var error: ErrorNumber?
  /// False once the real socket has been connected, unless its connection is a spare.
  var canConnect = true
  /// The threads that are blocked in connect(2).
  var connectWaiters: [VirtualThread] = []
  var datagrams = DatagramState()
  /// The options that the model keeps.
  var options: [SocketOption: [UInt8]] = [:]
  /// The options of the real socket that accepted sockets inherit.
  var inheritedOptions: [(option: SocketOption, value: [UInt8])] = []
  /// `SO_RCVLOWAT`, limited to what the peer can have in flight.
  var lowWaterMark = 1
  /// `SO_SNDBUF`: the number of bytes that can bypass the real socket in one turn.
  var sendBufferSize = TCPConnection.windowSize
  /// The descriptor and the process of the last call on the socket.
  var lastUse: (fd: Int32, process: VirtualProcess)?

  init(_ id: SocketID, number: Int, isStream: Bool, isV6: Bool) {
    self.id = id
    self.number = number
    self.isStream = isStream
    self.isV6 = isV6
  }

  var domain: Int32 { netlink != nil ? AF_NETLINK : isV6 ? AF_INET6 : AF_INET }
  var `protocol`: Int32 {
    netlink != nil ? NETLINK_ROUTE : isStream ? IPPROTO_TCP : isLite ? IPPROTO_UDPLITE : IPPROTO_UDP
  }
  /// The wildcard address of the socket's family.
  var anyHost: InternetAddress { isV6 ? .anyV6 : .any }

  var isConnected: Bool {
    guard connection?.isFinished != true else { return false }
    return state == .connected || state == .connecting && connection?.state == .established
  }

  func hasOptions(at level: Int32) -> Bool {
    [SOL_SOCKET, IPPROTO_IP, self.protocol].contains(level) || level == IPPROTO_IPV6 && isV6
      || level == IPPROTO_UDP && isLite
  }

  /// The value of an option of the type `int`.
  func number(_ option: SocketOption) -> Int { SocketOption.number(options[option] ?? option.defaultValue) }

  func isSet(_ option: SocketOption) -> Bool { options[option]?.contains { $0 != 0 } ?? false }

  /// Whether the socket receives the packets that are sent to an address.
  func accepts(_ address: SocketAddress) -> Bool {
    guard let local, local.port == address.port else { return false }
    if local.host == address.host || local.host == .any && address.host.v4 != nil { return true }
    return local.host == .anyV6 && (address.host.v4 == nil || !isSet(.IPV6_V6ONLY))
  }

  /// Whether some address leads to both sockets.
  func overlaps(_ other: Socket) -> Bool {
    guard let local, let address = other.local else { return false }
    return accepts(address) || other.accepts(local)
  }
}

extension Socket {
  /// The states of Linux's `include/net/tcp_states.h`.
  enum TCPState: UInt8 {
    case established = 1
    case synSent = 2
    case finWait2 = 5
    case close = 7
    case closeWait = 8
    case listen = 10
  }

  var tcpState: TCPState {
    if state == .listening { return .listen }
    guard state != .unconnected, let connection, !connection.isFinished else { return .close }
    if connection.state == .synSent { return .synSent }
    return switch (connection.hasSentFIN, connection.hasReceivedFIN) {
    case (false, false): .established
    case (true, false): .finWait2
    case (false, true): .closeWait
    case (true, true): .close
    }
  }
}

/// A socket's inode number.
package typealias SocketID = UInt64
