import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

// When a fault excuses a failed health check or setup job, so that it gets another attempt.

extension ServiceDriver {
  /// The time for which services may still be recovering from a fault.
  private static let aftermath = Duration.seconds(10)

  func mayBeUnhealthyByFault(_ node: Int, since time: Instant) -> Bool {
    hadFault(on: reach(of: node, upTo: []), since: time) { !$0.isByTest }
  }

  func mayHaveFailedByFault(job: Int) -> Bool {
    let dependents: [Int] = services.indices.filter {
      $0 != job && test.composition.withDependencies([$0]).contains(job)
    }
    let names: [String] = dependents.map { services[$0].name }
    return hadFault(on: reach(of: job, upTo: dependents + test.clients), since: states[job].lastStart) {
      record in
      if [.upgrade, .rollback, .dependentRestart].contains(record.fault) { return false }
      // A test knows its own faults, but not when Eddy upgrades.
      if record.isByTest, deployments.isEmpty { return false }
      // The job has run without its dependents before, but a frozen one can hold a lock in its database.
      return !record.fault.endsNodes || !record.victims.allSatisfy(names.contains)
    }
  }

  /// The services that one depends on or has talked to, directly or through others than `ends`.
  private func reach(of node: Int, upTo ends: [Int]) -> Set<Int> {
    var found: Set<Int> = []
    var open: [Int] = test.composition.withDependencies([node])
    while let next = open.popLast() {
      if found.insert(next).inserted, !ends.contains(next) { open += run.contacts[next] ?? [] }
    }
    return found
  }

  /// Whether a disk error or one of some faults may have affected these services since a time, or just before.
  private func hadFault(on nodes: Set<Int>, since time: Instant, where isIncluded: (FaultRecord) -> Bool)
    -> Bool
  {
    guard run.phase != .setup else { return false }
    for fault in run.effectiveFaults where isIncluded(fault.record) {
      let hit: Set<Int> = nodes.filter {
        fault.fault.hitsNodes ? fault.record.victims.contains(services[$0].name) : nodes.count > 1
      }
      let end: Instant = fault.end.map { run.origin + ($0 - .zero) } ?? now
      let hasRecovered: Bool =
        fault.fault == .pause || hit.allSatisfy { states[$0].health.isHealthy(since: end) == true }
      if !hit.isEmpty, end + (hasRecovered ? .zero : Self.aftermath) >= time { return true }
    }
    return run.disks.events.contains { event in
      switch event.kind {
      case .full(let end): nodes.contains(event.node) && end >= time
      case .sync(_, _, .failed): nodes.contains(event.node) && event.time >= time
      default: false
      }
    }
  }
}
