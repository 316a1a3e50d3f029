import EddyText

/// The output of a test runner that exits with 0 although it found no test, skipped all, or took the results from a cache.
package struct EmptyTestRun {
  /// The line that says so.
  package let line: String

  /// Nil if a test has passed, or if the runner is unknown.
  package init?(output: [String]) {
    var runners: [any TestRunner] = RunnerName.readers
    var found: String?
    for text in output {
      let words: [Substring] = text.withoutColors.split { " \t,;=".contains($0) }
      guard !words.isEmpty else { continue }
      var hasPassed: Bool?
      for index in runners.indices where hasPassed == nil { hasPassed = runners[index].hasPassedTests(words) }
      guard let hasPassed = hasPassed ?? Self.countsPasses(words) else { continue }
      if hasPassed { return nil }
      found = text
    }
    guard let found else { return nil }
    line = found.withoutColors.split(whereSeparator: \.isWhitespace).filter { !$0.hasPrefix("=") }.joined(
      separator: " ")
  }

  package var advice: String {
    line.contains("(cached)")
      ? "Add -count=1 to go test."
      : "Check the directory, the names of the tests and the variables that they need."
  }

  /// For totals such as `2 passed, 1 skipped`.
  static func hasPassedTests(inTotals words: [Substring]) -> Bool? {
    countsPasses(words) ?? (words.contains("skipped") ? false : nil)
  }

  /// Many runners and scripts print a line such as `2 passed`.
  private static func countsPasses(_ words: [Substring]) -> Bool? {
    for (count, label) in zip(words, words.dropFirst())
    where ["passed", "xpassed", "xfailed", "passing"].contains(label) {
      if let count = Int(count), count > 0 || words[0] == "0" { return count > 0 }
    }
    return nil
  }
}
