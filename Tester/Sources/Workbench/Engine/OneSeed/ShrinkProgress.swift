import EddyCheckers
import EddyEventLoop
import EddyHistory
import EddyRunner
import EddySimulatedRuns

/// Shows how far shrinking has come. A signal ends the search with its best result so far.
final class ShrinkProgress {
  private let observer: any TestObserver
  /// Nil if signals have their default effect.
  private var signals: SignalQueue?
  private(set) var interruption: Signal?
  var search: SearchInterruption?
  private var runCount = 0
  private var smallest: String
  private var progress: ProgressLine
  private let printsFinds: Bool

  /// - Parameter printsFinds: Whether to print the command of each smaller run, so that no interruption can lose it.
  init(of outcome: SimulationOutcome, _ observer: any TestObserver, isQuiet: Bool, printsFinds: Bool) {
    self.observer = observer
    self.printsFinds = printsFinds
    progress = ProgressLine(observer, isQuiet: isQuiet)
    smallest = outcome.size
    signals = try? SignalQueue([.interrupt, .terminate, .hangUp])
  }

  /// Runs the first task, unless a signal arrives or the time is up.
  func execute(_ tasks: [RerunTask], in pool: RerunPool) -> [UInt8]? {
    defer { runCount += 1 }
    return pool.execute(tasks) {
      interruption = interruption ?? signals?.next()
      guard interruption == nil, search?.isOutOfTime != true else { return false }
      progress.update("shrinking: \(runCount.counted("run")) so far; smallest failure: \(smallest)")
      return true
    }
  }

  func show(_ smaller: Rerun.Candidate) {
    smallest = smaller.size
    if printsFinds { observer.print("smaller: \(smaller.command)") }
  }

  /// Gives signals their default effect again. Returns the first that has arrived, if any.
  func end() -> Signal? {
    // A second signal that is still pending would end the process before it has printed the result.
    while let pending = signals?.next() { interruption = interruption ?? pending }
    signals = nil
    observer.clear()
    return interruption
  }
}
