import EddyHistory
import EddyText

/// The output of a test runner that exits with 0 although it found no test, skipped all, or took the results from a cache.
struct EmptyTestRun {
  /// The line that says so.
  let line: String

  /// Nil if a test has passed, or if the runner is unknown.
  init?(output: [String]) {
    var found: String?
    var total: Int = 0
    var progress: Substring = ""
    for text in output {
      let words: [Substring] = text.withoutColors.split { " \t,;=".contains($0) }
      // unittest counts in one line, and gives the result in another.
      if words.count == 5, words[0] == "Ran", words[2].hasPrefix("test"), let count = Int(words[1]) {
        // The totals mislead if a whole class is skipped.
        if count > 0, progress.contains(".") { return nil }
        total = count
        if count == 0 { found = text }
      } else if total > 0, words.first == "OK" {
        guard words == ["OK", "(skipped", "\(total))"] else { return nil }
        (found, total) = (text, 0)
      } else if let first = words.first, first.allSatisfy(".s".contains) {
        progress = first
      } else if let hasPassed = Self.hasPassedTests(words) {
        if hasPassed { return nil }
        found = text
      }
    }
    guard let found else { return nil }
    line = found.withoutColors.split(whereSeparator: \.isWhitespace).filter { !$0.hasPrefix("=") }.joined(
      separator: " ")
  }

  /// Nil if the line does not tell.
  private static func hasPassedTests(_ words: [Substring]) -> Bool? {
    guard let first = words.first, let last = words.last else { return nil }
    // unittest -v.
    if words.suffix(2) == ["...", "ok"] { return true }
    // Go.
    if words.count > 2, first == "ok" || first == "?" {
      return !words.contains("[no") && words[2] != "(cached)"
    }
    if words.suffix(5) == ["warning:", "no", "tests", "to", "run"] { return false }
    // Node.js and RSpec.
    if words.count == 3, words[1] == "pass", first == "#" || first == "ℹ" { return last != "0" }
    if words.count > 3, words[1].hasPrefix("example"), words[3] == "failures" { return first != "0" }
    // pytest, Cargo, Jest, Vitest and Mocha.
    let isOfPytest: Bool =
      Int(first) != nil
      && zip(words, words.dropFirst()).suffix(2).contains { $0 == "in" && $1.hasSuffix("s") }
    for (count, label) in zip(words, words.dropFirst())
    where ["passed", "xpassed", "xfailed", "passing"].contains(label) {
      if let count = Int(count), count > 0 || first == "0" || first == "test" { return count > 0 }
    }
    return (isOfPytest || first == "Tests:" || first == "Tests") && words.contains("skipped") ? false : nil
  }

  var evidence: Evidence.Item {
    let advice: String =
      line.contains("(cached)")
      ? "Add -count=1 to go test."
      : "Check the directory, the names of the tests and the variables that they need."
    return Evidence.Item(
      .command, "the tests of --run", count: 0, need: .everyRun,
      gap: "a test runner ran no test: it printed \"\(line)\". \(advice)")
  }
}
