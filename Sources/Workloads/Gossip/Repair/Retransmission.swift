import EddyTiming

/// Decides when the entries that a neighbour has not acknowledged are sent again.
struct Retransmission {
  /// Entries, and the time from which the neighbour should acknowledge them at once.
  private struct Wait {
    let versions: VersionVector
    var since: Instant
  }

  private static let maximumDoublings = 4

  /// The first and the last open wait. Those between them end with the last one.
  private var oldest: Wait?
  private var latest: Wait?
  private var retries = 0

  var since: Instant? { oldest?.since }
  var isWaiting: Bool { oldest != nil }

  mutating func expect(_ versions: VersionVector, since time: Instant) {
    latest = Wait(versions: versions, since: time)
    if oldest == nil { oldest = latest }
  }

  mutating func noteAcknowledged(_ acknowledged: VersionVector) {
    while let wait = oldest, acknowledged.covers(wait.versions) {
      oldest = latest.take()
      retries = 0
    }
  }

  /// Whether the oldest wait has timed out. The next wait then gets twice the timeout.
  mutating func takeTimeout(_ timeout: Duration, at now: Instant) -> Bool {
    guard let wait = oldest, now - wait.since >= timeout * (1 << min(retries, Self.maximumDoublings)) else {
      return false
    }
    oldest = nil
    retries += 1
    return true
  }

  /// Starts the wait again, because the neighbour is making progress.
  mutating func restart(at now: Instant) {
    oldest?.since = now
    retries = 0
  }
}
