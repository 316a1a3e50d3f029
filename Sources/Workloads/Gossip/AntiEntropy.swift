import EddyTiming

/// Decides when to pull entries that a peer has and this node lacks.
///
/// Scuttlebutt reconciliation (van Renesse et al., "Efficient reconciliation and flow control for
/// anti-entropy protocols", 2008): a missing entry is pulled until it arrives, from this peer or another.
struct AntiEntropy {
  /// The time at which to ask the peer for the missing entries; nil if none are missing.
  private(set) var pullAt: Instant?
  private var backoff = Backoff()
  /// The last time at which the peer was asked outside of that schedule.
  private var lastAsked: Instant?

  /// Whether a tick must look at the peer.
  var isPending: Bool { pullAt != nil }

  /// Compares this node's entries with the peer's. Missing entries are usually in transit, so they are pulled
  /// only if they have not arrived by `due`.
  mutating func compare(local: VersionVector, remote: VersionVector, pullAt due: Instant) {
    if local.covers(remote) { reset() } else if pullAt == nil { pullAt = due }
  }

  /// Notes that the peer is asked now. If it does not answer, it is asked again after `timeout`, then at
  /// growing intervals of at most `longest`.
  mutating func notePull(at now: Instant, timeout: Duration, longest: Duration) {
    pullAt = now + backoff.next(timeout: timeout, longest: max(longest, timeout))
  }

  /// Pulls now if entries are missing: they are known not to be in transit.
  mutating func hasten(to now: Instant) {
    guard pullAt != nil else { return }
    pullAt = now
    backoff.reset()
  }

  /// Forgets the difference.
  mutating func reset() {
    pullAt = nil
    backoff.reset()
  }

  /// Whether the peer may be asked now: at most once per `interval`. Notes the question if so.
  mutating func mayAsk(at now: Instant, interval: Duration) -> Bool {
    if let lastAsked, now - lastAsked < interval { return false }
    lastAsked = now
    return true
  }
}
