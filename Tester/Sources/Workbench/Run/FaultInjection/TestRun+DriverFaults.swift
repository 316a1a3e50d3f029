package import EddyHistory
package import EddyTiming

// The faults whose times depend on the services, so that the load driver proposes them: the steps of a rolling upgrade,
// the pause of `--long-pause` and the fault of a suite.

extension TestRun {
  /// The instant before which the test wants no fault.
  package var endOfQuietPeriod: Instant { faults.quietEnd }

  /// Sets the first fault numbers aside, so that no number depends on how long a step has waited.
  package func reserveFaultNumbers(_ count: Int) { faults.nextNumber += count }

  /// Records that a deployment restarts a node. The fault ends in the history at the node's start.
  package func noteRestart(of node: Int, as fault: Fault, number: Int? = nil) {
    let source: FaultSource = fault == .dependentRestart ? .dependency : .rollout
    faults.admit(FaultRecord(fault, victims: [options.nodes[node]]), from: source, number: number, at: now)
    endFaults(from: source)
  }

  /// Returns false if `--faults` or `--without-faults` omits the pause. It comes last, so no other fault's number changes.
  package func beginLongPause(of victims: [String]) -> Bool {
    defer { applyFaults() }
    return faults.admit(FaultRecord(.pause, victims: victims), from: .longPause, at: now) == .started
  }

  package func endLongPause() { endFaults(from: .longPause) }

  /// Returns false if the table omits or forbids the fault. The caller carries out a reset, which has no share.
  package func beginSceneFault(_ record: FaultRecord) -> Bool {
    guard faults.admit(record, from: .scene, at: now) == .started else { return false }
    if record.fault.endOfConnection != nil { faults.credit(faults.rows.count - 1, at: now) }
    applyFaults()
    return true
  }

  package func endSceneFault() { endFaults(from: .scene) }

  private func endFaults(from source: FaultSource) {
    faults.end(at: now) { $0.source == source }
    applyFaults()
  }
}
