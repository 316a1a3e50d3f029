import EddyEventLoop
import EddyHistory
import EddySimulation

/// Shows how far shrinking has come. A signal ends the search with its best result so far.
final class ShrinkProgress {
  private let console: Console
  /// Nil if signals have their default effect.
  private var signals: SignalQueue?
  private(set) var interruption: Signal?
  var search: SearchInterruption?
  private var runCount = 0
  private var smallest: String
  private var progress: ProgressLine
  private let printsFinds: Bool

  /// - Parameter printsFinds: Whether to print the command of each smaller run, so that no interruption can lose it.
  init(of outcome: SimulationOutcome, _ console: Console, isQuiet: Bool, printsFinds: Bool) {
    self.console = console
    self.printsFinds = printsFinds
    progress = ProgressLine(console, isQuiet: isQuiet)
    smallest = outcome.size
    signals = try? SignalQueue([.interrupt, .terminate, .hangUp])
  }

  /// Runs a candidate, unless a signal has arrived or the time is up. Returns its outcome if it has the failure.
  func attempt(_ reproduce: () -> SimulationOutcome?) -> SimulationOutcome? {
    interruption = interruption ?? signals?.next()
    guard interruption == nil, search?.isOutOfTime != true else { return nil }
    progress.update("shrinking: \(runCount.counted("run")) so far; smallest failure: \(smallest)")
    runCount += 1
    let outcome = reproduce()
    smallest = outcome?.size ?? smallest
    if let outcome, printsFinds { console.print("smaller: \(outcome.plan.command)") }
    return outcome
  }

  /// Gives signals their default effect again. Returns the first that has arrived, if any.
  func end() -> Signal? {
    // A second signal that is still pending would end the process before it has printed the result.
    while let pending = signals?.next() { interruption = interruption ?? pending }
    signals = nil
    console.clear()
    return interruption
  }
}
