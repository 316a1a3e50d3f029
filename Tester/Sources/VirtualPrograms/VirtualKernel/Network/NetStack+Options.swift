// setsockopt(2) and getsockopt(2). The real Unix socket keeps most options of SOL_SOCKET, and the model keeps the others.

extension NetStack {
  /// The longest option value that the model reads.
  static let maximumOptionLength = 256
  /// `SOCK_MIN_SNDBUF`.
  private static let minimumSendBuffer = 4608

  func setsockopt(_ socket: Socket, _ arguments: SocketOptionArguments, _ process: VirtualProcess)
    throws(ErrorNumber) -> Decision
  {
    if !socket.isStream, try setUDPOption(of: socket, arguments, process) { return .emulate(0) }
    let option = arguments.option
    if socket.isStream || option.level == SOL_SOCKET, let (name, error) = option.unsupported {
      throw kernel.refuse(
        error, "the socket option \(name) is not supported, so the call failed",
        about: "socket-option \(name)")
    }
    guard option.isEmulated else {
      recordInheritedOption(of: socket, arguments, process)
      return .passThrough
    }
    guard option.exists(for: socket) else { throw .ENOPROTOOPT }
    guard (1...Self.maximumOptionLength).contains(arguments.length),
      option != .IPV6_V6ONLY || socket.local == nil
    else {
      throw .EINVAL
    }
    let size = option.size ?? arguments.length
    // IP options accept a value that is shorter than an int.
    guard arguments.length >= size || ![SOL_SOCKET, IPPROTO_TCP].contains(option.level) else { throw .EINVAL }
    guard let value = host.bytes(min(size, arguments.length), at: arguments.optval, of: process) else {
      throw .EFAULT
    }
    guard option.admits(SocketOption.number(value)) else { throw .EINVAL }
    try set(option, of: socket, to: value)
    return .emulate(0)
  }

  private func set(_ option: SocketOption, of socket: Socket, to value: [UInt8]) throws(ErrorNumber) {
    let hadKeepAlive = socket.isSet(.SO_KEEPALIVE)
    switch option {
    case .TCP_CONGESTION:
      guard let name = SocketOption.congestionControl(value) else { throw .ENOENT }
      socket.options[option] = name
    case .SO_RCVLOWAT:
      let number = Int32(truncatingIfNeeded: SocketOption.number(value))
      let mark = number < 0 ? Int32.max : max(1, number)
      socket.options[option] = SocketOption.bytes(mark)
      socket.lowWaterMark = min(Int(mark), TCPConnection.windowSize / 2)
      applyLowWaterMark(of: socket)
    default: socket.options[option] = value
    }
    guard let connection = socket.connection else { return }
    if socket.isSet(.SO_KEEPALIVE) != hadKeepAlive { resetKeepAlive(of: connection) }
    if option == .TCP_KEEPIDLE { resetKeepAlive(of: connection, idleSince: connection.timers.lastHeard) }
    if option == .TCP_USER_TIMEOUT { resetZeroWindowTimer(of: connection) }
  }

  /// Records an option of the real socket that accepted sockets must inherit.
  private func recordInheritedOption(
    of socket: Socket, _ arguments: SocketOptionArguments, _ process: VirtualProcess
  ) {
    let option = arguments.option
    guard socket.isStream, SocketOption.inherited.contains(option),
      arguments.length >= MemoryLayout<Int32>.size,
      let value = host.bytes(
        min(MemoryLayout<TimeValue>.size, arguments.length), at: arguments.optval, of: process)
    else { return }
    socket.inheritedOptions = socket.inheritedOptions.filter { $0.option != option } + [(option, value)]
    // Linux doubles the requested size.
    if option == .SO_SNDBUF {
      socket.sendBufferSize = max(Self.minimumSendBuffer, 2 * SocketOption.number(value))
    }
  }

  func getsockopt(_ socket: Socket, _ call: Syscall, _ process: VirtualProcess) throws(ErrorNumber)
    -> Decision
  {
    let arguments = SocketOptionArguments(call)
    let option = arguments.option
    let value: [UInt8]
    switch option {
    case .SO_ERROR:
      // The real socket may know of a reset.
      guard let error = takeError(of: socket, call.fd, process) else { return .passThrough }
      value = SocketOption.bytes(Int32(error.rawValue))
    case .SO_DOMAIN: value = SocketOption.bytes(socket.domain)
    case .SO_PROTOCOL: value = SocketOption.bytes(socket.protocol)
    case .TCP_INFO where socket.isStream: value = [socket.tcpState.rawValue] + option.defaultValue.dropFirst()
    // An internet socket does not know its peer's process, user or group.
    case .SO_PEERCRED: value = [0, -1, -1].flatMap(SocketOption.bytes)
    // Linux numbers these across the whole machine, so they would differ between runs.
    case .SO_COOKIE, .SO_NETNS_COOKIE: throw .ENOPROTOOPT
    case .SO_REUSEADDR, .SO_REUSEPORT, .SO_KEEPALIVE: value = SocketOption.bytes(socket.isSet(option) ? 1 : 0)
    default:
      guard option.isEmulated else { return .passThrough }
      guard option.exists(for: socket) else {
        throw socket.isV6 || socket.hasOptions(at: option.level) ? .ENOPROTOOPT : .EOPNOTSUPP
      }
      value = socket.options[option] ?? option.defaultValue
    }
    return try copyOut(
      value, at: arguments.optval, lengthAddress: arguments.lengthAddress, reportsFullLength: false, process)
  }
}
