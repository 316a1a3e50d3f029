/// The arguments of socket(2).
struct SocketArguments {
  let domain: Int32
  /// Without `SOCK_NONBLOCK` and `SOCK_CLOEXEC`.
  let type: Int32
  let `protocol`: Int32
  /// The call that creates a Unix socket of the same type, with the same flags.
  let asUnixSocket: Syscall

  init(_ call: Syscall) {
    let typeMask: Int32 = 0xF
    domain = call.int(0)
    type = call.int(1) & typeMask
    `protocol` = call.int(2)
    // Linux turns a Unix socket of the type SOCK_RAW into SOCK_DGRAM.
    asUnixSocket = Syscall(.socket, [UInt64(AF_UNIX), call.arguments[1], 0, 0, 0, 0])
  }

  var isInternet: Bool { domain == AF_INET || domain == AF_INET6 }
  var isTCPOrUDP: Bool { isInternet && (type == SOCK_STREAM || type == SOCK_DGRAM) }
  var isRouteNetlink: Bool {
    domain == AF_NETLINK && self.protocol == NETLINK_ROUTE && (type == SOCK_RAW || type == SOCK_DGRAM)
  }
  var isRaw: Bool { isInternet && (type == SOCK_RAW || type == SOCK_PACKET) || domain == AF_PACKET }
}

/// The arguments of bind(2), connect(2), accept(2), getsockname(2) and getpeername(2).
struct AddressArguments {
  /// `sizeof(struct sockaddr_storage)`.
  static let maximumLength = 128

  /// The address of the `struct sockaddr`.
  let addr: UInt64
  /// The length of the struct in bind(2) and connect(2).
  let length: Int
  /// The address of the length in the other calls.
  let lengthAddress: UInt64
  /// The flags of accept4(2).
  let flags: UInt64

  init(_ call: Syscall) {
    addr = call.arguments[1]
    length = Int(call.int(2))
    lengthAddress = call.arguments[2]
    flags = call.arguments[3]
  }
}

/// The arguments of setsockopt(2) and getsockopt(2).
struct SocketOptionArguments {
  let option: SocketOption
  let optval: UInt64
  /// The length of the value in setsockopt(2).
  let length: Int
  /// The address of the length in getsockopt(2).
  let lengthAddress: UInt64

  init(_ call: Syscall) {
    option = SocketOption(call.int(1), call.int(2))
    optval = call.arguments[3]
    length = Int(call.int(4))
    lengthAddress = call.arguments[4]
  }
}

extension Syscall {
  /// `how` of shutdown(2).
  var shutdownMode: Int32 { int(1) }

  /// The request of ioctl(2), and the address of its argument.
  var ioctl: (request: Int32, argument: UInt64) { (int(1), arguments[2]) }
}
