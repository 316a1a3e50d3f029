import EddyTiming

// SO_KEEPALIVE ends a connection without data whose other end does not answer. TCP_USER_TIMEOUT says how long that may take,
// and how long data may wait. The rules are those of Linux's net/ipv4/tcp_timer.c.

extension Socket {
  /// TCP_USER_TIMEOUT; nil if it is not set.
  var userTimeout: Duration? { isSet(.userTimeout) ? .milliseconds(number(.userTimeout)) : nil }

  fileprivate var idleTime: Duration { .seconds(number(.idleTime)) }
}

extension Kernel {
  /// Notes that the other end has answered. Data counts as acknowledged when it is sent, unless the network reports its loss.
  func hear(_ link: Link) { (link.watch.heardAt, link.watch.questions) = (now, 0) }

  /// Starts keep-alive anew, or stops it, as the options of an open link say.
  ///
  /// - Parameter start: The time from which silence counts; nil for now.
  func watchOver(_ link: Link, since start: Instant? = nil) {
    guard link.state == .open else { return }
    if let timer = link.watch.timer.take() { events.remove(timer) }
    guard let socket = link.socket, socket.isSet(.keepAlive), link.node != sockets.node else { return }
    look(after: link, at: (start ?? now) + socket.idleTime)
  }

  private func look(after link: Link, at time: Instant) {
    link.watch.timer = events.insert(.connection(.silence(link)), at: max(now, time))
  }

  /// The other end of a link may have been silent for long.
  func noteSilence(of link: Link) {
    link.watch.timer = nil
    guard let socket = link.socket, !link.isClosed else { return }
    // As long as data waits, its own limits hold.
    guard link.watch.lostCount == 0, !isStalled(link) else {
      return look(after: link, at: now + socket.idleTime)
    }
    let (silence, questions) = (now - link.watch.heardAt, link.watch.questions)
    guard silence >= socket.idleTime else {
      return look(after: link, at: link.watch.heardAt + socket.idleTime)
    }
    let isDead =
      socket.userTimeout.map { silence >= $0 && questions > 0 }
      ?? (questions >= socket.number(.questionCount))
    let segment = Segment(from: link.local, to: link.remote, number: -1, content: isDead ? .reset : .question)
    transmit(segment, to: link.node, isLossy: true)
    guard !isDead else { return abandon(link, .timedOut) }
    link.watch.questions += 1
    look(after: link, at: now + .seconds(socket.number(.interval)))
  }

  // MARK: A receiver without room

  private func isStalled(_ link: Link) -> Bool { link.room == 0 && machine.hasOutput(link.number) }

  /// Starts the time for which the other end may have no room, or stops it if there is room.
  func watchForStall(of link: Link) {
    if let timer = link.watch.stallTimer.take() { events.remove(timer) }
    guard link.room == 0, let timeout = link.socket?.userTimeout else { return }
    link.watch.stallTimer = events.insert(.connection(.stall(link)), at: now + timeout)
  }

  func noteStall(of link: Link) {
    link.watch.stallTimer = nil
    if isStalled(link) { abandon(link, .timedOut) }
  }
}
