import EddyEventLoop
import EddyTiming

/// The progress of a long phase. A terminal gets a line that is rewritten, and a log gets a new line from time to time.
struct ProgressLine {
  /// The time between two updates on a terminal.
  private static let terminalInterval = Duration.milliseconds(100)
  /// The seconds between two lines in a log. They double up to five minutes, since CI may end a silent job after ten.
  private var logInterval: Int = 10

  private let console: Console
  private let isQuiet: Bool
  private var next: Instant

  init(_ console: Console, isQuiet: Bool) {
    self.console = console
    self.isQuiet = isQuiet
    // A short phase leaves nothing in a log.
    next = System.monotonicNow + Duration.seconds(console.isTerminal ? 0 : logInterval)
  }

  /// Shows the line, unless the previous line is too recent.
  mutating func update(_ line: @autoclosure () -> String) {
    let now = System.monotonicNow
    guard !isQuiet, now >= next else { return }
    if console.isTerminal {
      console.show(line())
      next = now + Self.terminalInterval
    } else {
      console.print(line())
      logInterval = min(2 * logInterval, 300)
      next = now + Duration.seconds(logInterval)
    }
  }
}
