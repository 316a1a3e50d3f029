import EddyTiming

// connect(2), accept(2) and shutdown(2) for TCP.

extension NetStack {
  func connectTCP(_ socket: Socket, _ call: Syscall, _ thread: VirtualThread) throws(ErrorNumber) -> Decision
  {
    var address = try copyIn(AddressArguments(call), socket, thread.process)
    address.host = address.host.target
    let file = host.inspect(call.fd, forWriting: true, by: thread) ?? OpenFile(.stream)
    let isResumed = thread.blocked != nil
    switch socket.state {
    case .connected where isResumed: return .emulate(0)
    case .connected, .listening: throw .EISCONN
    case .connecting: if !isResumed { socket.connection?.initiator = nil }
    // Another thread has taken the error.
    case .unconnected where isResumed: throw .ECONNABORTED
    case .unconnected: try beginHandshake(socket, to: address, call.fd, thread)
    }
    return try waitForHandshake(of: socket, file, call, thread)
  }

  private func beginHandshake(
    _ socket: Socket, to address: SocketAddress, _ fd: Int32, _ thread: VirtualThread
  )
    throws(ErrorNumber)
  {
    guard socket.canConnect else {
      kernel.warn(
        "reusing a socket after a refused non-blocking connect is not supported. Create a new socket for each attempt",
        about: "reused-socket")
      throw .ECONNREFUSED
    }
    let remote: SocketAddress = forwarding(of: address, thread.process) ?? address
    guard let node = table.node(at: remote.host) else {
      warnAboutExternal(address)
      throw .ENETUNREACH
    }
    let source = table.source(toward: address.host)
    if !socket.isBoundByProgram {
      socket.local = ephemeralPort(for: socket, route: (table.source(toward: remote.host), remote)).map {
        SocketAddress(host: source, port: $0)
      }
    }
    if socket.local?.host.isAny == true { socket.local?.host = source }
    guard var local = socket.local else { throw .EADDRNOTAVAIL }
    if remote != address { local.host = table.source(toward: remote.host) }
    guard table.connection(local, remote) == nil else { throw .EADDRNOTAVAIL }
    // No route leads from a loopback address to another host.
    guard node == table.node || !local.host.isLoopback else { throw .EINVAL }
    let spare = takeSpareConnection(of: socket, fd, thread.process)
    let connection = table.addConnection(spare, to: node, local: local, remote: remote, .synSent)
    connection.socket = socket
    connection.initiator = thread
    socket.remote = address
    socket.state = .connecting
    socket.connection = connection
    socket.canConnect = false
    unix.open(connection.number, from: fd, of: thread.process)
    sendSYN(on: connection, firstSent: now)
  }

  /// `SO_SNDTIMEO` ends the call, but the handshake continues.
  private func waitForHandshake(of socket: Socket, _ file: OpenFile, _ call: Syscall, _ thread: VirtualThread)
    throws(ErrorNumber) -> Decision
  {
    if let error = takeError(of: socket, call.fd, thread.process) { throw error }
    guard let connection = socket.connection, connection.state == .synSent else {
      socket.state = .connected
      return .emulate(0)
    }
    if file.isNonBlocking || thread.isExpired {
      throw connection.initiator === thread ? .EINPROGRESS : .EALREADY
    }
    socket.connectWaiters =
      socket.connectWaiters.filter { $0 !== thread && $0.blocked?.cause == .connection } + [thread]
    return kernel.block(call, thread, on: .connection, timeout: file.timeout)
  }

  /// Resumes the threads that are blocked in connect(2), because the handshake has succeeded or failed.
  func wakeConnectWaiters(of socket: Socket?) {
    for thread in socket?.connectWaiters ?? [] where thread.blocked?.cause == .connection {
      kernel.resume(thread, .decide)
    }
    socket?.connectWaiters = []
  }

