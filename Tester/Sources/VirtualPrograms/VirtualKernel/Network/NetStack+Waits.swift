package import EddyHistory
import EddyTiming
import EddyTraffic

// Which connections programs wait for, and what has become of their other ends. Asking does not change the run.

extension NetStack {
  /// The connections that a thread is blocked on.
  ///
  /// - Parameters:
  ///   - stacks: Those of all nodes.
  ///   - interests: The descriptors in an epoll instance, which only Linux knows.
  package func waits(of thread: VirtualThread, among stacks: [NetStack], interests: (Int32) -> [PollRequest])
    -> [Wait]
  {
    guard !table.connections.isEmpty, let blocked = thread.blocked, blocked.cause == .descriptors,
      !thread.isQueued
    else { return [] }
    let own: [PollRequest]? = requests(of: blocked.call, thread.process)
    let manner: Wait.Manner = own?.count == 1 ? .blocked(timeout: timeout(of: blocked)) : .polled
    return (own ?? interests(blocked.call.fd)).compactMap { (request: PollRequest) -> Wait? in
      guard let id = unix.socket(request.fd, of: thread.process), let connection = table[id]?.connection,
        var wait = wait(manner, on: connection, among: stacks)
      else { return nil }
      if request.events & POLLOUT != 0, isStalled(connection) {
        wait.state.need = .room
      } else if request.events & POLLIN == 0 || connection.hasReceivedFIN {
        return nil
      }
      if manner == .blocked(timeout: nil) { wait.state.since = max(wait.state.since, blocked.start + lag) }
      return wait
    }
  }

  /// The connections that a client has closed after a request, and that their servers have neither answered nor closed.
  package func abandonedWaits(among stacks: [NetStack]) -> [Wait] {
    table.connections.values.sorted { $0.number < $1.number }.compactMap {
      (connection: TCPConnection) -> Wait? in
      guard let end = connection.closeTime, !connection.isAccepted, connection.hasWrittenLast else {
        return nil
      }
      return wait(.abandoned(after: end - connection.lastTransfer), on: connection, among: stacks)
    }
  }

  private func timeout(of blocked: BlockedCall) -> Duration? {
    // The deadline of such a call is later than the program has asked for.
    if case .milliseconds(let count)? = PollArguments(blocked.call)?.timeout, count >= 0 {
      return .milliseconds(count)
    }
    return blocked.deadline.map { $0 - blocked.start }
  }

  /// Nil for epoll_wait(2).
  private func requests(of call: Syscall, _ process: VirtualProcess) -> [PollRequest]? {
    switch call.number {
    case .read, .readv, .recvfrom, .recvmsg: [PollRequest(call.fd, POLLIN)]
    case .write, .writev, .sendto, .sendmsg, .sendfile: [PollRequest(call.fd, POLLOUT)]
    case .poll, .ppoll:
      PollArguments(call).flatMap { host.words($0.count, at: $0.lists[0], of: process) }?
        .map { unsafeBitCast($0, to: PollRequest.self) } ?? []
    case .select, .pselect6: PollArguments(call).flatMap { SelectSets($0, host, process) }?.requests ?? []
    case .epoll_wait, .epoll_pwait, .epoll_pwait2: nil
    default: []
    }
  }

  private func wait(_ manner: Wait.Manner, on connection: TCPConnection, among stacks: [NetStack]) -> Wait? {
    guard connection.state == .established, !connection.isFinished, !connection.isCut,
      let peerState = stacks[connection.node].state(opposite: connection)
    else { return nil }
    var wait: Wait = Wait(
      Wait.State(
        node: table.node, manner, for: connection.hasWrittenLast ? .answer : .data, from: connection.node,
        since: connection.lastTransfer))
    wait.addresses = [connection.local.description, connection.remote.description]
    wait.state.peerState = peerState
    if !wait.isHalfOpen, ProtocolReader.needsNoAnswer(connection.lastData) { wait.state.need = .data }
    wait.state.port = Int(connection.serverAddress.port)
    wait.state.isServer = connection.isAccepted
    if connection.isAccepted {
      wait.state.backlog = table.receivers(at: connection.local, isStream: true).flatMap(\.backlog).count {
        !$0.isFinished
      }
    }
    if let socket = connection.socket, socket.isSet(.SO_KEEPALIVE) {
      wait.state.keepAlive = socket.keepAliveIdleTime
    }
    return wait
  }

  /// The state of this host's end of a peer's connection. Nil if data, FIN or RST is on its way to the peer.
  private func state(opposite other: TCPConnection) -> Wait.PeerState? {
    guard let own = table.connection(other.remote, other.local), !own.hasSentFIN else {
      return silentEnds[[other.remote, other.local]]
    }
    if own.timers.lostCount + other.timers.lostCount > 0 { return .losingPackets }
    if own.hasWrittenLast, own.lastTransfer > other.lastTransfer { return nil }
    return own.socket == nil ? .unaccepted : .open
  }
}

extension Kernel {
  /// A thread's wait for a file lock, as if the holder were on the same node.
  package func lockWait(of thread: VirtualThread) -> (fd: Int32, wait: Wait)? {
    guard case .fileLock(let fd)? = EndlessWait(of: thread), let start = thread.blocked?.start else {
      return nil
    }
    let node: Int = net.table.node
    return (
      fd, Wait(Wait.State(node: node, .blocked(timeout: nil), for: .lock, from: node, since: start + net.lag))
    )
  }
}
