// swift-format-ignore-file: AlwaysUseLowerCamelCase

// Constants of x86-64 Linux for sockets. `ConstantsTests` compares them with the C headers.

// socket(2)
let AF_UNSPEC: Int32 = 0
let AF_UNIX: Int32 = 1
let AF_INET: Int32 = 2
let AF_INET6: Int32 = 10
let AF_NETLINK: Int32 = 16
let AF_PACKET: Int32 = 17
let AF_VSOCK: Int32 = 40
let SOCK_STREAM: Int32 = 1
let SOCK_DGRAM: Int32 = 2
let SOCK_RAW: Int32 = 3
let SOCK_PACKET: Int32 = 10
let NETLINK_ROUTE: Int32 = 0
let NETLINK_SOCK_DIAG: Int32 = 4
let NETLINK_AUDIT: Int32 = 9
let NETLINK_GET_STRICT_CHK: Int32 = 12

// Protocols, which are also the levels of socket options
let SOL_SOCKET: Int32 = 1
let IPPROTO_IP: Int32 = 0
let IPPROTO_TCP: Int32 = 6
let IPPROTO_UDP: Int32 = 17
let IPPROTO_SCTP: Int32 = 132
let IPPROTO_UDPLITE: Int32 = 136
let IPPROTO_IPV6: Int32 = 41

// shutdown(2)
let SHUT_RD: Int32 = 0
let SHUT_WR: Int32 = 1
let SHUT_RDWR: Int32 = 2

// send(2) and recv(2)
let MSG_OOB: UInt64 = 0x1
let MSG_PEEK: UInt64 = 0x2
let MSG_CTRUNC: UInt64 = 0x8
let MSG_TRUNC: UInt64 = 0x20
let MSG_DONTWAIT: UInt64 = 0x40
let MSG_WAITALL: UInt64 = 0x100
let MSG_ERRQUEUE: UInt64 = 0x2000
let MSG_NOSIGNAL: UInt64 = 0x4000
let MSG_MORE: UInt64 = 0x8000
let MSG_WAITFORONE: UInt64 = 0x1_0000
let MSG_FASTOPEN: UInt64 = 0x2000_0000

// netdevice(7)
let SIOCGIFNAME: Int32 = 0x8910
let SIOCGIFFLAGS: Int32 = 0x8913
let SIOCGIFADDR: Int32 = 0x8915
let SIOCGIFDSTADDR: Int32 = 0x8917
let SIOCGIFBRDADDR: Int32 = 0x8919
let SIOCGIFNETMASK: Int32 = 0x891B
let SIOCGIFMTU: Int32 = 0x8921
let SIOCGIFHWADDR: Int32 = 0x8927
let SIOCGIFINDEX: Int32 = 0x8933
let SIOCGIFTXQLEN: Int32 = 0x8942

// Limits
let IFNAMSIZ: Int = 16
