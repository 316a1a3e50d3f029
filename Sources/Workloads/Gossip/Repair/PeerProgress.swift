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

  /// The entries that the peer has acknowledged.
  private(set) var acknowledged = VersionVector()
  /// The entries that the peer was sent, or is assumed to have received from others. They are sent again only
  /// if they are not acknowledged in time.
  private(set) var sent = VersionVector()

  /// The origins of entries that the peer has sent and this node has not acknowledged.
  private(set) var owed: Set<Int> = []
  /// The peer's pending request; nil if there is none.
  private(set) var request: Request?

  var retransmission = Retransmission()
  /// The entries of an early message that is not acknowledged, and its send time.
  private var unchecked: (versions: VersionVector, since: Instant)?
  /// The send time of the latest message to the peer.
  var lastSent: Instant?

  /// Whether a tick must look at the peer: one of the two nodes owes the other an answer.
  var isPending: Bool { retransmission.isWaiting || request != nil }

  var unacknowledgedSince: Instant? { unchecked?.since }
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

  /// Notes that everything up to `versions` is sent now.
  mutating func noteSent(_ versions: VersionVector, at now: Instant) {
    sent.merge(versions)
    if unchecked == nil { unchecked = (versions, now) }
  }

  /// Assumes that the peer gets `versions` from other nodes, until it says itself what it has.
  mutating func assumeDelivered(_ versions: VersionVector) { sent.merge(versions) }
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

  /// Ends the waits for what the peer has now.
  mutating func endWaits(offered: VersionVector) {
    // What was sent may include origins that are no longer offered.
    let hasEverything = acknowledged.covers(offered)
    if let versions = unchecked?.versions, hasEverything || acknowledged.covers(versions) { unchecked = nil }
    if hasEverything {
      retransmission = Retransmission()
    } else {
      retransmission.noteAcknowledged(acknowledged)
    }
  }

  /// Treats all unacknowledged entries as lost.
  mutating func resetToAcknowledged() {
    sent = acknowledged
    unchecked = nil
  }

  /// Notes that an origin's local index is given to another origin.
  mutating func reset(_ origin: Int) {
    acknowledged.reset(origin)
    sent.reset(origin)
    unchecked?.versions.reset(origin)
  }
}

// MARK: - Acknowledgements owed to the peer

extension PeerProgress {
  /// Notes that entries of `origin` have arrived, which this node must acknowledge.
  mutating func noteOwedAcknowledgement(of origin: Int) { owed.insert(origin) }

  mutating func noteRequest(forEverything: Bool) {
    if request != .everything { request = forEverything ? .everything : .entries }
  }

  /// Notes that all owed acknowledgements are sent. The message also answers a pending request.
  mutating func clearOwedAcknowledgements() {
    request = nil
    owed.removeAll(keepingCapacity: true)
  }
}
