import EddyTiming

// connect(2), accept(2) and shutdown(2). An answer takes as long as the network says.

extension Kernel {
  func connect(_ socket: Socket, _ call: Call, _ thread: VirtualThread) -> Decision {
    let family = bytes(2, at: call.arguments[1], thread).flatMap { SocketAddress.family(of: $0) }
    if !socket.isStream { return aim(socket, family, call, thread) }
    var address: SocketAddress
    switch self.address(call, socket, thread) {
    case .success(let found): address = found
    case .failure(let error): return failure(error)
    }
    address.host = address.host.target
    let isNonBlocking = machine.inspect(call.int(0), by: thread)?.isNonBlocking ?? false
    switch socket.state {
    case .connected, .listening: return failure(.isConnected)
    case .connecting: return answer(to: socket, call, thread, isNonBlocking, isFirst: false)
    case .idle: break
    }
    guard !socket.isSpent else {
      remark(
        "a socket was connected again after a refusal without waiting, which is not modelled: make a new one")
      return failure(.refused)
    }
    guard let node = sockets.node(at: address.host) else {
      remarkOnOutside(address)
      return failure(.networkUnreachable)
    }
    bindFreely(socket, at: sockets.source(toward: address.host))
    if socket.local?.host.isAny == true { socket.local?.host = sockets.source(toward: address.host) }
    guard let local = socket.local, sockets.link(local, address) == nil else {
      return failure(.addressNotAvailable)
    }
    // From loopback no way leads to another host.
    guard node == sockets.node || !local.host.isLoopback else { return failure(.invalid) }
    (socket.remote, socket.state) = (address, .connecting)
    let link = sockets.addLink(to: node, local: local, remote: address, .asked)
    (socket.link, link.socket) = (link, socket)
    if isNonBlocking { open(link, of: socket, call, thread, isAsked: true) }
    events.insert(.patience(link.number), at: now + Self.patience)
    send(.connect, on: link)
    return answer(to: socket, call, thread, isNonBlocking, isFirst: true)
  }

  /// Time limit for the answer to a connection request, as with the usual six repetitions of Linux.
  private static let patience = Duration.seconds(127)

  /// Connects the real socket. If the program waits in connect(2), this is done only when the answer has come:
  /// a refused socket can be connected again.
  private func open(_ link: Link, of socket: Socket, _ call: Call, _ thread: VirtualThread, isAsked: Bool) {
    machine.open(link.number, from: call.int(0), of: thread.process, isAsked: isAsked)
    link.isConnected = true
    socket.isSpent = true
  }

  /// The decision on connect(2) for a socket that is connecting.
  private func answer(
    to socket: Socket, _ call: Call, _ thread: VirtualThread, _ isNonBlocking: Bool, isFirst: Bool
  ) -> Decision {
    if let error = takeError(of: socket, call, thread) { return failure(error) }
    if let link = socket.link, link.state == .asked {
      if isNonBlocking { return failure(isFirst ? .inProgress : .alreadyInProgress) }
      socket.caller = thread
      return hold(call, thread, .connection)
    }
    socket.state = .connected
    if let link = socket.link, !link.isConnected {
      open(link, of: socket, call, thread, isAsked: false)
      exchange(link)
    }
    if let link = socket.link { watchOver(link) }
    return .complete(0)
  }

  func isConnected(_ socket: Socket) -> Bool {
    guard socket.link?.isOver != true else { return false }
    return socket.state == .connected || socket.state == .connecting && socket.link?.state == .open
  }

  /// Resumes the thread that waits in connect(2): the other end has answered, or never will.
  func wakeCaller(of socket: Socket?) {
    guard let caller = socket?.caller.take(), caller.hold?.cause == .connection else { return }
    resume(caller, .decide)
  }

  func endPatience(with number: Int) {
    guard let link = sockets.links[number], link.state == .asked else { return }
    abandon(link, .timedOut)
  }

  /// Sets up the socket of a connection that a program has accepted.
  func accepted(_ id: SocketID, _ descriptor: Int32, _ call: Call, _ thread: VirtualThread) {
    guard let listener = socket(of: call, thread), !listener.backlog.isEmpty else { return }
    let link = listener.backlog.removeFirst()
    let socket = sockets.add(id, isStream: true, isV6: listener.isV6)
    socket.options = listener.options
    socket.state = .connected
    socket.place = (descriptor, thread.process)
    (socket.local, socket.remote, socket.link) = (link.local, link.remote, link)
    if link.isOver { socket.error = link.isReset ? .reset : nil } else { link.socket = socket }
    watchOver(link)
    guard call.arguments[1] != 0 else { return }
    let room = machine.load(Int32.self, at: call.arguments[2], of: thread.process) ?? 0
    store(
      link.remote, isV6: listener.isV6,
      at: SenderPlace(address: call.arguments[1], room: Int(room), length: call.arguments[2]), thread)
  }

  /// shutdown(2). The other end does not learn that a program has stopped reading.
  func shutDown(_ socket: Socket, _ call: Call) -> Decision {
    guard socket.state != .listening else { return .make }
    guard isConnected(socket) else { return failure(.notConnected) }
    let (reading, both): (Int32, Int32) = (0, 2)
    guard let link = socket.link, call.int(1) == reading || call.int(1) == both else { return .make }
    link.isDeaf = true
    link.unwritten = []
    machine.endWriting(to: link.number)
    if call.int(1) == reading { return .complete(0) }
    return .makeAs(Call(.shutdown, [call.arguments[0], 1, 0, 0, 0, 0]))
  }
}
