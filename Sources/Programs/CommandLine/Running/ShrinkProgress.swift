import EddyEventLoop
import EddySimulation
import EddyTiming

/// Shows how far shrinking has come. A signal ends the search with its best result so far.
final class ShrinkProgress {
  /// The intervals between updates of the progress line, and between plain lines if the console is not a terminal.
  private static let intervals = (live: Duration.milliseconds(200), plain: Duration.seconds(5))

  private let console: Console
  /// Nil if signals have their default effect.
  private var signals: SignalQueue?
  private var interruption: Signal?
  private var runCount = 0
  private var smallest: String
  private var shown: Instant?

  init(of outcome: SimulationOutcome, _ console: Console) {
    self.console = console
    smallest = outcome.size
    signals = try? SignalQueue([.interrupt, .terminate, .hangUp])
  }

  /// Runs a candidate, unless a signal has arrived. Returns its outcome if it has the failure.
  func attempt(_ reproduce: () -> SimulationOutcome?) -> SimulationOutcome? {
    interruption = interruption ?? signals?.next()
    guard interruption == nil else { return nil }
    showProgress()
    runCount += 1
    let outcome = reproduce()
    smallest = outcome?.size ?? smallest
    return outcome
  }

  private func showProgress() {
    let now = System.monotonicNow
    let interval = console.isTerminal ? Self.intervals.live : Self.intervals.plain
    if let shown, now - shown < interval { return }
    shown = now
    let line = "shrinking: \(runCount) runs; the smallest that fails has \(smallest)"
    if console.isTerminal { console.show(line) } else { console.print(line) }
  }

  /// Gives signals their default effect again. Returns the one that ended the shrinking, if any.
  func end() -> Signal? {
    signals = nil
    console.clear()
    return interruption
  }
}
