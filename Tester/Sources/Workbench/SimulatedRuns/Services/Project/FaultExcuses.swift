import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

/// Decides whether a fault excuses a failed health check or setup job, so that it gets another attempt.
final class FaultExcuses: ProjectPart {
  /// The time for which services may still be recovering from a fault.
  private static let aftermath = Duration.seconds(10)

  unowned let project: RunningProject
  /// When each service sent its first packet since its last start.
  private var firstPackets: [Int: Instant] = [:]

  init(_ project: RunningProject) { self.project = project }

  func noteStart(of node: Int) { firstPackets[node] = nil }

  func notePacket(from node: Int) { if firstPackets[node] == nil { firstPackets[node] = now } }

  func mayBeUnhealthyByFault(_ node: Int, since time: Instant) -> Bool {
    hadFault(on: reach(of: node, upTo: []), since: time) { !$0.record.isByTest }
  }

  func mayHaveFailedByFault(job: Int) -> Bool {
    let dependents: [Int] = services.indices.filter {
      $0 != job && test.composition.withDependencies([$0]).contains(job)
    }
    let names: [String] = dependents.map { services[$0].name }
    let start: Instant = states[job].lastStart
    let firstContact: Instant = sharesFiles(job) ? start : firstPackets[job] ?? now
    return hadFault(on: reach(of: job, upTo: dependents + test.clients), since: start) {
      fault in
      let record: FaultRecord = fault.record
      // The earlier steps of a rollout are complete, and no excuse for the next.
      let isEarlier: Bool = run.origin + (fault.start - .zero) <= start
      if isEarlier, [.upgrade, .rollback, .dependentRestart].contains(record.fault) { return false }
      if let end = fault.end {
        // A call during the aftermath may time out much later, but without one the job has not met an earlier fault.
        let time: Instant = run.origin + (end - .zero)
        if time < start, time + Self.aftermath < firstContact { return false }
      }
      // A test knows its own faults, but not when Eddy upgrades.
      if record.isByTest, project.deployments.isEmpty { return false }
      // The job has run without its dependents before, but a frozen one can hold a lock in its database.
      return !record.fault.endsNodes || !record.victims.allSatisfy(names.contains)
    }
  }

  /// Whether a service can reach another one without a packet, as through a Unix socket.
  private func sharesFiles(_ node: Int) -> Bool {
    let others: [ServiceFiles.Mount] = services.indices.filter { $0 != node }.flatMap {
      services[$0].files.mounts
    }
    return services[node].files.mounts.contains { own in
      own.source != .memory && others.contains { !$0.isReadOnly && $0.source == own.source }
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

  private func affected(by record: FaultRecord, among nodes: Set<Int>) -> Set<Int> {
    switch record.fault.effect {
    case .nodes, .lookups: return nodes.filter { record.victims.contains(services[$0].name) }
    case .messages: return nodes.count > 1 ? nodes : []
    case .links:
      let state = ClusterState(record, among: options.nodes)
      return nodes.filter { node in nodes.contains { state.causes(.cut(from: $0, to: node)) } }
    }
  }

  /// Whether a disk error or one of some faults may have affected these services since a time, or just before.
  private func hadFault(on nodes: Set<Int>, since time: Instant, where isIncluded: (FaultInterval) -> Bool)
    -> Bool
  {
    guard run.phase != .setup else { return false }
    for fault in run.effectiveFaults where isIncluded(fault) {
      let hit: Set<Int> = affected(by: fault.record, among: nodes)
      let end: Instant = fault.end.map { run.origin + ($0 - .zero) } ?? now
      let hasRecovered: Bool =
        fault.fault == .pause
        || hit.sorted().map { states[$0].health }.allSatisfy {
          $0.isHealthy(since: end) == true && $0.isHealthy(since: time + .nanoseconds(1)) == nil
        }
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
