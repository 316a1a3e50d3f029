// Which socket options the model supports, and their limits and default values.

extension SocketOption {
  /// The options of `SOL_SOCKET` that a Unix socket lacks, or treats differently.
  private static let emulatedSocketOptions: Set<SocketOption> = [
    .SO_REUSEADDR, .SO_KEEPALIVE, .SO_LINGER, .SO_REUSEPORT, .SO_RCVLOWAT, .SO_BINDTODEVICE,
  ]

  /// The options that an accepted socket inherits in TCP, but not with Unix sockets.
  static let inherited: Set<SocketOption> = [
    .SO_SNDBUF, .SO_RCVBUF, .SO_OOBINLINE, .SO_PRIORITY, .SO_RCVTIMEO_OLD, .SO_SNDTIMEO_OLD, .SO_RCVTIMEO_NEW,
    .SO_SNDTIMEO_NEW,
  ]

  /// The options that allow binding to an address that the host does not have.
  static let freeBinding: [SocketOption] = [.IP_FREEBIND, .IP_TRANSPARENT, .IPV6_TRANSPARENT, .IPV6_FREEBIND]

  /// Whether the model keeps the value, rather than the real socket.
  var isEmulated: Bool { level != SOL_SOCKET || Self.emulatedSocketOptions.contains(self) }

  /// Whether Linux 5.6 has this option for a socket.
  func exists(for socket: Socket) -> Bool {
    let newest: [SocketOption] = [.IP_UNICAST_IF, .TCP_TX_DELAY, .IPV6_FREEBIND]
    return socket.hasOptions(at: level)
      && newest.allSatisfy { $0.level != level || (1...$0.name).contains(name) }
  }

  /// For an option whose effect the model cannot provide: the error of a kernel without that option, so that programs fall
  /// back to an alternative.
  var unsupported: (name: String, error: ErrorNumber)? {
    switch self {
    case .TCP_ULP: ("TCP_ULP", .ENOENT)
    case .TCP_MD5SIG, .TCP_MD5SIG_EXT: ("TCP_MD5SIG", .ENOPROTOOPT)
    case .TCP_REPAIR, .TCP_REPAIR_QUEUE, .TCP_QUEUE_SEQ, .TCP_REPAIR_OPTIONS, .TCP_REPAIR_WINDOW:
      ("TCP_REPAIR", .EPERM)
    case .TCP_SAVE_SYN: ("TCP_SAVE_SYN", .ENOPROTOOPT)
    case .TCP_INQ: ("TCP_INQ", .ENOPROTOOPT)
    case .TCP_TX_DELAY: ("TCP_TX_DELAY", .ENOPROTOOPT)
    case .SO_ATTACH_FILTER, .SO_ATTACH_BPF: ("SO_ATTACH_FILTER", .ENOPROTOOPT)
    case .SO_ATTACH_REUSEPORT_CBPF, .SO_ATTACH_REUSEPORT_EBPF: ("SO_ATTACH_REUSEPORT_CBPF", .ENOPROTOOPT)
    case .SO_TIMESTAMPING_OLD, .SO_TIMESTAMPING_NEW: ("SO_TIMESTAMPING", .ENOPROTOOPT)
    default: nil
    }
  }

  /// The size of the value in bytes. Nil if the value is a name.
  var size: Int? { self == .SO_BINDTODEVICE || self == .TCP_CONGESTION ? nil : self == .SO_LINGER ? 8 : 4 }

  /// Whether a value is within the limits of Linux.
  func admits(_ number: Int) -> Bool {
    switch self {
    case .TCP_KEEPIDLE, .TCP_KEEPINTVL: (1...32767).contains(number)
    case .TCP_KEEPCNT, .TCP_SYNCNT: (1...127).contains(number)
    case .TCP_USER_TIMEOUT: Int32(truncatingIfNeeded: number) >= 0
    case .TCP_MAXSEG: (88...32767).contains(number)
    case .IP_TTL: (1...255).contains(number) || Int32(truncatingIfNeeded: number) == -1
    default: true
    }
  }

