package import EddyHistory
package import EddyVerdicts

/// The evidence, the warnings and the notes of a seed's run: a line of a batch, and of `--findings`.
package struct SeedEvidence {
  var seed: UInt64
  /// Only the items that a sweep needs, and all warnings of the run.
  var evidence: Evidence
  var notes: [Diagnostic]
  /// The faults and conditions that the run did not have, in words. Empty if that is not known.
  var notVaried: [String]
  /// The kinds of fault that took effect. Nil in files of earlier versions.
  var faults: [String]?
  var suite: SuiteCoverage?

  package var isEmpty: Bool {
    evidence.isEmpty && notes.isEmpty && notVaried.isEmpty && (faults ?? []).isEmpty
  }

  package init(
    seed: UInt64, evidence: Evidence, notes: [Diagnostic], notVaried: [String] = [], faults: [String]? = nil,
    suite: SuiteCoverage? = nil
  ) {
    self.seed = seed
    self.evidence = evidence
    self.notes = notes
    self.notVaried = notVaried
    self.faults = faults
    self.suite = suite
  }
}
