package import EddyVerdicts

/// How the assertions, commands and services have fared in the run of a seed: a line of a batch, and of `--findings`.
package struct SeedChecks {
  var seed: UInt64
  /// The seed from which the run's plan was drawn; see ``SweepGuide``.
  var planSeed: UInt64
  /// The command that repeats the run.
  var command: String
  var checks: [CheckTally]

  package init(seed: UInt64, planSeed: UInt64, command: String, checks: [CheckTally]) {
    self.seed = seed
    self.planSeed = planSeed
    self.command = command
    self.checks = checks
  }
}