  var defaultValue: [UInt8] {
    switch self {
    // The size of struct tcp_info.
    case .TCP_INFO: [UInt8](repeating: 0, count: 232)
    case .TCP_CONGESTION: Self.congestionControl(Array("cubic".utf8)) ?? []
    case .SO_BINDTODEVICE, .IP_OPTIONS, .TCP_SAVED_SYN, .TCP_ULP: []
    case .SO_LINGER: [0, 0].flatMap(Self.bytes)
    default: Self.bytes(Self.defaultNumbers[self] ?? 0)
    }
  }

  private static let defaultNumbers: [SocketOption: Int32] = [
    .SO_RCVLOWAT: 1,
    .TCP_MAXSEG: 1448, .TCP_KEEPIDLE: 7200, .TCP_KEEPINTVL: 75, .TCP_KEEPCNT: 9, .TCP_SYNCNT: 6,
    .TCP_LINGER2: 60,
    .TCP_QUICKACK: 1,
    .IP_TTL: 64, .IP_MTU: 1500, .IP_MULTICAST_TTL: 1, .IP_MULTICAST_LOOP: 1,
    .IPV6_UNICAST_HOPS: 64, .IPV6_MULTICAST_HOPS: 1, .IPV6_MULTICAST_LOOP: 1, .IPV6_MTU: 1500,
  ]

  /// The value of `TCP_CONGESTION` for a name. Nil if common kernels have no such algorithm.
  static func congestionControl(_ bytes: [UInt8]) -> [UInt8]? {
    let name = bytes.prefix { $0 != 0 }
    guard ["reno", "cubic", "bbr"].contains(String(decoding: name, as: UTF8.self)) else { return nil }
    return name + [UInt8](repeating: 0, count: 16 - name.count)
  }

  /// Reads a C `int`.
  static func number(_ bytes: [UInt8]) -> Int { bytes.prefix(4).reversed().reduce(0) { $0 << 8 | Int($1) } }

  static func bytes(_ number: Int32) -> [UInt8] { withUnsafeBytes(of: number, Array.init) }
}

/// The UDP options that IPv4 and IPv6 both have, under different numbers.
struct IPOptions {
  var hopLimit, multicastHopLimit, trafficClass, multicastInterface, multicastLoop, join, leave: SocketOption
  /// The types of control messages.
  var hopLimitMessage, packetInfoMessage: SocketOption
  /// The options that request control messages.
  var receiveHopLimit, receiveTrafficClass, receiveDestination: SocketOption

  static let v4 = IPOptions(
    hopLimit: .IP_TTL, multicastHopLimit: .IP_MULTICAST_TTL, trafficClass: .IP_TOS,
    multicastInterface: .IP_MULTICAST_IF,
    multicastLoop: .IP_MULTICAST_LOOP, join: .IP_ADD_MEMBERSHIP, leave: .IP_DROP_MEMBERSHIP,
    hopLimitMessage: .IP_TTL,
    packetInfoMessage: .IP_PKTINFO, receiveHopLimit: .IP_RECVTTL,
    receiveTrafficClass: .IP_RECVTOS, receiveDestination: .IP_RECVORIGDSTADDR)
  static let v6 = IPOptions(
    hopLimit: .IPV6_UNICAST_HOPS, multicastHopLimit: .IPV6_MULTICAST_HOPS, trafficClass: .IPV6_TCLASS,
    multicastInterface: .IPV6_MULTICAST_IF, multicastLoop: .IPV6_MULTICAST_LOOP, join: .IPV6_ADD_MEMBERSHIP,
    leave: .IPV6_DROP_MEMBERSHIP, hopLimitMessage: .IPV6_HOPLIMIT, packetInfoMessage: .IPV6_PKTINFO,
    receiveHopLimit: .IPV6_RECVHOPLIMIT, receiveTrafficClass: .IPV6_RECVTCLASS,
    receiveDestination: .IPV6_RECVORIGDSTADDR)

  /// The options for packets to an address.
  static func of(_ address: InternetAddress) -> IPOptions { address.v4 == nil ? v6 : v4 }
}
