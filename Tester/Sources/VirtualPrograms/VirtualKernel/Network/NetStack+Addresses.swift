// bind(2), listen(2), getsockname(2) and getpeername(2).

extension NetStack {
  /// The backlog of every real listening socket. The tracer connects to the socket, and must never block.
  private static let realBacklog: UInt64 = 4096

  /// Reads the address of bind(2) or connect(2).
  func copyIn(_ arguments: AddressArguments, _ socket: Socket, _ process: VirtualProcess) throws(ErrorNumber)
    -> SocketAddress
  {
    guard (0...AddressArguments.maximumLength).contains(arguments.length) else { throw .EINVAL }
    guard let bytes = host.bytes(arguments.length, at: arguments.addr, of: process) else { throw .EFAULT }
    guard arguments.length >= SocketAddress.minimumLength(isV6: socket.isV6) else { throw .EINVAL }
    guard SocketAddress.family(of: bytes) == socket.domain, let address = SocketAddress(bytes) else {
      throw .EAFNOSUPPORT
    }
    return address
  }

  /// Writes a value-result argument: as many bytes as the buffer has room for, and a length.
  ///
  /// - Parameter reportsFullLength: Whether the length is that of the whole value, even if the value was truncated.
  func copyOut(
    _ bytes: [UInt8], at address: UInt64, lengthAddress: UInt64, reportsFullLength: Bool,
    _ process: VirtualProcess
  ) throws(ErrorNumber) -> Decision {
    guard let room = host.load(Int32.self, at: lengthAddress, of: process) else { throw .EFAULT }
    guard room >= 0 else { throw .EINVAL }
    let written = bytes.prefix(Int(room))
    guard host.store(bytes: written, at: address, of: process) else { throw .EFAULT }
    return host.returning(
      Int32(reportsFullLength ? bytes.count : written.count), at: lengthAddress, of: process)
  }

  func copyOut(_ address: SocketAddress, _ socket: Socket, _ call: Syscall, _ process: VirtualProcess)
    throws(ErrorNumber) -> Decision
  {
    let arguments = AddressArguments(call)
    return try copyOut(
      address.bytes(isV6: socket.isV6), at: arguments.addr, lengthAddress: arguments.lengthAddress,
      reportsFullLength: true, process)
  }

  func getpeername(_ socket: Socket, _ call: Syscall, _ process: VirtualProcess) throws(ErrorNumber)
    -> Decision
  {
    guard socket.isConnected, let remote = socket.remote else { throw .ENOTCONN }
    return try copyOut(remote, socket, call, process)
  }

  func bind(_ socket: Socket, _ arguments: AddressArguments, _ process: VirtualProcess) throws(ErrorNumber)
    -> Decision
  {
    var address = try copyIn(arguments, socket, process)
    let isV4Mapped = socket.isV6 && address.host.v4 != nil
    guard socket.local == nil, !isV4Mapped || !socket.isSet(.IPV6_V6ONLY) else { throw .EINVAL }
    let isOwn = table.node(at: address.host) == table.node && !table.hosts.isVacant(address.host)
    guard
      isOwn || SocketOption.freeBinding.contains(where: socket.isSet)
        || !socket.isStream && address.host.isGroup
    else { throw .EADDRNOTAVAIL }
    if address.port == 0 { address.port = ephemeralPort(for: socket) ?? 0 }
    guard address.port != 0 else { throw .EADDRINUSE }
    if !table.bind(socket, to: address, at: now) {
      pruneClosedSockets(process)
      guard table.bind(socket, to: address, at: now) else { throw .EADDRINUSE }
    }
    socket.isBoundByProgram = true
    return .emulate(0)
  }

  private func pruneClosedSockets(_ process: VirtualProcess) {
    flush()
    table.prune(unix.openSockets(process))
  }

  /// A free port for a socket. Nil if all ports are in use.
  ///
  /// - Parameter route: The source and destination of a connection. Connections to different destinations can share a port.
  func ephemeralPort(for socket: Socket, route: (from: InternetAddress, to: SocketAddress)? = nil) -> UInt16?
  {
    if let port = table.takePort(isStream: socket.isStream, for: route, at: now) { return port }
    guard let process = socket.lastUse?.process else { return nil }
    pruneClosedSockets(process)
    return table.takePort(isStream: socket.isStream, for: route, at: now)
  }

  /// Binds a socket that the program has not bound. The socket stays unbound if no port is free.
  func autobind(_ socket: Socket, to host: InternetAddress) {
    guard !socket.isBoundByProgram, let port = socket.local?.port ?? ephemeralPort(for: socket) else {
      return
    }
    _ = table.bind(socket, to: SocketAddress(host: host, port: port), at: now)
  }

  func listen(_ socket: Socket, _ call: Syscall, _ process: VirtualProcess) throws(ErrorNumber) -> Decision {
    guard socket.isStream else { throw .EOPNOTSUPP }
    guard socket.state == .unconnected && socket.connection == nil || socket.state == .listening else {
      throw .EINVAL
    }
    if socket.local == nil { autobind(socket, to: socket.anyHost) }
    guard socket.local != nil else { throw .EADDRINUSE }
    func hasOtherListener() -> Bool { table.conflicts(with: socket).contains { $0.state == .listening } }
    if hasOtherListener() {
      table.prune(unix.openSockets(process))
      if hasOtherListener() { throw .EADDRINUSE }
    }
    socket.state = .listening
    return .rewrite(call.onSameFD(.listen, Self.realBacklog))
  }
}
