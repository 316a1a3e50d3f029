import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyStore
import EddySweeps
import EddyTiming

/// Output for people: results on standard output, progress on standard error. If that is a terminal, its last
/// line is rewritten.
///
/// Write errors are ignored: a run does not end because nobody reads its output. Control characters in lines
/// are escaped, and secrets are masked, because lines may contain text from nodes.
final class Console {
  /// Whether standard error is a terminal, so that its last line can be rewritten.
  let isTerminal: Bool

  private let output: Descriptor?
  private let errors: Descriptor?
  private let colorsOutput = LineStyle.isEnabled(for: 1)
  private let colorsErrors = LineStyle.isEnabled(for: 2)
  /// Unless it is nil, the permanent lines are added to it.
  var transcript: [String]?
  /// The progress line; nil if there is none.
  private var liveLine: String?
  private var lastProgress: Instant = System.monotonicNow
  /// The seconds until the next permanent line on a preparation.
  private var preparationInterval: Int = 10

  /// A console that prints nothing.
  static var silent: Console { Console(output: -1, errors: -1) }

  init(output: Int32 = 1, errors: Int32 = 2) {
    self.output = try? Descriptor(duplicating: output)
    self.errors = try? Descriptor(duplicating: errors)
    isTerminal = System.terminalWidth(of: 2) != nil && System.environment["TERM"] != "dumb"
  }

  /// Prints a line on standard output, unbuffered. The progress line stays below it, if both are on one terminal.
  func report(_ line: String) {
    transcript?.append(line)
    if liveLine != nil { write(Self.restart) }
    try? output?.writeAll(Self.styled(line, inColor: colorsOutput) + "\n")
    if let liveLine { write(liveLine) }
  }

  func report(_ diagnostic: Diagnostic) { report(diagnostic.line) }

  /// Prints a line for a program on standard output, with its control characters.
  func pass(_ line: String) { try? output?.writeMasked(line + "\n") }

  /// Sends a message to the process whose job this is. That process masks what it shows.
  func send(_ message: JobMessage) { try? output?.writeAll(message.json + "\n") }

  /// Prints a permanent line on standard error, above the progress line.
  func print(_ line: String) {
    transcript?.append(line)
    let line = Self.styled(line, inColor: colorsErrors)
    if let liveLine { write("\(Self.restart)\(line)\n\(liveLine)") } else { write("\(line)\n") }
  }

  func print(_ diagnostic: Diagnostic) { print(diagnostic.line) }

  /// The largest length of the progress line, in characters; nil without a terminal.
  var width: Int? {
    // A terminal of unknown size reports 0.
    System.terminalWidth(of: 2).map { $0 > 0 ? $0 - 1 : 79 }
  }

  /// Rewrites the progress line. It is truncated, because a wrapped line cannot be rewritten.
  func show(_ line: String) {
    guard isTerminal, let width else { return }
    // With the cursor at the start of the line, a crash report overwrites the progress instead of following it.
    let shown = String(Self.printable(line).masked.prefix(width)) + "\r"
    liveLine = shown
    write(Self.restart + shown)
  }

  /// Shows a run's progress. Without `--verbose`, one line a minute is permanent, so that a CI log explains a hang. A
  /// preparation gets its first line after ten seconds.
  func progress(_ line: String, isVerbose: Bool, isPreparing: Bool = false) {
    let interval = Duration.seconds(isPreparing && !isTerminal ? preparationInterval : 60)
    guard isVerbose || System.monotonicNow >= lastProgress + interval else { return show(line) }
    (lastProgress, preparationInterval) = (System.monotonicNow, 60)
    self.print(line)
  }

  /// Removes the progress line.
  func clear() {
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

extension Console {
  /// Writes a store's list of runs anew. An error, such as a full disk, is reported and changes no exit code.
  func updateIndex(of store: String) {
    do {
      try StoreIndex.update(store)
    } catch {
      print(.warning(.indexNotUpdated, "cannot update the list of runs: \(error)"))
    }
  }
}
