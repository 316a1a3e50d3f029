import EddyCheckers
import EddyHistory
import EddyRun
import EddySimulatedRuns
import EddyTiming

extension SimulationOutcome {
  /// Whether another start could lose a failure, or a gap that no other run may have.
  ///
  /// - Parameter given: The evidence that each start has from the beginning.
  func hasFinding(besides harmless: [String], _ given: Evidence) -> Bool {
    let gaps = run.evidence.items.filter { $0.leavesRunUnknown && $0.need == .everyRun }
    return !verdict(known: harmless).newNames.isEmpty || !gaps.allSatisfy(given.items.contains)
  }

  /// The failures that only test commands have which began before the setup was complete. Commands may rely on the setup.
  var failuresBeforeSetup: [String] {
    var record = run.testRecord
    let early: [Int] = record.commands.indices.filter { record.commands[$0].start < setupTime ?? .zero }
    for index in early { record.commands[index].ending = .killed }
    record.observations.removeAll { $0.command.map(early.contains) == true }
    let rest = Results(
      selfDriven: run.history, record: record, nodes: plan.options.nodes, network: nil, checker: NoChecker())
    let remaining: [String] = rest.anomalies.map(\.name)
    return (results.assertions?.anomalies ?? []).map(\.name).filter { !remaining.contains($0) }
  }

  /// Says what a finding has kept the run from starting again for, and which failures only earlier starts had.
  mutating func warnOfStarts(isLate: Bool, excused: [String]) {
    var texts: [String] = excused.uniqued().filter { !verdict().newNames.contains($0) }.map {
      "an abandoned start of this run had a failure that the last start does not have: \($0)."
    }
    let advice = "Eddy does not start again after a finding. To start with that, add"
    if isLate {
      texts.append("the test needs to wait for the report of the setup. \(advice) --awaits-setup true.")
    }
    if let (need, call) = unmetNeed {
      texts.append("the run ended at \(call), which needs \(need.words). \(advice) --ctl-needs \(need).")
    }
    warn(texts.map { .warning(.secondStart, $0, about: $0) })
  }
}
