import EddyCheckers
import EddyHistory
import EddyRun
import EddyRunner
import EddyServices
import EddySimulatedRuns
import EddyVirtualProcesses

/// Runs the seeds of a batch. For a seed that stands for a saved state, only the recovery and the check run.
///
/// A saved state has new inodes, so a failure counts only once a whole run has shown it too.
struct StateCheck {
  let test: PreparedTest
  /// The failures that whole runs have shown.
  var confirmed: Set<FailureSignature>

  mutating func run(_ plan: SimulationPlan, _ settings: RunSettings) throws -> SimulationOutcome {
    guard let recording = test.recording, let trial = test.planner.sites?.shortcut(of: plan.seed) else {
      return try runWhole(plan, settings)
    }
    // Eddy's own rule for files needs no program.
    let needsProgram: Bool = test.request.project.crash.map { $0.check != nil } ?? true
    var short: RunSettings = settings
    short.playback = Playback(of: recording, until: trial, restarts: needsProgram)
    let restored: SimulationOutcome = try test.run(plan, short)
    let verdict: RunVerdict = restored.verdict()
    switch verdict.validity {
    case .valid: return restored
    case .invalid: if confirmed.isSuperset(of: verdict.newFailures) { return restored }
    case .unknown: if restored.run.testRecord.commands.last?.suspicion != nil { return restored }
    }
    var whole: SimulationOutcome = try runWhole(plan, settings)
    if let failure = verdict.newFailures.first, whole.verdict().validity == .valid {
      let gap: String =
        "a saved copy of this crash state failed (\(failure.title)), but a whole run passed. "
        + "The recovery may depend on inode numbers, or on files outside the simulated disk."
      whole.add(Evidence.Item(.checker, "saved state", count: 0, need: .everyRun, gap: gap, cause: "differs"))
    }
    return whole
  }

  private mutating func runWhole(_ plan: SimulationPlan, _ settings: RunSettings) throws -> SimulationOutcome
  {
    let outcome: SimulationOutcome = try test.run(plan, settings)
    if test.recording != nil { confirmed.formUnion(outcome.signatures) }
    return outcome
  }
}
