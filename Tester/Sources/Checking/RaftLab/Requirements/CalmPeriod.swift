import EddyHistory
import EddyTiming

/// A stretch of a run in which no fault starts or ends, and the running nodes form groups that are fully connected
/// inside and have no links to each other. Raft guarantees progress only under such conditions.
struct CalmPeriod {
  let start: Instant
  let end: Instant
  let groups: [[Int]]

  /// The calm periods of a run that last for at least `minimum`, in order.
  static func all(of trace: RaftTrace, _ history: History, atLeast minimum: Duration) -> [CalmPeriod] {
    let faults = history.faults.filter { $0.fault != .duplicate }
    let times = (faults.flatMap { [$0.start, $0.end ?? trace.end] } + [.zero, trace.end]).uniqued().sorted()
    var upcoming = faults[...]
    var active: [FaultInterval] = []
    return zip(times, times.dropFirst()).compactMap { start, end in
      while let next = upcoming.first, next.start <= start { active.append(upcoming.removeFirst()) }
      active.removeAll { $0.end ?? trace.end <= start }
      guard end - start >= minimum else { return nil }
      return groups(of: trace.nodes, under: active.map(\.record)).map {
        CalmPeriod(start: start, end: end, groups: $0)
      }
    }
  }

  private static func groups(of nodes: [String], under faults: [FaultRecord]) -> [[Int]]? {
    let numbers = Dictionary(zip(nodes, nodes.indices)) { first, _ in first }
    var partition = Partition(nodes: nodes.count)
    var running = Array(nodes.indices)
    for record in faults {
      switch record.fault.effect {
      case .links: partition.formUnion(record.links.partition(of: numbers))
      case .messages, .nodes(.held, _): return nil
      case .nodes, .lookups: running.removeAll { record.victims.contains(nodes[$0]) }
      }
    }
    let groups = running.map { node in running.filter { !partition.drops(from: $0, to: node) } }.uniqued()
    // Each node is in its own list, so the lists overlap unless they are such groups.
    return groups.joined().count == running.count ? groups : nil
  }
}
