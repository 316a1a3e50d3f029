import EddyHistory
import EddyRun

extension SimulationPlan {
  /// Notes on flags that have no effect, because the run lacks the faults that they change.
  var notesOnUnusedFlags: [String] {
    var notes: [String] = []
    let faults = options.faults + options.script.filter { $0.end == nil }.map(\.fault)
    if options.keepsFaults, faults.allSatisfy({ $0 == .loss || $0 == .duplicate }) {
      notes.append(
        "--no-heal has no effect without a partition, kill, pause or power loss in --nemesis, or in a --fault without an end."
      )
    }
    if options.hasStaleRestarts, !kills {
      notes.append("--stale-seq-kv has no effect, because no node is killed. Add --nemesis kill.")
    }
    return notes
  }
}
