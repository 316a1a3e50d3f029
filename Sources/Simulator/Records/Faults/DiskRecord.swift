package import EddyTiming

/// What has happened to the disks of a run, in bounded memory.
///
/// Of too many syncs the older half is dropped, those that succeeded first. Losses are always kept, but beyond a limit
/// without their bytes, and then without their changes.
package struct DiskRecord: Equatable, Sendable {
  /// How much a record keeps.
  package struct Limits: Equatable, Sendable {
    package var syncs = 200_000
    package var changes = 200_000
    package var bytes = 64 << 20

    package init() {}
  }

  package private(set) var events: [DiskEvent] = []
  /// Whether the disks keep only what POSIX promises.
  package var isStrict = false
  /// The end of the last sync that was dropped; nil if all are there.
  package var lastDroppedSync: Instant?
  private let limits: Limits
  private var counts = (syncs: 0, changes: 0, bytes: 0)

  package init(limits: Limits = Limits()) { self.limits = limits }

  package static func == (a: DiskRecord, b: DiskRecord) -> Bool {
    (a.events, a.isStrict, a.lastDroppedSync) == (b.events, b.isStrict, b.lastDroppedSync)
  }

  /// Adds an event. Amortized O(its size).
  package mutating func append(_ event: DiskEvent) {
    var event = event
    switch event.kind {
    case .sync:
      if counts.syncs >= limits.syncs { dropOldSyncs() }
      counts.syncs += 1
    case .full, .crash: break
    case .loss(let changes, let omitted):
      var kept = Array(changes.prefix(limits.changes - counts.changes))
      counts.changes += kept.count
      for index in kept.indices {
        if counts.bytes + kept[index].bytes.count > limits.bytes { kept[index].bytes = [] }
        counts.bytes += kept[index].bytes.count
      }
      event.kind = .loss(kept, omitted: omitted + changes.count - kept.count)
    }
    events.append(event)
  }

  private mutating func dropOldSyncs() {
    var last = lastDroppedSync
    for sparesFailures in [true, false] {
      var excess = counts.syncs - limits.syncs / 2
      events = events.filter { event in
        guard excess > 0, case .sync(_, _, let outcome) = event.kind, outcome == .done || !sparesFailures
        else { return true }
        excess -= 1
        last = max(last ?? event.time, event.time)
        return false
      }
      counts.syncs = limits.syncs / 2 + excess
    }
    lastDroppedSync = last
  }

  /// The record in the order of time, with times that count from an instant. O(n log n).
  package func since(_ origin: Instant) -> DiskRecord {
    func moved(_ time: Instant) -> Instant { .zero + (time - origin) }
    var record = self
    record.lastDroppedSync = lastDroppedSync.map(moved)
    let order = events.indices.sorted { (events[$0].time, $0) < (events[$1].time, $1) }
    record.events = order.map { (index: Int) -> DiskEvent in
      switch events[index].kind {
      // As in the history, the crashes of the setup are at time 0.
      case .loss where events[index].time < origin, .crash where events[index].time < origin:
        events[index].moved { _ in .zero }
      default: events[index].moved(by: moved)
      }
    }
    return record
  }
}
