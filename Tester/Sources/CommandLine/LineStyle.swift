import EddyEventLoop
import EddyProcess

/// Colors for the labels with which Eddy's lines begin.
enum LineStyle: String {
  /// The raw values are the parameters of the terminal's SGR sequence.
  case failure = "1;31"
  case success = "1;32"
  case warning = "1;33"
  case note = "1;36"
  case heading = "1"

  /// Whether output to a file descriptor gets colors: on a terminal, unless `NO_COLOR` is set (no-color.org).
  static func isEnabled(for descriptor: Int32) -> Bool {
    System.terminalWidth(of: descriptor) != nil && System.environment["NO_COLOR", default: ""].isEmpty
      && System.environment["TERM"] != "dumb"
  }

  /// A label that ends with a space is followed by a table cell or a number, and is colored without the space.
  private static let labels: [(label: String, style: LineStyle)] = [
    ("FAILED ", .failure), ("Invalid:", .failure), ("error:", .failure), ("failed ", .failure),
    ("seed ", .failure), ("Valid:", .success), ("passed ", .success), ("Unknown:", .warning),
    ("unknown ", .warning), ("not reproducible", .warning), ("never seen ", .warning), ("warning:", .warning),
    ("warning ", .warning), ("note:", .note), ("note ", .note), ("Likely cause:", .heading),
    ("Cause:", .heading), ("Explanation ", .heading),
    ("replay:", .heading), ("Page:", .heading),
    ("shrunk:", .heading), ("differs:", .warning),
  ]

  /// The lines of a text, each with its label in color.
  static func colored(_ text: String) -> String {
    text.split(separator: "\n", omittingEmptySubsequences: false).map { line in
      guard let (label, style) = labels.first(where: { line.hasPrefix($0.label) }) else {
        return String(line)
      }
      let length = label.hasSuffix(" ") ? label.count - 1 : label.count
      return style.apply(to: line.prefix(length)) + line.dropFirst(length)
    }.joined(separator: "\n")
  }

  func apply(to text: some StringProtocol) -> String { "\u{1B}[\(rawValue)m\(text)\u{1B}[0m" }
}
