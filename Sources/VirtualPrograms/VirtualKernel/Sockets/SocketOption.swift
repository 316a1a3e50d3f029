/// An option of setsockopt(2).
struct SocketOption: Hashable {
  var level: Int32
  var name: Int32

  /// SOL_SOCKET.
  static let general: Int32 = 1

  static let reuseAddress = SocketOption(level: general, name: 2)
  static let error = SocketOption(level: general, name: 4)
  static let sendBuffer = SocketOption(level: general, name: 7)
  static let keepAlive = SocketOption(level: general, name: 9)
  static let linger = SocketOption(level: general, name: 13)
  static let reusePort = SocketOption(level: general, name: 15)
  static let peerCredentials = SocketOption(level: general, name: 17)
  static let lowWaterMark = SocketOption(level: general, name: 18)
  static let device = SocketOption(level: general, name: 25)
  static let `protocol` = SocketOption(level: general, name: 38)
  static let domain = SocketOption(level: general, name: 39)
  static let onlyV6 = SocketOption(level: 41, name: 26)

  /// Options of SOL_SOCKET that the real socket does not have, or has another meaning for.
  static let modelled: Set<SocketOption> = [
    .reuseAddress, .keepAlive, .linger, .reusePort, .lowWaterMark, .device,
  ]

  /// Options of the real socket that TCP hands on to accepted sockets, and a Unix socket does not: the sizes of buffers,
  /// SO_OOBINLINE, SO_PRIORITY, and the timeouts in both forms.
  static let inherited = Set([7, 8, 10, 12, 20, 21, 66, 67].map { SocketOption(level: general, name: $0) })

  /// IP_FREEBIND, IP_TRANSPARENT and those of IPv6: a socket may be bound to an address that the host does not have.
  static let freeBinding = [(0, 15), (0, 19), (41, 75), (41, 78)].map { SocketOption(level: $0, name: $1) }

  /// Whether a socket has this option. The highest numbers are those of Linux 5.6.
  func isKnown(to socket: Socket) -> Bool {
    guard socket.hasOptions(at: level) else { return false }
    return switch level {
    case 0: (1...50).contains(name)
    case 6: (1...37).contains(name)
    case 41: (1...78).contains(name)
    default: true
    }
  }

  /// The answer to an option whose promise the model would not keep: that of a kernel which lacks it, so that a
  /// program does without. Nil for other options.
  var refusal: (name: String, error: ErrorNumber)? {
    switch (level, name) {
    case (6, 31): ("TCP_ULP", .noEntry)
    case (6, 14), (6, 32): ("TCP_MD5SIG", .noSuchOption)
    case (6, 19...22), (6, 29): ("TCP_REPAIR", .notPermitted)
    case (6, 27): ("TCP_SAVE_SYN", .noSuchOption)
    case (6, 36): ("TCP_INQ", .noSuchOption)
    case (6, 37): ("TCP_TX_DELAY", .noSuchOption)
    case (Self.general, 26), (Self.general, 50): ("SO_ATTACH_FILTER", .noSuchOption)
    case (Self.general, 51), (Self.general, 52): ("SO_ATTACH_REUSEPORT_CBPF", .noSuchOption)
    case (Self.general, 37), (Self.general, 65): ("SO_TIMESTAMPING", .noSuchOption)
    default: nil
    }
  }

  /// The value of TCP_CONGESTION for a name; nil if the usual kernels have no such algorithm.
  static func congestionControl(_ bytes: [UInt8]) -> [UInt8]? {
    let name = bytes.prefix { $0 != 0 }
    guard ["reno", "cubic", "bbr"].contains(String(decoding: name, as: UTF8.self)) else { return nil }
    return name + [UInt8](repeating: 0, count: 16 - name.count)
  }

  /// The value of a C `int` from its bytes.
  static func number(_ bytes: [UInt8]) -> Int { bytes.prefix(4).reversed().reduce(0) { $0 << 8 | Int($1) } }

  /// Whether the option may be that number.
  func admits(_ number: Int) -> Bool {
    switch self {
    case .idleTime, .interval: (1...32767).contains(number)
    case .questionCount, .requestCount: (1...127).contains(number)
    case .userTimeout: Int32(truncatingIfNeeded: number) >= 0
    case .segmentSize: (88...32767).contains(number)
    case .timeToLive: (1...255).contains(number) || Int32(truncatingIfNeeded: number) == -1
    default: true
    }
  }

  /// Keep-alive of TCP: the seconds of silence before the first probe, the seconds between probes, and their number.
  static let idleTime = SocketOption(level: 6, name: 4)
  static let interval = SocketOption(level: 6, name: 5)
  static let questionCount = SocketOption(level: 6, name: 6)
  /// TCP_SYNCNT: how often the request for a connection is repeated.
  static let requestCount = SocketOption(level: 6, name: 7)
  /// TCP_CONGESTION, a name.
  static let congestion = SocketOption(level: 6, name: 13)
  /// TCP_MAXSEG and IP_TTL.
  static let segmentSize = SocketOption(level: 6, name: 2)
  static let timeToLive = SocketOption(level: 0, name: 2)
  /// TCP_INFO, which begins with the state.
  static let information = SocketOption(level: 6, name: 11)
  /// The milliseconds after which data that does not arrive ends a connection.
  static let userTimeout = SocketOption(level: 6, name: 18)

  /// The value of an option that has not been set, as far as programs ask for it.
  var initialValue: [UInt8] {
    if self == .information { return [UInt8](repeating: 0, count: 232) }
    if self == .congestion { return Self.congestionControl(Array("cubic".utf8)) ?? [] }
    // SO_BINDTODEVICE, IP_OPTIONS, TCP_SAVED_SYN and TCP_ULP are empty.
    if [(Self.general, 25), (0, 4), (6, 28), (6, 31)].contains(where: { $0 == (level, name) }) { return [] }
    if self == .linger { return [UInt8](repeating: 0, count: 8) }
    return withUnsafeBytes(of: Self.numbers[self] ?? 0, Array.init)
  }

  private static let numbers: [SocketOption: Int32] = {
    let ofTCP: [Int32: Int32] = [2: 1448, 4: 7200, 5: 75, 6: 9, 7: 6, 8: 60, 12: 1]
    let ofIP: [Int32: Int32] = [2: 64, 14: 1500, 33: 1, 34: 1]
    let ofV6: [Int32: Int32] = [16: 64, 18: 1, 19: 1, 24: 1500]
    let all = [(general, [18: 1]), (6, ofTCP), (0, ofIP), (41, ofV6)] as [(Int32, [Int32: Int32])]
    return Dictionary(
      uniqueKeysWithValues: all.flatMap { level, values in
        values.map { (SocketOption(level: level, name: $0.key), $0.value) }
      })
  }()
}

extension Socket {
  /// Whether it has options of a level: those of TCP are for streams, of UDP for datagrams, of IPv6 for its sockets.
  func hasOptions(at level: Int32) -> Bool {
    [SocketOption.general, 0, isStream ? 6 : 17].contains(level) || level == 41 && isV6
  }
}
