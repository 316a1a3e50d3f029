import EddyTiming

// Segments that are lost: TCP sends them again, after twice as long each time, and gives up in the end.

/// A timer of TCP.
enum ConnectionTimer {
  /// The request for a connection, first made at this time, has no answer yet.
  case request(Link, since: Instant)
  /// A segment that was lost is sent again. The link is nil if it had ended by then.
  case repetition(Segment, Link?)
  /// Data has had no acknowledgement for too long.
  case surrender(Link)
  /// The other end may have been silent for long.
  case silence(Link)
  /// The other end has had no room for too long.
  case stall(Link)
}

extension Segment.Content {
  /// Whether its sender need not learn of its loss. Requests and probes have timers of their own.
  var isLossy: Bool {
    switch self {
    case .connect, .question, .answer, .datagram: true
    case .accept, .data, .end, .reset, .window: false
    }
  }

  /// Whether its sender expects an acknowledgement.
  var isAcknowledged: Bool {
    if case .data = self { true } else { self == .end }
  }
}

extension Kernel {
  func expire(_ timer: ConnectionTimer) {
    switch timer {
    case .request(let link, let start): request(link, since: start)
    case .repetition(let segment, let link): sendAgain(segment, on: link)
    case .surrender(let link): if !link.isOver { abandon(link, .timedOut) }
    case .silence(let link): noteSilence(of: link)
    case .stall(let link): noteStall(of: link)
    }
  }

  /// The time until a segment is sent again that was repeated so often before.
  private static func pause(after repetitions: Int, ofHandshake isHandshake: Bool) -> Duration {
    min(.milliseconds((isHandshake ? 1000 : 200) << min(max(0, repetitions), 10)), .seconds(120))
  }

  /// The number of repetitions of data, as in Linux (tcp_retries2). They take 924.6 s.
  private static let mostRepetitions = 15

  /// Asks the other end for a connection: at once, after 1 s, 3 s, 7 s and so on, until TCP_SYNCNT or TCP_USER_TIMEOUT ends it.
  func request(_ link: Link, since start: Instant) {
    link.watch.timer = nil
    guard let socket = link.socket else { return }
    let (count, limit) = (link.watch.questions, socket.userTimeout.map { start + $0 })
    guard count <= socket.number(.requestCount), limit.map({ now < $0 }) ?? true else {
      return abandon(link, .timedOut)
    }
    transmit(Segment(from: link.local, to: link.remote, content: .connect, repetition: count), to: link.node)
    link.nextNumber = 1
    link.watch.questions += 1
    let next = (0...count).reduce(start) { $0 + Self.pause(after: $1, ofHandshake: true) }
    link.watch.timer = events.insert(.connection(.request(link, since: start)), at: min(next, limit ?? next))
  }

  /// A segment of this host, or its acknowledgement, was lost.
  func noteLoss(of segment: Segment) {
    let link = sockets.link(segment.from, segment.to)
    let next = now + Self.pause(after: segment.repetition, ofHandshake: segment.content == .accept)
    if let link, segment.content.isAcknowledged {
      link.watch.lostCount += 1
      if segment.repetition == 0 { link.watch.firstRepetitions[segment.number] = next }
      if let end = end(ofRepeating: segment, on: link, next: next) {
        events.insert(.connection(.surrender(link)), at: max(now, end))
        return
      }
    }
    guard link != nil || segment.repetition < Self.mostRepetitions else { return }
    events.insert(.connection(.repetition(segment, link)), at: next)
  }

  /// The time at which a connection ends instead of the next repetition; nil if it goes on.
  private func end(ofRepeating segment: Segment, on link: Link, next: Instant) -> Instant? {
    guard let timeout = link.socket?.userTimeout, let first = link.watch.firstRepetitions[segment.number]
    else {
      return segment.repetition < Self.mostRepetitions ? nil : next
    }
    return first + timeout <= next ? first + timeout : nil
  }

  private func sendAgain(_ segment: Segment, on link: Link?) {
    // What a connection with an error has not delivered never arrives.
    guard link?.isReset != true, let node = sockets.hosts.node(at: segment.to.host) else { return }
    if let link, segment.content.isAcknowledged {
      link.watch.lostCount -= 1
      hear(link)
    }
    var again = segment
    again.repetition += 1
    transmit(again, to: node)
  }
}
