// swift-format-ignore-file: AlwaysUseLowerCamelCase

/// A message of netlink(7).
struct NetlinkMessage {
  /// `struct nlmsghdr`.
  typealias Header = (length: UInt32, type: UInt16, flags: UInt16, sequence: UInt32, port: UInt32)

  var header: Header
  var body: [UInt8]

  var bytes: [UInt8] { rawBytes(header) + body }

  /// The messages of a datagram. As in Linux, an impossible length ends the list.
  static func all(in datagram: [UInt8]) -> [NetlinkMessage] {
    var messages: [NetlinkMessage] = []
    var rest: ArraySlice<UInt8> = datagram[...]
    while rest.count >= NLMSG_HDRLEN {
      let header: Header = rest.withUnsafeBytes { $0.loadUnaligned(as: Header.self) }
      let length = Int(header.length)
      guard (NLMSG_HDRLEN...rest.count).contains(length) else { break }
      messages.append(
        NetlinkMessage(header: header, body: Array(rest.prefix(length).dropFirst(NLMSG_HDRLEN))))
      rest = rest.dropFirst((length + 3) & ~3)
    }
    return messages
  }

  /// The value of a `struct rtattr`. The attributes begin at `start` in the body.
  func attribute(_ type: UInt16, from start: Int) -> [UInt8]? {
    var rest: ArraySlice<UInt8> = body.dropFirst(start)
    while rest.count >= 4 {
      let (length, found) = rest.withUnsafeBytes { $0.loadUnaligned(as: (UInt16, UInt16).self) }
      if found == type { return Array(rest.prefix(Int(length)).dropFirst(4)) }
      rest = rest.dropFirst(max(4, (Int(length) + 3) & ~3))
    }
    return nil
  }

  /// Encodes the attributes that have a value.
  static func attributes(_ pairs: KeyValuePairs<UInt16, [UInt8]?>) -> [UInt8] {
    var bytes: [UInt8] = []
    for (type, value) in pairs {
      guard let value else { continue }
      bytes += rawBytes((UInt16(4 + value.count), type))
      bytes += value
      while bytes.count % 4 != 0 { bytes.append(0) }
    }
    return bytes
  }
}

/// `struct sockaddr_nl`. Port 0 is the kernel.
struct NetlinkAddress: BitwiseCopyable {
  var family: Int32 = AF_NETLINK
  var port: UInt32 = 0
  var groups: UInt32 = 0
}

/// A value as it is in memory. It must have no padding.
func rawBytes(_ value: some BitwiseCopyable) -> [UInt8] { withUnsafeBytes(of: value, Array.init) }

let NLMSG_HDRLEN: Int = 16
let NLMSG_ERROR: UInt16 = 2
let NLMSG_DONE: UInt16 = 3
let NLM_F_REQUEST: UInt16 = 1
let NLM_F_MULTI: UInt16 = 2
let NLM_F_ACK: UInt16 = 4
let NLM_F_DUMP: UInt16 = 0x300

// rtnetlink(7)
let RTM_BASE: UInt16 = 16
let RTM_GETLINK: UInt16 = 18
let RTM_GETADDR: UInt16 = 22
let RTM_GETROUTE: UInt16 = 26
let RTM_F_CLONED: UInt32 = 0x200
let IFLA_ADDRESS: UInt16 = 1
let IFLA_BROADCAST: UInt16 = 2
let IFLA_IFNAME: UInt16 = 3
let IFLA_MTU: UInt16 = 4
let IFLA_QDISC: UInt16 = 6
let IFLA_STATS: UInt16 = 7
let IFLA_TXQLEN: UInt16 = 13
let IFLA_OPERSTATE: UInt16 = 16
let IFLA_LINKMODE: UInt16 = 17
let IFLA_GROUP: UInt16 = 27
let IFA_ADDRESS: UInt16 = 1
let IFA_LOCAL: UInt16 = 2
let IFA_LABEL: UInt16 = 3
let IFA_BROADCAST: UInt16 = 4
let IFA_CACHEINFO: UInt16 = 6
let IFA_F_PERMANENT: UInt8 = 0x80
let RTA_DST: UInt16 = 1
let RTA_OIF: UInt16 = 4
let RTA_GATEWAY: UInt16 = 5
let RTA_PREFSRC: UInt16 = 7
let RTA_TABLE: UInt16 = 15
let RTA_UID: UInt16 = 25
let RTN_UNICAST: UInt8 = 1
let RTN_LOCAL: UInt8 = 2
let RTPROT_KERNEL: UInt8 = 2
let RTPROT_BOOT: UInt8 = 3
let RT_SCOPE_LINK: UInt8 = 253
let RT_SCOPE_HOST: UInt8 = 254
let RT_TABLE_MAIN: UInt8 = 254
let RT_TABLE_LOCAL: UInt8 = 255
