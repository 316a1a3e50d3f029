import EddyTiming

/// When the entries that a peer has not acknowledged are sent again.
struct Retransmission {
  /// The send time of the oldest entries that the peer has not acknowledged; nil if there are none.
  private(set) var unacknowledgedSince: Instant?
  /// The time at which the unacknowledged entries are sent again.
  private(set) var retryAt: Instant?
  private var backoff = Backoff()

  /// The peer may delay its acknowledgement after the latest entries, and for twice as long after the oldest.
  mutating func awaitAcknowledgement(since now: Instant, _ allowance: PeerProgress.Allowance) {
    let oldest = unacknowledgedSince ?? now
    let delay = allowance.acknowledgementDelay
    unacknowledgedSince = oldest
    retryAt = min(now + delay, oldest + delay * 2) + allowance.timeout
  }

  /// Counts the wait, if there is one, from a later message.
  mutating func restart(at time: Instant?) { if unacknowledgedSince != nil { unacknowledgedSince = time } }

  /// Awaits nothing until entries are sent again. The intervals stay as long as they have become.
  mutating func suspend() { (unacknowledgedSince, retryAt) = (nil, nil) }

  /// Notes an attempt. The next one follows after a longer interval.
  mutating func noteRetry(at now: Instant, timeout: Duration, longest: Duration) {
    retryAt = now + backoff.next(timeout: timeout, longest: longest)
  }
}
