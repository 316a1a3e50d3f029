package import EddyHistory

/// Why known tests do not excuse the failure of a test runner. The text gives the evidence and says how to proceed.
package enum RunnerDoubt: Sendable, Equatable {
  /// The runner may have failures that no entry covers.
  case unaccounted(String)
  /// The entries cover all failures, but some tests may not have run.
  case stoppedEarly(String)
}

extension CommandRun {
  /// Nil if the known failures account for a whole run of the suite. Also nil if the program has not failed, is no
  /// test runner, or is known by its name alone.
  package func doubt(named name: String, known: [String]) -> RunnerDoubt? {
    guard failure != nil, !FailureSignature(name: name).isKnown(among: known) else { return nil }
    if let text = unreportedTest(named: name, known: known) { return .unaccounted(text) }
    let failed = FailedTests(output)
    let tests: [FailedTest] = failed.tests
    guard !tests.isEmpty else { return nil }
    let report: RunnerReport = RunnerReport(failed, arguments: arguments, childSignal: childSignal)
    if let text = report.mismatch ?? Self.gap(in: known, tests: tests, named: name) {
      return .unaccounted(text)
    }
    // The entry of a failed test does not account for other lines that have its words.
    let signatures: [FailureSignature] = FailureSignature.all(of: tests, named: name)
    let others: [String] = known.filter { (entry: String) -> Bool in
      !signatures.contains { $0.matches(known: entry) }
    }
    let complaints: [FailureSignature] = report.complaints.map { FailureSignature(name: name, message: $0) }
    if let line = complaints.first(where: { !$0.isKnown(among: others) }) {
      return .unaccounted(
        "the failed tests do not explain \"\(line.message)\". Fix that failure, or list it as '\(line.title)'."
      )
    }
    // A signal or a hang has its own signature.
    if let code = ending.exitCode, !ending.isBySignal, !report.exitCodes.contains(code) {
      return .unaccounted(
        "failed tests do not explain the exit code \(code). Fix the other failure, or exit with the runner's code."
      )
    }
    return report.earlyStop.map { .stoppedEarly($0) }
  }

  /// The failed tests of a runner that has run all tests, and has no other failure. Empty for any other program.
  package var accountedFailures: [FailureSignature] {
    let all: [FailureSignature] = signatures(named: name)
    return all.allSatisfy { $0.test != nil } && doubt(named: name, known: all.map(\.title)) == nil ? all : []
  }

  /// Describes a failure that only the name of a test makes known, as in a panic after that test.
  private func unreportedTest(named name: String, known: [String]) -> String? {
    let unreported = UnreportedTests(output: output, arguments: arguments, isBySignal: ending.isBySignal)
    for signature in signatures(named: name) {
      let entries: [String] = known.filter { signature.matches(known: $0) }
      let lines: [String] = entries.compactMap { (entry: String) -> String? in
        guard let line = signature.printedLine(quotedBy: entry), let quote = signature.quote(in: entry) else {
          return nil
        }
        return unreported.mayName(quote, in: line) ? line : nil
      }
      guard let line = lines.first, lines.count == entries.count else { continue }
      return
        "'\(entries[0])' matches only the line \"\(line.visible(limit: 160))\", which reports no failed test. "
        + "Fix what ended the runner, or list its error message."
    }
    return nil
  }

  /// Describes the first test that no entry identifies. An entry that matches namesakes identifies none of them.
  private static func gap(in known: [String], tests: [FailedTest], named name: String) -> String? {
    let signatures: [FailureSignature] = FailureSignature.all(of: tests, named: name)
    var identified: Set<Int> = []
    var advice: [Int: String] = [:]
    for entry in known {
      guard let quote = signatures[0].quote(in: entry) else { continue }
      let words: [String] = quote.comparableWords
      var matches: [Int] = tests.indices.filter { signatures[$0].matches(known: entry) }
      // An ID that appears exactly as in the entry is not random, so other IDs are other tests.
      let exact: [Int] = matches.filter { signatures[$0].message.contains(quote) }
      if words.contains(String.mask), !exact.isEmpty { matches = exact }
      // One word names a module or file only if it names no test.
      let located: [Int] = words.count > 1 ? [] : matches.filter { !tests[$0].ownWords.contains(words) }
      for index in located {
        if located == matches, !tests[index].mayNameTest(quote) { identified.insert(index) }
        let rest: [String] = tests[index].words(around: words).after
        let separator: String = rest.prefix(while: { ".:/-".contains($0) }).joined()
        advice[index] =
          "'\(entry)' may name a test or a module. Write '\(entry)\(separator)' for the module, or '\(signatures[index].title)' for this test."
      }
      matches.removeAll(where: located.contains)
      // If `refund` is the name of a test, then `refund twice` is another one.
      if matches.contains(where: { tests[$0].words(around: words).after.isEmpty }) {
        matches.removeAll { tests[$0].words(around: words).after.first?.first?.isLetter == true }
      }
      let places: Set<[String]> = Set(matches.map { tests[$0].place(of: words) })
      if places.count == 1 { identified.formUnion(matches) }
    }
    guard let index = tests.indices.first(where: { !identified.contains($0) }) else { return nil }
    if let text = advice[index] { return text }
    let signature: FailureSignature = signatures[index]
    return signature.isKnown(among: known)
      ? "one known failure matches different failed tests. List each known test in full, such as '\(signature.title)'."
      : "no known failure matches '\(signature.title)'. Fix the test, or list it."
  }
}

extension FailedTest {
  fileprivate var ownWords: [String] { name.withoutTestLocation.comparableWords }

  /// The rest of its full name. Both parts are empty if the name does not contain the words.
  fileprivate func words(around words: [String]) -> (before: [String], after: [String]) {
    let path: [String] = name.testPath.comparableWords
    let part: [String] = words.last == "failed" ? Array(words.dropLast()) : words
    let own: ArraySlice<String> = path.suffix(ownWords.count)
    guard let range = own.firstRange(of: part) ?? path.firstRange(of: part) else { return ([], []) }
    return (Array(path[..<range.lowerBound]), Array(path[range.upperBound...]))
  }

  /// The package, file and groups that come before some words of its name. Words of a parameter may select many tests.
  fileprivate func place(of words: [String]) -> [String] {
    let before: [String] = self.words(around: words).before
    return before.contains("[") || words.first == "[" ? [] : [target ?? ""] + before
  }
}
