import EddyEventLoop
import EddyTiming

/// The progress of a long phase. A terminal gets a line that is rewritten, and a log gets a new line from time to time.
struct ProgressLine {
  /// The time between two updates on a terminal.
  private static let terminalInterval = Duration.milliseconds(100)
  /// The seconds between two lines in a log. They double up to five minutes, since CI may end a silent job after ten.
  private var logInterval: Int = 10

  private let observer: any TestObserver
  private let isQuiet: Bool
  private var next: Instant

  init(_ observer: any TestObserver, isQuiet: Bool) {
    self.observer = observer
    self.isQuiet = isQuiet
    // A short phase leaves nothing in a log.
    next = System.monotonicNow + Duration.seconds(observer.isTerminal ? 0 : logInterval)
  }

  /// Shows the line, unless the previous line is too recent.
  mutating func update(_ line: @autoclosure () -> String) {
    let now = System.monotonicNow
    guard !isQuiet, now >= next else { return }
    if observer.isTerminal {
      observer.show(line())
      next = now + Self.terminalInterval
    } else {
      observer.print(line())
      logInterval = min(2 * logInterval, 300)
      next = now + Duration.seconds(logInterval)
    }
  }
}
