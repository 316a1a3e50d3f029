import EddyReport
import EddySweeps

/// Hands out the jobs of one task of a plan for one submission, and turns their results into points.
protocol TaskGrader: AnyObject {
  /// The job for a slot of a ``JobQueue``; nil if no job can start now.
  func nextJob(in slot: Int) -> Job?

  /// Nil until the task is graded.
  var results: [Grade.Run]? { get }
}

/// How the runs of a task start for one submission.
struct GradingSetup {
  /// With the submission's path filled in.
  var program: NodeCommand
  /// The directory for the submission's runs.
  var store: String
  var bounds: Job.Bounds
  var isRealTime: Bool
}
