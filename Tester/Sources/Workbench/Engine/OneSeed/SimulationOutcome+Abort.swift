import EddyCheckers
import EddyHistory
import EddyProcessCluster
import EddyRun
import EddySimulatedRuns

extension SimulationOutcome {
  /// - Parameter nodeLogs: The directory of the nodes' logs; nil if the run is not stored.
  func ending(nodeLogs: String?) -> RunConclusion.Ending {
    run.failure.map { .aborted(reason: reason(for: $0, nodeLogs: nodeLogs)) } ?? .finished
  }

  /// What shows each of its failures.
  var failureEvidence: [FailureEvidence] {
    guard let abortEvidence else { return results.failureEvidence }
    return results.ofInterruptedRun(because: "").failureEvidence + [abortEvidence]
  }

  /// What shows the failure that ended the run, even if a broken Raft rule came first.
  var abortEvidence: FailureEvidence? {
    guard let failure = run.failure, let signature = abortSignature else { return nil }
    let lines: [String] = reason(for: failure, nodeLogs: nil).split(separator: "\n").map { String($0) }
    return FailureEvidence(of: [signature], lines: lines)
  }

  /// The verdict for JUnit and SARIF, in which an abort has its evidence. A failed start already quotes its log.
  func reportedVerdict(known: [String] = []) -> RunVerdict {
    verdict(known: known, abortReason: run.hasNotStarted ? nil : abortEvidence?.text)
  }

  private func reason(for failure: RunFailure, nodeLogs: String?) -> String {
    guard reproducibility != nil, !failure.isStorm else { return "\(failure)" }
    let node: Int? = run.options.nodes.firstIndex(of: failure.node)
    let report = FailureReport(
      failure, unfinishedLine: unfinishedLine, log: log.filter { $0.node == node }.map(\.text),
      logPath: "\(nodeLogs ?? "node-logs")/\(failure.node).log")
    let loops: [String] = run.testRecord.endedServices.filter(\.isCrashLoop).map {
      $0.explanation(as: "Service \(run.options.nodes[$0.node])")
    }
    let text: String = nodeLogs == nil ? report.withoutPath : report.description
    return ([text + advice(after: failure)] + loops).joined(separator: "\n")
  }

  /// A line for a program that seems to be its own client, and has failed as the node of a workload; else empty.
  private func advice(after failure: RunFailure) -> String {
    var writesForTest = !run.testRecord.isEmpty
    switch failure.cause {
    case .noAnswer, .ended: break
    case .malformedLine(let line, _, _), .additionalKey(_, let line, _):
      writesForTest = line.contains("eddy_operation".utf8)
    default: return ""
    }
    guard writesForTest, results.clients != nil else { return "" }
    return plan.options.advice(
      onFlags:
        "\nIf the program runs its own client operations, replace --workload with --check CHECKER or --check none."
    )
  }
}
