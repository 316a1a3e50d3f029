import EddyTiming

/// The state of replication to one peer: what it has, what it was sent, and what it is owed. It determines
/// what to send.
///
/// Invariant 2: ``sent`` covers ``acknowledged``.
struct PeerProgress {
  /// A request of a peer.
  enum Request {
    /// The entries that it was not sent yet.
    case entries
    /// These, and the number of entries here of every origin.
    case everything
  }

  /// The time that an acknowledgement may take: the peer's wait for entries to carry it, and the transit.
  struct Allowance {
    var acknowledgementDelay: Duration
    var timeout: Duration
  }

  /// The entries that the peer has acknowledged.
  private(set) var acknowledged = VersionVector()
  /// The entries that the peer was sent, or is assumed to have received from others. They are sent again only
  /// if they are not acknowledged in time.
  private(set) var sent = VersionVector()

  /// The origins of entries that the peer has sent and this node has not acknowledged.
  private(set) var owed: Set<Int> = []
  /// The arrival time of the oldest of these entries.
  private(set) var owedSince: Instant?
  /// The peer's pending request; nil if there is none.
  private(set) var request: Request?

  private(set) var retransmission = Retransmission()
  /// The oldest entries that the peer was asked to acknowledge at once and has not, and when they were last sent.
  private var inFlight: (versions: VersionVector, sent: Instant, retries: Int)?
  /// The same for the latest such entries.
  private var latestInFlight: (versions: VersionVector, sent: Instant, retries: Int)?
  /// The send time of the latest message to the peer.
  private(set) var lastSent: Instant?

  /// Whether a tick must look at the peer: one of the two nodes owes the other an answer.
  var isPending: Bool {
    inFlight != nil || retransmission.retryAt != nil || owedSince != nil || request != nil
  }
}

// MARK: - Entries to send

extension PeerProgress {
  /// Whether `log` offers entries that the peer was not sent. O(origins).
  func lacksEntries(of log: GossipLog) -> Bool { !sent.covers(log.offered) }

  /// Whether a round has something for the peer: entries or acknowledgements.
  func waitsForRound(with log: GossipLog) -> Bool { lacksEntries(of: log) || !owed.isEmpty }

  /// The entries of `log` that the peer lacks; nil if they take more than `room` bytes. O(origins + room).
  ///
  /// A run of forgotten entries is sent together with all entries that supersede them, even if those were
  /// already sent: they may be lost. Otherwise a receiver would acknowledge entries without having what
  /// supersedes them.
  func entries(of log: GossipLog, within room: Int) -> [GossipLog.Run]? {
    guard let unsent = log.runs(beyond: sent, within: room) else { return nil }
    return unsent.contains(where: \.isForgotten) ? log.runs(beyond: acknowledged, within: room) : unsent
  }

  /// Notes that a message is sent now.
  mutating func noteSent(at now: Instant) { lastSent = now }

  /// Notes that everything up to `versions` is sent now.
  mutating func noteSent(_ versions: VersionVector, at now: Instant, _ allowance: Allowance) {
    sent.merge(versions)
    retransmission.awaitAcknowledgement(since: now, allowance)
  }

  /// Notes that the peer is asked to acknowledge `versions` at once.
  mutating func noteInFlight(_ versions: VersionVector, at now: Instant) {
    latestInFlight = (versions, now, 0)
    if inFlight.map({ acknowledged.covers($0.versions) }) ?? true { inFlight = latestInFlight }
  }

  /// Whether entries in flight have timed out. They then count as unsent, and the next timeout is twice as long.
  mutating func takeTimeout(_ timeout: Duration, at now: Instant) -> Bool {
    if let versions = inFlight?.versions, acknowledged.covers(versions) { inFlight = latestInFlight }
    guard let (versions, time, retries) = inFlight, !acknowledged.covers(versions) else {
      forgetInFlight()
      return false
    }
    guard now - time >= timeout * (1 << min(retries, 4)) else { return false }
    inFlight = (versions, now, retries + 1)
    sent = acknowledged
    return true
  }

