import EddyRaftLab
import EddyTiming

/// A time in which a node keeps its role and its term, or is down.
struct RolePeriod {
  let start: Instant
  /// Nil if the period lasts until the run ends.
  var end: Instant?
  /// The status at the start.
  let status: RaftNodeStatus
}

extension RaftTrace {
  /// By node: its periods that overlap a time range, in order. O(changes).
  func rolePeriods(in window: ClosedRange<Instant>) -> [[RolePeriod]] {
    var periods: [[RolePeriod]] = nodes.map { _ in [] }
    var statuses = statuses(after: 0)
    for change in changes.prefix(changeCount(until: window.upperBound)) {
      let (node, old) = (change.node, statuses[change.node])
      statuses[node].apply(change)
      guard !statuses[node].hasRoleAndTerm(of: old), statuses[node].state != nil else { continue }
      if change.time < window.lowerBound { periods[node].removeAll(keepingCapacity: true) }
      if let last = periods[node].indices.last { periods[node][last].end = change.time }
      // Nothing is known about the time after a gap.
      let end = gap == nil ? nil : changes.last?.time
      periods[node].append(RolePeriod(start: change.time, end: end, status: statuses[node]))
    }
    return periods.map { $0.filter { $0.end ?? window.upperBound >= window.lowerBound } }
  }
}
