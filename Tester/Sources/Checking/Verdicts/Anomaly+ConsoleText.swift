import EddyHistory

// An anomaly as a block of console lines, and as a count in the verdict.

extension Anomaly {
  /// The label of the first line of a failure.
  package static let failureLabel = "FAILED  "

  /// What failed, then the evidence, with one fact per line.
  ///
  /// - Parameter hasReport: Whether an HTML report shows the examples after the first, so that they can be left out.
  func lines(hasReport: Bool) -> [String] {
    let shown = hasReport ? distinctExamples : examples
    var blocks = zip(shown, [nil] + shown).map { $0.lines(after: $1) }
    if isSighted {
      // The first example says which assertion, command or service failed. The explanation adds how often.
      blocks[blocks.count - 1] += isOneCase ? [] : [explanation]
    } else {
      if !isOneCase { blocks.insert(explanation.factLines, at: 0) }
      blocks[0] = ["\(name): \(blocks[0].first ?? "")"] + blocks[0].dropFirst()
    }
    var lines = Array(blocks.joined(separator: [""]))
    let hidden = examples.count - shown.count
    if hidden > 0 { lines.append("(The HTML report shows \(hidden.counted("more example")).)") }
    return [Self.failureLabel + lines[0]] + lines.dropFirst().map { $0.isEmpty ? "" : "  \($0)" }
  }

  /// One example of each of its failures.
  var failureEvidence: [FailureEvidence] {
    guard !isSighted else {
      return distinctExamples.map {
        FailureEvidence(of: $0.signatures.isEmpty ? signatures : $0.signatures, lines: $0.lines(after: nil))
      }
    }
    let lines: [String] = (isOneCase ? [] : explanation.factLines.prefix(1)) + examples[0].lines(after: nil)
    let named: [String] = ["\(name): \(lines.first ?? "")"] + lines.dropFirst()
    // The quote of a Raft rule is its proof, so it is not cut.
    if category == .raft { return [FailureEvidence(of: signatures, text: named.joined(separator: "\n"))] }
    return [FailureEvidence(of: signatures, lines: named)]
  }

  /// The cause and the circumstances of the first example, which is repeated unless it is the one that was `shown`.
  func explanationLines(after shown: Example, isOneOfSeveral: Bool) -> [String] {
    var example: Example = examples[0]
    let circumstances: [String] = example.circumstances.filter { !shown.circumstances.contains($0) }
    guard example.cause != nil || !circumstances.isEmpty else { return [] }
    example.circumstances = []
    let claim: [String] = example.explanation == shown.explanation ? [] : example.lines(after: shown)
    var lines: [String] = claim.map { "  \($0)" }
    if isOneOfSeveral || example.cause == nil || !claim.isEmpty {
      lines.insert("Explanation of \(name):", at: 0)
    }
    if let cause = example.cause { lines.append(cause.line) }
    let facts: [String] = circumstances.flatMap(\.factLines)
    return lines + facts.map { "  \($0)" }
  }

  /// The first example, and those that show another failure of the same test command or service.
  private var distinctExamples: [Example] {
    var seen: Set<FailureSignature> = Set(examples[0].signatures)
    var distinct: [Example] = [examples[0]]
    for example in examples where !seen.isSuperset(of: example.signatures) {
      seen.formUnion(example.signatures)
      distinct.append(example)
    }
    return distinct
  }

  /// All lines without the label, for JUnit and SARIF files.
  var reportText: String {
    String(lines(hasReport: false).joined(separator: "\n").dropFirst(Self.failureLabel.count))
  }

  /// The number of occurrences with what they are, such as "1,990 lost values".
  package var countedName: String {
    if [.raft, .suite, .crash].contains(category) { return name }
    if isSighted {
      var subject = name
      if case .command? = examples[0].sighting { subject = "test \(name)" }
      return "\(subject) failed\(count == 1 ? "" : " \(count.grouped) times")"
    }
    let noun = Self.nouns[name] ?? ("\(name) anomaly", "\(name) anomalies")
    return "\(count.grouped) \(count == 1 ? noun.one : noun.several)"
  }

  /// The name with the count, such as "unseen: 23 records never read" or "3 G0 anomalies".
  package var heading: String {
    guard count != 1, !isSighted else { return name }
    return category != .raft && Self.nouns[name] == nil ? countedName : "\(name): \(countedName)"
  }

  /// What ``count`` counts, for the names that do not say it. Elle's names and custom names are used as they are.
  private static let nouns: [String: (one: String, several: String)] = [
    "changed": ("changed echo", "changed echoes"),
    "refused": ("refused echo", "refused echoes"),
    "lost": ("lost value", "lost values"),
    FailureSignature.unacknowledgedLoss: ("unacknowledged value lost", "unacknowledged values lost"),
    "unexpected": ("unexpected value", "unexpected values"),
    "duplicated": ("duplicated value", "duplicated values"),
    "reordered": ("reordered message", "reordered messages"),
    "malformed-read": ("malformed read", "malformed reads"),
    "malformed-reply": ("malformed reply", "malformed replies"),
    "malformed-value": ("malformed value", "malformed values"),
    "wrong-sum": ("wrong sum", "wrong sums"),
    "impossible-sum": ("impossible sum", "impossible sums"),
    "nonlinearizable": ("nonlinearizable key", "nonlinearizable keys"),
    "nonsequential": ("violation of sequential consistency", "violations of sequential consistency"),
    "duplicate": ("duplicate record", "duplicate records"),
    "lost-write": ("lost write", "lost writes"),
    "lost-update": ("lost update", "lost updates"),
    "lost-append": ("lost append", "lost appends"),
    "unseen": ("record never read", "records never read"),
    "inconsistent-offsets": ("offset with several records", "offsets with several records"),
    "never-ok": ("kind of operation never succeeded", "kinds of operation never succeeded"),
    "unavailable": ("unsuccessful operation", "unsuccessful operations"),
  ]
}

extension Anomaly.Example {
  /// The claim, the numbered steps of its proof, and the circumstances.
  ///
  /// - Parameter previous: The example above this example. If it has the same steps, they are not repeated.
  fileprivate func lines(after previous: Self?) -> [String] {
    let (claim, steps, rest) = parts
    let proof = steps == previous?.steps ? [] : steps.enumerated().map { "  \($0.offset + 1). \($0.element)" }
    return claim.factLines + proof + ([rest] + circumstances).flatMap(\.factLines)
  }
}