  mutating func forgetInFlight() { inFlight = nil }

  /// Assumes that the peer gets `versions` from other nodes, until it says itself what it has.
  mutating func assumeDelivered(_ versions: VersionVector, since now: Instant, _ allowance: Allowance) {
    guard !sent.covers(versions) else { return }
    sent.merge(versions)
    retransmission.awaitAcknowledgement(since: now, allowance)
  }
}

// MARK: - Entries that the peer has

extension PeerProgress {
  /// Notes that the peer has the first `count` entries of `origin`.
  mutating func noteHas(_ origin: Int, _ count: Int) {
    acknowledged.raise(origin, to: count)
    sent.raise(origin, to: count)
  }

  /// Notes that the peer has exactly `versions`, whatever it was assumed to have.
  mutating func noteHas(exactly versions: VersionVector) {
    acknowledged = versions
    resetToAcknowledged()
  }

  /// Notes an acknowledgement. If other entries are still unacknowledged, the wait for them starts again at
  /// the time of the latest message.
  mutating func noteAcknowledgement() {
    if acknowledged.covers(sent) {
      cancelRetransmission()
    } else {
      retransmission.restart(at: lastSent)
    }
  }

  /// Treats all unacknowledged entries as lost. Awaits nothing until they are sent again.
  mutating func resetToAcknowledged() {
    sent = acknowledged
    retransmission.suspend()
  }

  /// Starts the wait for acknowledgements again. Returns false if there is none.
  mutating func postponeRetransmission(at now: Instant, _ allowance: Allowance) -> Bool {
    guard retransmission.retryAt != nil else { return false }
    retransmission.suspend()
    retransmission.awaitAcknowledgement(since: now, allowance)
    return true
  }

  /// Stops waiting for acknowledgements.
  mutating func cancelRetransmission() { retransmission = Retransmission() }

  /// Notes that all unacknowledged entries are sent again. The next attempt follows after a longer interval.
  mutating func noteRetry(at now: Instant, timeout: Duration, longest: Duration) {
    retransmission.noteRetry(at: now, timeout: timeout, longest: longest)
  }

  /// Notes that an origin's local index is given to another origin.
  mutating func reset(_ origin: Int) {
    acknowledged.reset(origin)
    sent.reset(origin)
    inFlight?.versions.reset(origin)
    latestInFlight?.versions.reset(origin)
  }

  /// Forgets everything about the peer's previous incarnation.
  mutating func reset() {
    acknowledged = VersionVector()
    sent = VersionVector()
    clearOwedAcknowledgements()
    cancelRetransmission()
  }
}

// MARK: - Acknowledgements owed to the peer

extension PeerProgress {
  /// Notes that entries of `origin` have arrived, which this node must acknowledge.
  mutating func noteOwedAcknowledgement(of origin: Int, since now: Instant) {
    owed.insert(origin)
    owedSince = owedSince ?? now
  }

  /// Notes a request of the peer. Returns whether it asks for more than the pending request.
  mutating func noteRequest(forEverything: Bool) -> Bool {
    let asked: Request = forEverything || request == .everything ? .everything : .entries
    defer { request = asked }
    return request != asked
  }

  /// Notes that all owed acknowledgements are sent. The message also answers a pending request.
  mutating func clearOwedAcknowledgements() {
    request = nil
    owed.removeAll(keepingCapacity: true)
    owedSince = nil
  }

  /// Whether an acknowledgement must be sent without entries: the peer has been silent for `delay`, or it
  /// goes on sending and twice that time has passed.
  func isAcknowledgementDue(lastHeard: Instant?, after delay: Duration, at now: Instant) -> Bool {
    guard let since = owedSince else { return false }
    return now - (lastHeard ?? since) >= delay || now - since >= delay * 2
  }
}
