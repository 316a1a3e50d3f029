import EddyTiming

/// Follows a failure that has ended the test, until each service that was exiting again and again has stayed up or failed.
final class FailurePhase: ProjectPhase {
  unowned let project: RunningProject
  private var deadline: Instant

  init(_ project: RunningProject) {
    precondition(project.period == .afterFailure, "only a failure leads here")
    self.project = project
    deadline = project.now + max(project.patience, RunningProject.startTime)
  }

  func nextDeadline(after last: Instant) -> Instant? {
    .earliest(deadline, project.crashLoops.endOfProbations?.ifLater(than: last))
  }

  func advance() -> PhaseStep {
    if !project.crashLoops.unstableServices.isEmpty, let next = project.crashLoops.extend(deadline) {
      deadline = next
      return .wait
    }
    project.crashLoops.recordFailures()
    return .end
  }
}
