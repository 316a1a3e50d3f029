import EddyHistory

/// What shows that a run has failed, in a few lines.
package struct FailureEvidence: Hashable, Sendable {
  /// The failures that it shows.
  package let signatures: [FailureSignature]
  package let text: String

  /// The most lines of one quote of a program's output.
  private static let quoteLimit: Int = 5

  package init(of signatures: [FailureSignature], text: String) {
    (self.signatures, self.text) = (signatures, text)
  }

  package init(of signatures: [FailureSignature], lines: [String]) {
    var (rest, kept): (ArraySlice<String>, [String]) = (lines[...], [])
    while let line = rest.first {
      let quote: [String] = rest.prefix { $0.hasPrefix(.quotePrefix) }.map { String($0.dropFirst(2)) }
      kept +=
        quote.isEmpty
        ? [line] : CrashLogLines.core(of: quote, limit: Self.quoteLimit).map { .quotePrefix + $0 }
      rest = rest.dropFirst(max(quote.count, 1))
    }
    self.init(of: signatures, text: kept.joined(separator: "\n"))
  }

  package var consoleText: String { Anomaly.failureLabel + text.replacing("\n", with: "\n  ") }
}

/// A failure, and the lines on its cause.
package typealias FailureExplanation = (failure: FailureSignature, text: String)

// The text of a sweep, which shows one example of each failure.
extension Results {
  /// The most lines on the circumstances of a failure.
  private static let circumstanceLimit: Int = 5

  package var failureEvidence: [FailureEvidence] { anomalies.flatMap(\.failureEvidence) }

  /// The cause of each anomaly that has one. Its circumstances follow unless a likely cause sums them up.
  package var briefCauses: [FailureExplanation] {
    // The anomalies of a Maelstrom workload have only the likely cause of the whole run.
    let guess: String? = likelyCauses.first.map { "\(causeLabel): \($0.explanation)" }
    return anomalies.enumerated().compactMap { (index: Int, anomaly: Anomaly) in
      let example: Anomaly.Example = anomaly.examples[0]
      var lines: [String] = [example.cause?.line, index == 0 ? guess : nil].compactMap(\.self)
      // The cause of a crash test says all that its circumstances do.
      if guess == nil, anomaly.category != .crash || lines.isEmpty {
        var facts: [String] = Array(example.circumstances.flatMap(\.factLines).prefix(Self.circumstanceLimit))
        if facts.last?.hasSuffix(":") == true { facts.removeLast() }
        lines += lines.isEmpty && !facts.isEmpty ? ["Explanation of \(anomaly.name):"] + facts : facts
      }
      guard !lines.isEmpty else { return nil }
      return (example.cause?.failure ?? anomaly.signatures[0], lines.joined(separator: "\n"))
    }
  }
}

extension String {
  /// One of ``Results/briefCauses`` as console lines, in which only those with a label are not indented.
  package var causeLines: [String] {
    split(separator: "\n").enumerated().flatMap { (index: Int, line: Substring) -> [String] in
      if line.hasPrefix("Likely cause: ") { return String(line).block(after: "") }
      return [index == 0 ? String(line) : "  \(line)"]
    }
  }
}
