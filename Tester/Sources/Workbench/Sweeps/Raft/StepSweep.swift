import EddyEventLoop
import EddyProcess

/// Hands out the jobs of a Raft step's schedules, up to the first failure in the order of the schedules and seeds.
package final class StepSweep {
  /// Read once, because the list begins with whichever CPU this process runs on.
  private static let processors = System.allowedProcessors

  package let schedules: [ScheduleSweep]
  private let bounds: Job.Bounds?
  /// The number of schedules, from the first, whose result is final.
  private var finishedCount = 0
  /// Called once for each schedule, in order.
  package var finished: (ScheduleSweep) -> Void = { _ in }

  package init(_ schedules: [ScheduleSweep], bounds: Job.Bounds? = nil) {
    (self.schedules, self.bounds) = (schedules, bounds)
  }

  /// The first schedule without a result; nil once the step is over.
  package var current: ScheduleSweep? { schedules.dropFirst(finishedCount).first }

  /// The job for a slot of a ``JobQueue``; nil if all jobs have started.
  package func nextJob(in slot: Int) -> Job? {
    let processors = Self.processors
    let pin = processors.count > 1 ? ["--processor", "\(processors[slot % processors.count])"] : []
    for schedule in schedules {
      if let job = schedule.nextJob(flags: pin, bounds: bounds, then: advance) { return job }
    }
    return nil
  }

  private func advance() {
    for later in schedules.drop(while: { !$0.hasStopped }).dropFirst() { later.isSkipped = true }
    while let schedule = current, schedule.isOver {
      finishedCount += 1
      finished(schedule)
    }
  }
}