  func accept(from socket: Socket, _ file: OpenFile, _ call: Syscall, _ thread: VirtualThread) -> Decision {
    guard socket.isStream else { return .fail(.EOPNOTSUPP) }
    guard socket.state == .listening else { return .fail(.EINVAL) }
    // Linux would return the address of a Unix socket.
    return kernel.waitForInput(call.fd, file, call, thread)
      ?? .rewrite(call.onSameFD(call.number, 0, 0, AddressArguments(call).flags))
  }

  /// Sets up the socket that accept(2) has returned.
  func accepted(_ id: SocketID, _ fd: Int32, _ call: Syscall, _ thread: VirtualThread) {
    guard let listener = socket(of: call, thread), !listener.backlog.isEmpty else { return }
    let connection = listener.backlog.removeFirst()
    let socket = table.add(id, isStream: true, isV6: listener.isV6)
    socket.options = listener.options
    socket.lowWaterMark = listener.lowWaterMark
    socket.sendBufferSize = listener.sendBufferSize
    for (option, value) in listener.inheritedOptions {
      unix.setOption(option.name, to: value, of: fd, of: thread.process)
    }
    socket.state = .connected
    socket.lastUse = (fd, thread.process)
    socket.local = connection.local
    socket.remote = connection.remote
    if table.hosts.isGuest(connection.node, of: table.node) { showAsLoopback(socket, of: listener) }
    socket.connection = connection
    if connection.isFinished {
      socket.error = connection.isReset ? .ECONNRESET : nil
    } else {
      connection.socket = socket
    }
    resetKeepAlive(of: connection, idleSince: connection.timers.lastHeard)
    if socket.lowWaterMark > 1 { applyLowWaterMark(of: socket) }
    if AddressArguments(call).addr != 0, let peer = socket.remote {
      _ = try? copyOut(peer, socket, call, thread.process)
    }
  }

  /// The peer does not learn of `SHUT_RD`.
  func shutdownTCP(_ socket: Socket, _ call: Syscall) throws(ErrorNumber) -> Decision {
    let how = call.shutdownMode
    guard socket.state != .listening else { return .passThrough }
    guard (SHUT_RD...SHUT_RDWR).contains(how) else { throw .EINVAL }
    if let connection = socket.connection, connection.state == .synSent, !connection.isFinished {
      abort(connection, with: .ECONNRESET)
      return .emulate(0)
    }
    guard socket.isConnected else { throw .ENOTCONN }
    guard let connection = socket.connection else { return .passThrough }
    if how != SHUT_RD { connection.isWriteShutdown = true }
    if how == SHUT_WR { return .passThrough }
    connection.isReadShutdown = true
    showEOF(on: connection)
    return how == SHUT_RD ? .emulate(0) : .rewrite(call.onSameFD(.shutdown, UInt64(SHUT_WR)))
  }
}

// MARK: - Connecting again

// A Unix socket can be connected only once. So after a blocking connect(2) fails, the real socket stays connected to the
// tracer. The program's next connect(2) reuses this spare connection.
extension NetStack {
  /// Keeps the tracer's end of a failed connection. One byte in the socket wakes the threads that poll the socket.
  func keepAsSpare(_ connection: TCPConnection, of socket: Socket) {
    unix.confirm(connection.number)
    _ = unix.write([0], to: connection.number)
    unix.watch(connection.number, input: false, room: false)
    table.spareConnections.insert(connection.number)
    socket.canConnect = true
  }

  private func takeSpareConnection(of socket: Socket, _ fd: Int32, _ process: VirtualProcess) -> Int? {
    guard let number = socket.connection?.number, table.spareConnections.remove(number) != nil else {
      return nil
    }
    _ = unix.take(1, from: fd, of: process, peeks: false)
    return number
  }

  /// Makes sockets with a spare connection look unconnected to poll(2).
  func hideSpareConnections(in requests: inout [PollRequest], _ process: VirtualProcess) {
    guard !table.spareConnections.isEmpty else { return }
    for index in requests.indices where requests[index].fd >= 0 {
      guard let id = unix.socket(requests[index].fd, of: process), let connection = table[id]?.connection,
        table.spareConnections.contains(connection.number)
      else { continue }
      requests[index].revents = requests[index].revents & ~POLLIN | POLLHUP
    }
  }
}
