/// Ancillary data of sendmsg(2) and recvmsg(2): struct cmsghdr and what follows it.
struct ControlMessage {
  /// Its level and its type, which are numbered as options are.
  var kind: SocketOption
  var data: [UInt8]

  private static let headerLength = 16

  private static func aligned(_ length: Int) -> Int { (length + 7) & ~7 }

  /// Reads the messages of a buffer; nil if one has an impossible length.
  static func all(in bytes: [UInt8]) -> [ControlMessage]? {
    var messages: [ControlMessage] = []
    var start = 0
    while start + headerLength <= bytes.count {
      let (length, level, type) = bytes.withUnsafeBytes {
        $0.loadUnaligned(fromByteOffset: start, as: (Int, Int32, Int32).self)
      }
      guard (headerLength...(bytes.count - start)).contains(length) else { return nil }
      let data = Array(bytes[(start + headerLength)..<(start + length)])
      messages.append(ControlMessage(kind: SocketOption(level: level, name: type), data: data))
      start += aligned(length)
    }
    return messages
  }

  /// Writes messages as far as there is room, as the kernel's put_cmsg does. Says whether any was cut or left out.
  static func bytes(of messages: [ControlMessage], room: Int) -> (bytes: [UInt8], isCut: Bool) {
    var (bytes, isCut) = ([UInt8](), false)
    for message in messages {
      let left = room - bytes.count
      let length = min(left, headerLength + message.data.count)
      if length < headerLength + message.data.count { isCut = true }
      guard length >= headerLength else { continue }
      bytes += withUnsafeBytes(of: (length, message.kind.level, message.kind.name), Array.init)
      bytes += message.data.prefix(length - headerLength)
      bytes += repeatElement(0, count: min(left, aligned(length)) - length)
    }
    return (bytes, isCut)
  }
}

/// Options and control messages of datagrams.
enum DatagramOption {
  private static func general(_ name: Int32) -> SocketOption {
    .init(level: SocketOption.general, name: name)
  }
  private static func v4(_ name: Int32) -> SocketOption { .init(level: 0, name: name) }
  private static func v6(_ name: Int32) -> SocketOption { .init(level: 41, name: name) }
  private static func udp(_ name: Int32) -> SocketOption { .init(level: level, name: name) }

  /// IPPROTO_UDP.
  static let level: Int32 = 17

  static let broadcast = general(6)
  static let receiveBuffer = general(8)
  static let forcedReceiveBuffer = general(33)
  static let dropCount = general(40)
  /// SO_TIMESTAMP and SO_TIMESTAMPNS, each with its old and its new number.
  static let microseconds = [general(29), general(63)]
  static let nanoseconds = [general(35), general(64)]

  static let cork = udp(1)
  static let segmentLength = udp(103)
  /// UDP_NO_CHECK6_TX, UDP_NO_CHECK6_RX and UDP_GRO: they permit what need not happen.
  static let permissions = [udp(101), udp(102), udp(104)]

  /// The options of IPv4 or of IPv6 that mean the same.
  struct Family {
    var hopLimit, multicastHopLimit, trafficClass, multicastInterface, multicastLoop: SocketOption
    var join, leave: SocketOption
    /// The control messages, where they are not numbered as the option.
    var hopLimitMessage, addressMessage: SocketOption
    /// The options that ask for control messages.
    var tellsAddress, tellsHopLimit, tellsTrafficClass, tellsDestination: SocketOption
  }

  static let ofV4 = Family(
    hopLimit: v4(2), multicastHopLimit: v4(33), trafficClass: v4(1), multicastInterface: v4(32),
    multicastLoop: v4(34), join: v4(35), leave: v4(36), hopLimitMessage: v4(2), addressMessage: v4(8),
    tellsAddress: v4(8), tellsHopLimit: v4(12), tellsTrafficClass: v4(13), tellsDestination: v4(20))
  static let ofV6 = Family(
    hopLimit: v6(16), multicastHopLimit: v6(18), trafficClass: v6(67), multicastInterface: v6(17),
    multicastLoop: v6(19), join: v6(20), leave: v6(21), hopLimitMessage: v6(52), addressMessage: v6(50),
    tellsAddress: v6(49), tellsHopLimit: v6(51), tellsTrafficClass: v6(66), tellsDestination: v6(74))

  /// Those of the packets that go to an address.
  static func family(of address: InternetAddress) -> Family { address.v4 == nil ? ofV6 : ofV4 }

  /// MCAST_JOIN_GROUP and MCAST_LEAVE_GROUP, of both families.
  static let joinGroup = [v4(42), v6(42)]
  static let leaveGroup = [v4(45), v6(45)]
  /// Filters of multicast by its source.
  static let sourceFilters =
    ([37, 38, 39, 40, 41, 43, 44, 46, 47, 48].map(v4) + [43, 44, 46, 47, 48].map(v6))
}
