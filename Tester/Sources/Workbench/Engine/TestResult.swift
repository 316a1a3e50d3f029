package import EddySweeps

/// What a test has found.
package struct TestResult {
  package var verdict: TestVerdict
  /// The failures and the gaps in the evidence, in the order of their seeds.
  package var findings: [SweepFinding] = []
  /// The directory of the last run, or of a sweep's first failing run. Nil if no such run was stored.
  package var directory: String?

  package init(_ verdict: TestVerdict, findings: [SweepFinding] = [], directory: String? = nil) {
    self.verdict = verdict
    self.findings = findings
    self.directory = directory
  }
}
