package import EddyReport

/// Hands out the jobs of one task of a plan for one submission, and turns their results into points.
package protocol TaskGrader: AnyObject {
  /// The job for a slot of a ``JobQueue``; nil if no job can start now.
  func nextJob(in slot: Int) -> Job?

  /// Nil until the task is graded.
  var results: [Grade.Run]? { get }
}

/// How the runs of a task start for one submission.
package struct GradingSetup {
  /// With the submission's path filled in.
  package var program: NodeCommand
  /// The directory for the submission's runs.
  package var store: String
  package var bounds: Job.Bounds
  package var isRealTime: Bool
  package var runTest: Job.TestRunner
  /// What ``Job/Bounds/variables`` is for the build.
  package var buildVariables: [String: String?] = [:]

  package init(
    program: NodeCommand, store: String, bounds: Job.Bounds, isRealTime: Bool,
    runTest: @escaping Job.TestRunner
  ) {
    self.program = program
    self.store = store
    self.bounds = bounds
    self.isRealTime = isRealTime
    self.runTest = runTest
  }
}
