import EddyEventLoop
import EddyReport
import EddyRun
import EddySimulation
import EddyStore
import EddyTiming

/// The shrinking of a failed run on the console: it shows how far it is, and a signal ends it with its best result so far.
final class ShrinkSession {
  /// The intervals between updates of the progress line, and between plain lines if the console is not a terminal.
  private static let intervals = (live: Duration.milliseconds(200), plain: Duration.seconds(5))

  private let outcome: SimulationOutcome
  /// The causes of its anomalies, the first one first.
  private let causes: [AnomalyCause]
  private let console: Console
  /// Nil if signals have their default effect.
  private var signals: SignalQueue?
  private var interruption: Signal?
  private var runCount = 0
  private var smallest: String
  private var shown: Instant?

  init(of outcome: SimulationOutcome, _ console: Console) {
    self.outcome = outcome
    self.console = console
    causes = Self.causes(of: outcome)
    smallest = outcome.size
    signals = try? SignalQueue([.interrupt, .terminate, .hangUp])
  }

  /// Whether a smaller run fails in the same way and for the same cause. False for all runs after a signal, none of which
  /// is then carried out.
  func fails(_ carryOut: () -> SimulationOutcome?) -> Bool {
    interruption = interruption ?? signals?.next()
    guard interruption == nil else { return false }
    showProgress()
    runCount += 1
    guard let candidate = carryOut(), isLike(candidate) else { return false }
    smallest = candidate.size
    return true
  }

  /// Whether a run fails in the same way and for the same cause.
  func isLike(_ candidate: SimulationOutcome) -> Bool {
    candidate.symptom == outcome.symptom && hasSameCause(candidate)
  }

  /// Whether it has the first cause, and none that the whole run lacks.
  private func hasSameCause(_ candidate: SimulationOutcome) -> Bool {
    let others = Self.causes(of: candidate)
    return (causes.first.map(others.contains) ?? true) && others.allSatisfy(causes.contains)
  }

  private static func causes(of outcome: SimulationOutcome) -> [AnomalyCause] {
    outcome.results.causes(by: Recording(outcome.run, log: outcome.log))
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
