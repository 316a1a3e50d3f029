// swift-format-ignore-file: AlwaysUseLowerCamelCase

/// An option of setsockopt(2), or the type of a control message, which Linux numbers in the same way.
struct SocketOption: Hashable {
  var level: Int32
  var name: Int32

  init(_ level: Int32, _ name: Int32) {
    self.level = level
    self.name = name
  }
}

extension SocketOption {
  // socket(7)
  static let SO_REUSEADDR = SocketOption(SOL_SOCKET, 2)
  static let SO_ERROR = SocketOption(SOL_SOCKET, 4)
  static let SO_BROADCAST = SocketOption(SOL_SOCKET, 6)
  static let SO_SNDBUF = SocketOption(SOL_SOCKET, 7)
  static let SO_RCVBUF = SocketOption(SOL_SOCKET, 8)
  static let SO_KEEPALIVE = SocketOption(SOL_SOCKET, 9)
  static let SO_OOBINLINE = SocketOption(SOL_SOCKET, 10)
  static let SO_PRIORITY = SocketOption(SOL_SOCKET, 12)
  static let SO_LINGER = SocketOption(SOL_SOCKET, 13)
  static let SO_REUSEPORT = SocketOption(SOL_SOCKET, 15)
  static let SO_PEERCRED = SocketOption(SOL_SOCKET, 17)
  static let SO_RCVLOWAT = SocketOption(SOL_SOCKET, 18)
  static let SO_RCVTIMEO_OLD = SocketOption(SOL_SOCKET, 20)
  static let SO_SNDTIMEO_OLD = SocketOption(SOL_SOCKET, 21)
  static let SO_BINDTODEVICE = SocketOption(SOL_SOCKET, 25)
  static let SO_ATTACH_FILTER = SocketOption(SOL_SOCKET, 26)
  static let SO_TIMESTAMP_OLD = SocketOption(SOL_SOCKET, 29)
  static let SO_RCVBUFFORCE = SocketOption(SOL_SOCKET, 33)
  static let SO_TIMESTAMPNS_OLD = SocketOption(SOL_SOCKET, 35)
  static let SO_TIMESTAMPING_OLD = SocketOption(SOL_SOCKET, 37)
  static let SO_PROTOCOL = SocketOption(SOL_SOCKET, 38)
  static let SO_DOMAIN = SocketOption(SOL_SOCKET, 39)
  static let SO_RXQ_OVFL = SocketOption(SOL_SOCKET, 40)
  static let SO_ATTACH_BPF = SocketOption(SOL_SOCKET, 50)
  static let SO_ATTACH_REUSEPORT_CBPF = SocketOption(SOL_SOCKET, 51)
  static let SO_ATTACH_REUSEPORT_EBPF = SocketOption(SOL_SOCKET, 52)
  static let SO_COOKIE = SocketOption(SOL_SOCKET, 57)
  static let SO_TIMESTAMP_NEW = SocketOption(SOL_SOCKET, 63)
  static let SO_TIMESTAMPNS_NEW = SocketOption(SOL_SOCKET, 64)
  static let SO_TIMESTAMPING_NEW = SocketOption(SOL_SOCKET, 65)
  static let SO_RCVTIMEO_NEW = SocketOption(SOL_SOCKET, 66)
  static let SO_SNDTIMEO_NEW = SocketOption(SOL_SOCKET, 67)
  static let SO_NETNS_COOKIE = SocketOption(SOL_SOCKET, 71)

  // tcp(7)
  static let TCP_MAXSEG = SocketOption(IPPROTO_TCP, 2)
  static let TCP_KEEPIDLE = SocketOption(IPPROTO_TCP, 4)
  static let TCP_KEEPINTVL = SocketOption(IPPROTO_TCP, 5)
  static let TCP_KEEPCNT = SocketOption(IPPROTO_TCP, 6)
  static let TCP_SYNCNT = SocketOption(IPPROTO_TCP, 7)
  static let TCP_LINGER2 = SocketOption(IPPROTO_TCP, 8)
  static let TCP_INFO = SocketOption(IPPROTO_TCP, 11)
  static let TCP_QUICKACK = SocketOption(IPPROTO_TCP, 12)
  static let TCP_CONGESTION = SocketOption(IPPROTO_TCP, 13)
  static let TCP_MD5SIG = SocketOption(IPPROTO_TCP, 14)
  static let TCP_USER_TIMEOUT = SocketOption(IPPROTO_TCP, 18)
  static let TCP_REPAIR = SocketOption(IPPROTO_TCP, 19)
  static let TCP_REPAIR_QUEUE = SocketOption(IPPROTO_TCP, 20)
  static let TCP_QUEUE_SEQ = SocketOption(IPPROTO_TCP, 21)
  static let TCP_REPAIR_OPTIONS = SocketOption(IPPROTO_TCP, 22)
  static let TCP_SAVE_SYN = SocketOption(IPPROTO_TCP, 27)
  static let TCP_SAVED_SYN = SocketOption(IPPROTO_TCP, 28)
  static let TCP_REPAIR_WINDOW = SocketOption(IPPROTO_TCP, 29)
  static let TCP_ULP = SocketOption(IPPROTO_TCP, 31)
  static let TCP_MD5SIG_EXT = SocketOption(IPPROTO_TCP, 32)
  static let TCP_INQ = SocketOption(IPPROTO_TCP, 36)
  static let TCP_TX_DELAY = SocketOption(IPPROTO_TCP, 37)

