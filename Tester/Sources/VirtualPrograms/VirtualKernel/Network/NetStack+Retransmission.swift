import EddyHistory
import EddyTiming

// TCP retransmits a lost segment with exponential backoff, and finally gives up.

extension Segment.Content {
  /// Whether the sender need not learn of a loss. A SYN and a keep-alive probe have their own timers.
  var isLossy: Bool {
    switch self {
    case .syn, .keepAliveProbe, .keepAliveAck, .datagram: true
    case .synAck, .data, .fin, .rst, .windowUpdate: false
    }
  }

  var needsAcknowledgment: Bool {
    if case .data = self { true } else { self == .fin }
  }
}

extension NetStack {
  /// `tcp_retries2`. These retransmissions take 924.6 s.
  private static let maximumRetransmissions = 15
  /// The time for which Linux asks who has an address on the local network.
  private static let arpTimeout = Duration.seconds(3)

  func expire(_ timer: TCPTimer) {
    switch timer {
    case .syn(let connection, let firstSent): sendSYN(on: connection, firstSent: firstSent)
    case .retransmit(let segment, let connection): retransmit(segment, on: connection)
    case .retransmitTimeout(let connection): if !connection.isFinished { abort(connection, with: .ETIMEDOUT) }
    case .keepAlive(let connection): expireKeepAlive(of: connection)
    case .zeroWindow(let connection): expireZeroWindow(of: connection)
    case .cut(let cut, let connection): complete(cut, of: connection)
    case .rejected(let connection):
      guard !connection.isFinished else { break }
      abort(connection, with: .ECONNRESET)
      // The proxy still retransmits what it has forwarded, and its FIN.
      connection.isReset = false
    case .dnsTimeout(let response, let segment, let socket): _ = add(response, segment, to: socket)
    case .piece(let segment, let connection):
      if !connection.isReset { transmit(segment, to: connection.node) }
    }
  }

  /// The retransmission timeout: it starts at `TCP_TIMEOUT_INIT` or `TCP_RTO_MIN`, and doubles up to `TCP_RTO_MAX`.
  private static func backoff(after retransmissions: Int, isHandshake: Bool) -> Duration {
    min(.milliseconds((isHandshake ? 1000 : 200) << min(max(0, retransmissions), 10)), .seconds(120))
  }

  /// Sends a SYN: at once, after 1 s, 3 s, 7 s and so on, until `TCP_SYNCNT` or `TCP_USER_TIMEOUT` ends the attempt.
  func sendSYN(on connection: TCPConnection, firstSent: Instant) {
    connection.timers.probe = nil
    guard let socket = connection.socket else { return }
    if table.hosts.isVacant(connection.remote.host), now >= firstSent + Self.arpTimeout {
      return abort(connection, with: .EHOSTUNREACH)
    }
    let count = connection.timers.probeCount
    let limit = socket.userTimeout.map { firstSent + $0 }
    guard count <= socket.number(.TCP_SYNCNT), limit.map({ now < $0 }) ?? true else {
      return abort(connection, with: .ETIMEDOUT)
    }
    transmit(
      Segment(
        from: connection.local, to: connection.remote, content: .syn, retransmission: count,
        bootCount: bootCount),
      to: connection.node)
    connection.nextNumber = 1
    connection.timers.probeCount += 1
    let next = (0...count).reduce(firstSent) { $0 + Self.backoff(after: $1, isHandshake: true) }
    connection.timers.probe = kernel.schedule(
      .syn(connection, firstSent: firstSent), at: min(next, limit ?? next))
  }

  /// Handles the loss of one of this host's segments, or of its acknowledgment.
  func scheduleRetransmission(of segment: Segment) {
    if segment.content == .fin || segment.content == .rst, silentEnds[[segment.from, segment.to]] == nil {
      silentEnds[[segment.from, segment.to]] = .gone(.lostClose, at: now + lag)
    }
    let connection = table.connection(segment.from, segment.to)
    let next = now + Self.backoff(after: segment.retransmission, isHandshake: segment.content == .synAck)
    if let connection, segment.content.needsAcknowledgment {
      connection.timers.lostCount += 1
      if segment.retransmission == 0 { connection.timers.firstRetransmissions[segment.number] = next }
      if let end = timeOfGivingUp(on: segment, connection, next: next) {
        _ = kernel.schedule(.retransmitTimeout(connection), at: max(now, end))
        return
      }
    }
    guard connection != nil || segment.retransmission < Self.maximumRetransmissions else { return }
    _ = kernel.schedule(.retransmit(segment, connection), at: next)
  }

  /// When a connection times out instead of retransmitting at `next`. Nil if the segment is retransmitted.
  private func timeOfGivingUp(on segment: Segment, _ connection: TCPConnection, next: Instant) -> Instant? {
    guard let timeout = connection.socket?.userTimeout,
      let first = connection.timers.firstRetransmissions[segment.number]
    else { return segment.retransmission < Self.maximumRetransmissions ? nil : next }
    return first + timeout <= next ? first + timeout : nil
  }

  private func retransmit(_ segment: Segment, on connection: TCPConnection?) {
    // After an error, the undelivered data of a connection never arrives.
    guard connection?.isReset != true, let node = table.hosts.node(at: segment.to.host) else { return }
    // A removed container sends its last segments only once.
    guard !table.hosts.isForeign(segment.from.host, to: table.node) else { return }
    if let connection, segment.content.needsAcknowledgment {
      connection.timers.lostCount -= 1
      heardFromPeer(of: connection)
    }
    var copy = segment
    copy.retransmission += 1
    transmit(copy, to: node)
  }
}
