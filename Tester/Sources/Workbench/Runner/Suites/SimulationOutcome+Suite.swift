import EddyCheckers
import EddyHistory
import EddySimulatedRuns
import EddyText

extension SimulationOutcome {
  /// The baseline at which the test ends. Not even a known failure makes it valid.
  func withoutFaults(because reason: String) -> SimulationOutcome {
    let gap = "no fault was tried, because \(reason)"
    var outcome: SimulationOutcome = self
    outcome.add(Evidence.Item(option: "suite", count: 0, need: .everyRun, ifNever: gap))
    // A failed run does not show its gaps.
    outcome.warn([.warning(.missingEvidence, gap)])
    return outcome
  }

  /// Puts the verdicts into the record and the evidence, where a check of the stored run finds them too.
  mutating func take(_ verdicts: [SuiteVerdict], on fault: SuiteFault) {
    // Another failure, even a known one, explains why the rules do not apply.
    let hasOtherFailure: Bool = symptom != nil
    var coverage = SuiteCoverage(.full)
    var gap: String?
    var note: String? = "in this run, \(fault.title)."
    for verdict in verdicts {
      switch verdict {
      case .passed: break
      case .onlyRecovery:
        coverage = SuiteCoverage(fault.testsRecovery ? .recovery : .full)
        note =
          "in this run, \(fault.title). "
          + (fault.testsRecovery ? "This tested only recovery." : "The suite got an error.")
      case .raised:
        coverage = SuiteCoverage(.raised)
        note = "in this run, \(fault.title). A test has failed with that error, as it may."
      case .excused(let story):
        coverage = SuiteCoverage(.excused, excuse: story)
        note = "a failure of the suite was excused.\n\(story)"
      case .untested(let reason):
        coverage = SuiteCoverage(hasOtherFailure ? .full : .unchecked)
        gap = "the fault could not be checked: \(reason)."
      case .undecided(let suspicion, _) where hasOtherFailure:
        (coverage, note) = (SuiteCoverage(.full), "in this run, \(fault.title).")
        gap = "the fault could not be checked: \(suspicion.story.prefix { !$0.isNewline })"
      case .undecided(let suspicion, let pass):
        (coverage, note) = (SuiteCoverage(.unchecked), nil)
        amendCommand(pass) { $0.suspicion = $0.suspicion ?? suspicion }
      case .failed(let finding, let pass):
        (coverage, note, gap) = (SuiteCoverage(.full), nil, nil)
        amendCommand(pass) { $0.finding = finding }
      }
    }
    suiteCoverage = coverage
    if let note { notes.append(.note(.suiteFault, note)) }
    add(Evidence.Item(.suiteUnderFault, need: .run, gap: gap, cause: gap))
  }
}
