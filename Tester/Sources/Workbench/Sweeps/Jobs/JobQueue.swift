package import EddyEventLoop
import EddyProcess
package import EddyTiming

/// Runs jobs as child processes, several at a time, and passes on what they report.
package final class JobQueue {
  package struct NotStarted: Error, CustomStringConvertible {
    let reason: Errno
    package var description: String { "cannot start a run: \(reason)" }
  }

  private let loop: EventLoop
  private let next: (_ slot: Int) -> Job?
  /// By slot: the job that runs there.
  private var running: [RunningJob?]
  private var signals: SourceID?
  private var interruption: Signal?
  private var problem: Errno?

  /// - Parameter next: The job for a free slot, from 0 to `atOnce - 1`; nil if there is none. It is asked again whenever a
  ///   job ends.
  package init(atOnce: Int, next: @escaping (_ slot: Int) -> Job?) throws(Errno) {
    loop = try EventLoop()
    running = Array(repeating: nil, count: atOnce)
    self.next = next
  }

  /// Repeats an action while the jobs run.
  func everySecond(_ action: @escaping () -> Void) { loop.schedule(every: .seconds(1), action) }

  /// Runs all jobs. Returns the signal that interrupted them; nil if none did. No process is left.
  ///
  /// - Parameter deadline: When to stop the jobs that are running.
  package func run(until deadline: Instant? = nil) throws -> Signal? {
    if let deadline { _ = loop.schedule(at: deadline) { [unowned self] in stopAll() } }
    signals = try loop.onSignals([.interrupt, .terminate, .hangUp]) { [unowned self] in
      interruption = $0
      stopAll()
    }
    defer { signals.take().map(loop.remove) }
    for slot in running.indices { fill(slot) }
    if !isIdle { try loop.run() }
    if let problem { throw NotStarted(reason: problem) }
    return interruption
  }

  private var isIdle: Bool { running.allSatisfy { $0 == nil } }

  /// From now on signals have their default effect. The loop goes on until all that the jobs printed is read.
  private func stopAll() {
    signals.take().map(loop.remove)
    for job in running { job?.stop() }
  }

  private func fill(_ slot: Int) {
    guard interruption == nil, problem == nil, let job = next(slot) else { return }
    do throws(Errno) {
      running[slot] = try RunningJob(job, on: loop) { [unowned self] in
        running[slot] = nil
        for job in running { job?.stopIfUnneeded() }
        for free in running.indices where running[free] == nil { fill(free) }
        if isIdle { loop.stop() }
      }
    } catch {
      problem = error
      stopAll()
    }
  }
}
