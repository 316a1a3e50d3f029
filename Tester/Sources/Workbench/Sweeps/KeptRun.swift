package import EddyVerdicts

/// A run that a batch has stored, so that the sweep need not replay it.
package struct KeptRun {
  package let seed: UInt64
  package let directory: String
  /// What its replay would print.
  package let lines: [String]
  /// Empty if its verdict is unknown.
  package let failures: [FailureSignature]

  package init(seed: UInt64, directory: String, lines: [String], failures: [FailureSignature]) {
    (self.seed, self.directory, self.lines, self.failures) = (seed, directory, lines, failures)
  }
}
