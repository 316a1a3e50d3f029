// The `localhost` of a test suite, which was written to run on the Docker host or in the application's container.
//
// Its TCP connections cross the simulated network between the hosts' own addresses. Only sockets show loopback addresses.

extension NetStack {
  /// Where a connection goes instead of to loopback; nil if it is not forwarded.
  func forwarding(of address: SocketAddress, _ process: VirtualProcess) -> SocketAddress? {
    guard address.host == .loopback || address.host == .loopbackV6,
      let target = table.hosts.forwarding(of: address.port, on: table.node)
    else { return nil }
    if loopbackListeners(at: address.port).isEmpty { return target }
    table.prune(unix.openSockets(process))
    return loopbackListeners(at: address.port).isEmpty ? target : nil
  }

  /// Some may be closed.
  func loopbackListeners(at port: UInt16) -> [Socket] {
    table.receivers(at: SocketAddress(host: .loopback, port: port), isStream: true)
      + table.receivers(at: SocketAddress(host: .loopbackV6, port: port), isStream: true)
  }

  /// Makes an accepted socket look local, because a server may trust only such clients.
  func showAsLoopback(_ socket: Socket, of listener: Socket) {
    guard let port = listener.local?.port else { return }
    let hosts: [InternetAddress] = [.loopback, .loopbackV6]
    guard let shown = hosts.first(where: { listener.accepts(SocketAddress(host: $0, port: port)) }) else {
      return
    }
    socket.local?.host = shown
    socket.remote?.host = shown
  }
}
