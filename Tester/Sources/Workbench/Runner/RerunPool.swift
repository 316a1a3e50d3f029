import EddyEventLoop
import EddyProcess
package import EddySimulatedRuns

/// Carries out reruns in forks, several at a time. Its release ends those that are still running.
package final class RerunPool {
  private struct Job {
    let task: Int
    let slot: Int
    let worker: WorkerFork
  }

  private let runner: Runner
  private let capacity: Int
  private let processors: [Int32] = System.allowedProcessors
  private var jobs: [Job] = []
  /// By the ID of the task; nil for a fork that crashed.
  private var results: [Int: [UInt8]?] = [:]

  package init(_ runner: Runner, jobs: Int) {
    self.runner = runner
    capacity = jobs
  }

  /// Returns the bytes of the first task; nil if it crashed or was given up. Idle jobs start on the other tasks.
  ///
  /// - Parameter continues: Called several times a second. Returns whether to keep waiting.
  package func execute(_ tasks: [RerunTask], while continues: () -> Bool) -> [UInt8]? {
    let needed: RerunTask = tasks[0]
    while continues() {
      collect(waiting: 0)
      if isOpen(needed) {
        if jobs.count == capacity { endLeastLikelyJob(among: tasks) }
        if !start(needed) {
          let bytes: [UInt8] = needed.run()
          results.updateValue(bytes, forKey: needed.id)
        }
      }
      for task in tasks where jobs.count < capacity && isOpen(task) { _ = start(task) }
      // A signal may have cut the rerun short.
      if let result = results[needed.id] { return continues() ? result : nil }
      collect(waiting: 100)
    }
    return nil
  }

  private func isOpen(_ task: RerunTask) -> Bool {
    !results.keys.contains(task.id) && !jobs.contains { $0.task == task.id }
  }

  /// Returns false if this process may start no other.
  private func start(_ task: RerunTask) -> Bool {
    let taken: [Int] = jobs.map { $0.slot }
    let slot: Int = (0..<capacity).first(where: { !taken.contains($0) }) ?? 0
    // A single job stays on the CPU that Linux has chosen, which other programs are least likely to use.
    let processor: Int32? = processors.isEmpty || capacity == 1 ? nil : processors[slot % processors.count]
    let started: WorkerFork? = try? WorkerFork.start {
      runner.becomeJob(on: processor)
      return task.run()
    }
    guard let worker = started else { return false }
    jobs.append(Job(task: task.id, slot: slot, worker: worker))
    return true
  }

  private func collect(waiting milliseconds: Int32) {
    let workers: [WorkerFork] = jobs.map { $0.worker }
    guard let index = WorkerFork.firstEnded(of: workers, milliseconds: milliseconds) else { return }
    let job: Job = jobs.remove(at: index)
    results.updateValue(job.worker.finish(), forKey: job.task)
  }

  private func endLeastLikelyJob(among tasks: [RerunTask]) {
    let ranks: [Int] = jobs.map { job in tasks.firstIndex(where: { $0.id == job.task }) ?? tasks.count }
    guard let last = ranks.max(), let index = ranks.lastIndex(of: last) else { return }
    _ = jobs.remove(at: index).worker.finish()
  }
}
