import EddyTiming

// SO_KEEPALIVE ends an idle connection whose peer does not answer. TCP_USER_TIMEOUT limits how long that takes, and how long
// data may wait. The rules are those of Linux's net/ipv4/tcp_timer.c.

extension Socket {
  var userTimeout: Duration? { isSet(.TCP_USER_TIMEOUT) ? .milliseconds(number(.TCP_USER_TIMEOUT)) : nil }

  var keepAliveIdleTime: Duration { .seconds(number(.TCP_KEEPIDLE)) }
}

extension NetStack {
  /// Records a sign of life from the peer. Sent data counts too, because it is acknowledged unless its loss is reported.
  func heardFromPeer(of connection: TCPConnection) {
    connection.timers.lastHeard = now
    connection.timers.probeCount = 0
  }

  /// Restarts or stops the keep-alive timer of an established connection, as its options say.
  func resetKeepAlive(of connection: TCPConnection, idleSince start: Instant? = nil) {
    guard connection.state == .established else { return }
    if let timer = connection.timers.probe.take() { kernel.cancel(timer) }
    guard let socket = connection.socket, socket.isSet(.SO_KEEPALIVE), connection.node != table.node else {
      return
    }
    scheduleKeepAlive(of: connection, at: (start ?? now) + socket.keepAliveIdleTime)
  }

  private func scheduleKeepAlive(of connection: TCPConnection, at time: Instant) {
    connection.timers.probe = kernel.schedule(.keepAlive(connection), at: max(now, time))
  }

  func expireKeepAlive(of connection: TCPConnection) {
    connection.timers.probe = nil
    guard let socket = connection.socket, !connection.isClosedByProgram else { return }
    // While data is waiting, the retransmission timers apply instead.
    guard connection.timers.lostCount == 0, !isStalled(connection) else {
      return scheduleKeepAlive(of: connection, at: now + socket.keepAliveIdleTime)
    }
    let idleTime = now - connection.timers.lastHeard
    guard idleTime >= socket.keepAliveIdleTime else {
      return scheduleKeepAlive(of: connection, at: connection.timers.lastHeard + socket.keepAliveIdleTime)
    }
    let probeCount = connection.timers.probeCount
    let isDead =
      socket.userTimeout.map { idleTime >= $0 && probeCount > 0 }
      ?? (probeCount >= socket.number(.TCP_KEEPCNT))
    transmit(connection.unorderedSegment(isDead ? .rst : .keepAliveProbe), to: connection.node, isLossy: true)
    guard !isDead else { return abort(connection, with: .ETIMEDOUT) }
    connection.timers.probeCount += 1
    scheduleKeepAlive(of: connection, at: now + .seconds(socket.number(.TCP_KEEPINTVL)))
  }

  // MARK: A peer that does not read

  func isStalled(_ connection: TCPConnection) -> Bool {
    connection.sendWindow == 0 && unix.hasOutput(connection.number)
  }

  /// Starts `TCP_USER_TIMEOUT` if the send window is zero, and otherwise stops it.
  func resetZeroWindowTimer(of connection: TCPConnection) {
    if let timer = connection.timers.zeroWindow.take() { kernel.cancel(timer) }
    guard connection.sendWindow == 0, let timeout = connection.socket?.userTimeout else { return }
    connection.timers.zeroWindow = kernel.schedule(.zeroWindow(connection), at: now + timeout)
  }

  func expireZeroWindow(of connection: TCPConnection) {
    connection.timers.zeroWindow = nil
    if isStalled(connection) { abort(connection, with: .ETIMEDOUT) }
  }
}