  // udp(7)
  static let UDP_CORK = SocketOption(IPPROTO_UDP, 1)
  static let UDP_NO_CHECK6_TX = SocketOption(IPPROTO_UDP, 101)
  static let UDP_NO_CHECK6_RX = SocketOption(IPPROTO_UDP, 102)
  static let UDP_SEGMENT = SocketOption(IPPROTO_UDP, 103)
  static let UDP_GRO = SocketOption(IPPROTO_UDP, 104)

  // ip(7)
  static let IP_TOS = SocketOption(IPPROTO_IP, 1)
  static let IP_TTL = SocketOption(IPPROTO_IP, 2)
  static let IP_OPTIONS = SocketOption(IPPROTO_IP, 4)
  static let IP_PKTINFO = SocketOption(IPPROTO_IP, 8)
  static let IP_RECVTTL = SocketOption(IPPROTO_IP, 12)
  static let IP_RECVTOS = SocketOption(IPPROTO_IP, 13)
  static let IP_MTU = SocketOption(IPPROTO_IP, 14)
  static let IP_FREEBIND = SocketOption(IPPROTO_IP, 15)
  static let IP_TRANSPARENT = SocketOption(IPPROTO_IP, 19)
  static let IP_RECVORIGDSTADDR = SocketOption(IPPROTO_IP, 20)
  static let IP_MULTICAST_IF = SocketOption(IPPROTO_IP, 32)
  static let IP_MULTICAST_TTL = SocketOption(IPPROTO_IP, 33)
  static let IP_MULTICAST_LOOP = SocketOption(IPPROTO_IP, 34)
  static let IP_ADD_MEMBERSHIP = SocketOption(IPPROTO_IP, 35)
  static let IP_DROP_MEMBERSHIP = SocketOption(IPPROTO_IP, 36)
  static let IP_UNBLOCK_SOURCE = SocketOption(IPPROTO_IP, 37)
  static let IP_UNICAST_IF = SocketOption(IPPROTO_IP, 50)

  // ipv6(7)
  static let IPV6_UNICAST_HOPS = SocketOption(IPPROTO_IPV6, 16)
  static let IPV6_MULTICAST_IF = SocketOption(IPPROTO_IPV6, 17)
  static let IPV6_MULTICAST_HOPS = SocketOption(IPPROTO_IPV6, 18)
  static let IPV6_MULTICAST_LOOP = SocketOption(IPPROTO_IPV6, 19)
  static let IPV6_ADD_MEMBERSHIP = SocketOption(IPPROTO_IPV6, 20)
  static let IPV6_DROP_MEMBERSHIP = SocketOption(IPPROTO_IPV6, 21)
  static let IPV6_MTU = SocketOption(IPPROTO_IPV6, 24)
  static let IPV6_V6ONLY = SocketOption(IPPROTO_IPV6, 26)
  static let IPV6_RECVPKTINFO = SocketOption(IPPROTO_IPV6, 49)
  static let IPV6_PKTINFO = SocketOption(IPPROTO_IPV6, 50)
  static let IPV6_RECVHOPLIMIT = SocketOption(IPPROTO_IPV6, 51)
  static let IPV6_HOPLIMIT = SocketOption(IPPROTO_IPV6, 52)
  static let IPV6_DONTFRAG = SocketOption(IPPROTO_IPV6, 62)
  static let IPV6_RECVTCLASS = SocketOption(IPPROTO_IPV6, 66)
  static let IPV6_TCLASS = SocketOption(IPPROTO_IPV6, 67)
  static let IPV6_RECVORIGDSTADDR = SocketOption(IPPROTO_IPV6, 74)
  static let IPV6_TRANSPARENT = SocketOption(IPPROTO_IPV6, 75)
  static let IPV6_FREEBIND = SocketOption(IPPROTO_IPV6, 78)
}

// Options that exist at both levels, IPPROTO_IP and IPPROTO_IPV6.
let MCAST_JOIN_GROUP: Int32 = 42
let MCAST_LEAVE_GROUP: Int32 = 45
let MCAST_MSFILTER: Int32 = 48
