import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

/// The services that `--no-heal` keeps down, paused or cut off after the other faults. The final checks do not wait for
/// them, and they need not be healthy.
final class ServiceLosses: ProjectPart {
  unowned let project: RunningProject
  /// When the wait for postponed faults ends. A service may ask for one quiet period after another.
  private var endOfWait: Instant?

  init(_ project: RunningProject) { self.project = project }

  private var records: [FaultRecord] {
    options.keepsFaults && project.endOfFaults != nil ? run.lastingRecords.filter { $0.fault != .dns } : []
  }

  var isEmpty: Bool { records.isEmpty }

  func contains(_ node: Int) -> Bool {
    records.contains { victims(of: $0).contains(services[node].name) } && !test.clients.contains(node)
  }

  /// Of a partition, all sides but the largest. If they are equal, those that the project may lose, or else all.
  private func victims(of record: FaultRecord) -> [String] {
    var cuts: [String: Int] = [:]
    for link in record.links.isolated {
      cuts[link.node, default: 0] += link.unheard.count
      for sender in link.unheard { cuts[sender, default: 0] += 1 }
    }
    guard let fewest = cuts.values.min(), let most = cuts.values.max() else { return record.victims }
    let names: [String] = options.nodes.filter { cuts[$0, default: 0] >= min(fewest + 1, most) }
    let declared: [String] = names.filter(test.composition.lossGroups.flatMap(\.members).contains)
    return fewest == most && !declared.isEmpty ? declared : names
  }

  /// Starts the faults that have been postponed. Returns until when the final checks must wait; nil if they need not.
  func prepareFinalChecks() -> Instant? {
    guard options.keepsFaults else { return nil }
    let end: Instant = endOfWait ?? now + options.timeLimit + RunningProject.longestWait
    endOfWait = end
    if let next = run.resumeLastingFaults(), next <= end { return next }
    return states.contains(where: \.isStopping) ? now + project.patience : nil
  }

  /// A deployment or a call of `eddy-ctl` would wait forever for a lost service, so it gets the service back.
  func yieldToWaits() {
    guard !isEmpty else { return }
    let awaited: [Int] = project.calls.awaitedServices + project.deployments.awaitedServices
    guard awaited.contains(where: { contains($0) && !states[$0].isStopping }) else { return }
    run.postponeLastingFaults()
  }

  /// Such as `db1 was still down, and db2 was still cut off`.
  var clause: String {
    records.map { (record: FaultRecord) -> String in
      let names: [String] = victims(of: record)
      let state: String = record.fault.endsNodes ? "down" : record.fault == .pause ? "paused" : "cut off"
      return "\(names.enumerated(limit: 6)) \(names.count == 1 ? "was" : "were") still \(state)"
    }.joined(separator: ", and ")
  }

  /// For a run that has not passed.
  var warning: Diagnostic? {
    isEmpty ? nil : .warning(.lastingFaults, "at the end of the test, \(clause) (--no-heal).", about: clause)
  }
}
