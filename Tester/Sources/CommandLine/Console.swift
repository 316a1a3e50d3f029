import EddyEngine
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyStore
import EddyTiming

/// Output for people: results on standard output, progress on standard error. If that is a terminal, its last
/// line is rewritten.
///
/// Write errors are ignored: a run does not end because nobody reads its output. Control characters in lines
/// are escaped, and secrets are masked, because lines may contain text from nodes.
final class Console: TestObserver {
  /// Whether standard error is a terminal, so that its last line can be rewritten.
  let isTerminal: Bool

  private let output: Descriptor?
  private let errors: Descriptor?
  private let colorsOutput: Bool
  private let colorsErrors = LineStyle.isEnabled(for: 2)
  /// The progress line; nil if there is none.
  private var liveLine: String?
  private var lastProgress: Instant = System.monotonicNow
  /// The seconds until the next permanent line on a preparation.
  private var preparationInterval: Int = 10

  /// - Parameter output: The descriptor for the results.
  init(output: Int32 = 1) {
    self.output = try? Descriptor(duplicating: output)
    errors = try? Descriptor(duplicating: 2)
    colorsOutput = LineStyle.isEnabled(for: output)
    isTerminal = System.terminalWidth(of: 2) != nil && System.environment["TERM"] != "dumb"
  }

  func handle(_ event: TestEvent) {
    switch event {
    case .result(let line): writeResult(line)
    case .message(let line): writeMessage(line)
    case .status(let line?): rewriteLiveLine(line)
    case .status(nil): removeLiveLine()
    case .progress(let line, let isVerbose, let isPreparing):
      writeProgress(line, isVerbose: isVerbose, isPreparing: isPreparing)
    case .stage, .stored: break
    }
  }

  /// Prints a line on standard output, unbuffered. The progress line stays below it, if both are on one terminal.
  private func writeResult(_ line: String) {
    if liveLine != nil { write(Self.restart) }
    try? output?.writeAll(Self.styled(line, inColor: colorsOutput) + "\n")
    if let liveLine { write(liveLine) }
  }

  /// Prints a line for a program on standard output, with its control characters.
  func pass(_ line: String) { try? output?.writeMasked(line + "\n") }

  /// Prints a permanent line on standard error, above the progress line.
  private func writeMessage(_ line: String) {
    let line = Self.styled(line, inColor: colorsErrors)
    if let liveLine { write("\(Self.restart)\(line)\n\(liveLine)") } else { write("\(line)\n") }
  }

  /// The largest length of the progress line, in characters; nil without a terminal.
  var width: Int? {
    // A terminal of unknown size reports 0.
    System.terminalWidth(of: 2).map { $0 > 0 ? $0 - 1 : 79 }
  }

  /// Rewrites the progress line. It is truncated, because a wrapped line cannot be rewritten.
  private func rewriteLiveLine(_ line: String) {
    guard isTerminal, let width else { return }
    // With the cursor at the start of the line, a crash report overwrites the progress instead of following it.
    let shown = String(Self.printable(line).masked.prefix(width)) + "\r"
    liveLine = shown
    write(Self.restart + shown)
  }

  /// Shows a run's progress. Without `--verbose`, one line a minute is permanent, so that a CI log explains a hang. A
  /// preparation gets its first line after ten seconds.
  private func writeProgress(_ line: String, isVerbose: Bool, isPreparing: Bool) {
    let interval = Duration.seconds(isPreparing && !isTerminal ? preparationInterval : 60)
    guard isVerbose || System.monotonicNow >= lastProgress + interval else { return rewriteLiveLine(line) }
    (lastProgress, preparationInterval) = (System.monotonicNow, 60)
    writeMessage(line)
  }

  /// Removes the progress line.
  private func removeLiveLine() {
    guard liveLine != nil else { return }
    liveLine = nil
    write(Self.restart)
  }

  /// The text with control characters escaped, such as `\x1b`, except line feeds and tabs, and so those that change
  /// the direction of writing, such as `\u{202e}`. Color codes are removed.
  static func printable(_ text: String) -> String {
    func isControl(_ scalar: Unicode.Scalar) -> Bool {
      scalar.properties.generalCategory == .control && scalar != "\n" && scalar != "\t"
        || scalar.changesDirection
    }
    guard text.unicodeScalars.contains(where: isControl) else { return text }
    var printable = String.UnicodeScalarView()
    for scalar in text.withoutColors.unicodeScalars {
      guard isControl(scalar) else {
        printable.append(scalar)
        continue
      }
      let number = String(scalar.value, radix: 16)
      let escaped = scalar.value > 0xFF ? "\\u{\(number)}" : "\\x\(scalar.value < 16 ? "0" : "")\(number)"
      printable += escaped.unicodeScalars
    }
    return String(printable)
  }

  private static func styled(_ text: String, inColor: Bool) -> String {
    inColor ? LineStyle.colored(printable(text).masked) : printable(text).masked
  }

  /// Moves to the start of the line and erases it.
  private static let restart = "\r\u{1B}[K"

  private func write(_ text: String) { try? errors?.writeAll(text) }
}
