package import EddyHistory
import EddyWire

// The results as lines for the console.

extension Results {
  /// What failed with its evidence, the likely causes, the run's statistics, and the verdict in the last line.
  ///
  /// The last line begins with `Valid`, `Invalid` or `Unknown`.
  public var consoleText: String { consoleText(notes: []) }

  /// ``consoleText`` with notes before the verdict.
  package func consoleText(notes: [String]) -> String {
    (lines(notes: notes, hasReport: false, hasSuspicions: true) + [verdictLine, ""]).joined(separator: "\n")
  }

  /// The last line of a command. Suspicions have been shown before it.
  package var verdictLine: String {
    assertions?.suspicions.isEmpty ?? true
      ? conclusion.onOneLine : String(conclusion.prefix { !$0.isNewline })
  }

  /// - Parameter hasReport: Whether an HTML report shows all examples, so that the console can leave some out.
  private func lines(notes: [String], hasReport: Bool, hasSuspicions: Bool) -> [String] {
    let causes = likelyCauses.map(\.explanation)
    let isValid = validity == .valid
    let cause: FailureCause? = anomalies.first?.examples[0].cause
    let suspicions: [String] = hasSuspicions ? assertions?.suspicions.map(\.reason) ?? [] : []
    let head: [[String]] = [CheckTally.lines(of: checks), cause.map { [$0.line] } ?? []]
    let paragraphs =
      head + paragraphsOfAnomalies(hasReport: hasReport) + [
        suspicions.flatMap { "UNCLEAR  \($0)".split(separator: "\n").map { String($0) } },
        isValid ? [] : causes.flatMap { $0.block(after: "Likely cause: ") },
        (diagnostics(ofNotes: allNotes(with: notes)) + warnings).flatMap { $0.block },
        [statistics].compactMap(\.self),
      ]
    return Array(paragraphs.filter { !$0.isEmpty }.joined(separator: [""]))
  }

  /// What a command prints before its verdict. Without `--verbose`, a valid run has no routine note, and one line in place
  /// of its table.
  package func report(notes: [Diagnostic], isVerbose: Bool, hasPage: Bool = true, hasSuspicions: Bool = true)
    -> [String]
  {
    guard validity == .valid, !isVerbose else {
      return lines(notes: notes.map(\.text), hasReport: hasPage, hasSuspicions: hasSuspicions)
    }
    assert((notes + warnings).allSatisfy { $0.key.code.harmlessness != .notValid }, "a gap is missing")
    var facts: [String] = (statistics.map { [$0] } ?? []) + CheckTally.sentences(on: checks)
    var kept: [String] = []
    for note in notes {
      switch note.key.code {
      case .suiteFault: facts.append("\(note.text.prefix(1).uppercased())\(note.text.dropFirst())")
      case .versions, .testTotals: facts.append(note.text)
      case .faultAdvice: facts.append("No faults (try --swarm).")
      default: if !note.isRoutine { kept.append(note.text) }
      }
    }
    if let faults = sentenceOnFaults { facts.append(faults) }
    let shown: [Diagnostic] = diagnostics(ofNotes: allNotes(with: kept)) + warnings
    var lines: [String] = shown.map { $0.line.replacing("\n", with: "\n  ") }
    if !facts.isEmpty { lines.append(facts.joined(separator: " ")) }
    return lines
  }

  /// The requested faults that took effect; nil if there are none, or if the fault of `--suite` has its own sentence.
  private var sentenceOnFaults: String? {
    let names: [String] = evidence.items.filter { $0.kind == .fault && $0.count > 0 }.compactMap { item in
      guard item.option == nil || ["nemesis", "fault", "disk-faults"].contains(item.option) else {
        return nil
      }
      let name: Substring = item.name.drop { $0 != " " }.dropFirst()
      let kind: String =
        item.option == "disk-faults" ? "disk fault \(name)" : String(name.trimmingPrefix("fault "))
      return item.count == 1 ? kind : "\(kind) (\(item.count.grouped) times)"
    }
    return names.isEmpty ? nil : "Faults: \(names.enumerated(limit: 4))."
  }

  private func allNotes(with notes: [String]) -> [String] {
    // In a valid run, a bug that the messages show has caused nothing.
    let causes: [String] = validity == .valid ? likelyCauses.map(\.explanation) : []
    return causes + notes + [remarkOnMalformedReplies, silentNodes].compactMap(\.self)
  }

  /// What these results add to the same results that the console has `shown` before they were explained.
  package func explanationLines(after shown: Results, notes: [String]) -> [String] {
    let isOneOfSeveral: Bool = anomalies.count > 1
    var paragraphs: [[String]] = zip(anomalies, shown.anomalies).map {
      $0.explanationLines(after: $1.examples[0], isOneOfSeveral: isOneOfSeveral)
    }
    let told: [String] = shown.likelyCauses.map(\.explanation)
    let causes: [String] = likelyCauses.map(\.explanation).filter { !told.contains($0) }
    paragraphs.append(causes.flatMap { $0.block(after: "Likely cause: ") })
    paragraphs.append(diagnostics(ofNotes: notes).flatMap { $0.block })
    let body: [String] = paragraphs.filter { !$0.isEmpty }.flatMap { $0 + [""] }
    return body.isEmpty ? [] : [""] + body
  }

  /// After a broken Raft rule, the console has one line for each of the other anomalies, which usually follow from the rule.
  private func paragraphsOfAnomalies(hasReport: Bool) -> [[String]] {
    let anomalies = anomalies
    guard hasReport, let first = anomalies.first, first.category == .raft, clients != nil else {
      return anomalies.map { $0.lines(hasReport: hasReport) }
    }
    let others = anomalies.dropFirst().map {
      "  \($0.name): \($0.examples[0].explanation.factLines.first ?? "")"
    }
    return [
      first.lines(hasReport: true),
      others.isEmpty ? [] : ["Clients saw this too (the HTML report has the details):"] + others,
    ]
  }

  private func diagnostics(ofNotes notes: [String]) -> [Diagnostic] {
    let (warnings, reason) = (warnings.map(\.text), reason)
    return notes.filter { !warnings.contains($0) && $0 != reason }.map { Diagnostic.note(.remark, $0) }
  }

  /// The sentence about malformed replies, unless it is among the causes.
  package var remarkOnMalformedReplies: String? {
    likelyCauses.contains { $0.explanation == malformedReplies } ? nil : malformedReplies
  }

  /// The verdict on one line, such as "Invalid: 1,990 lost values, 3 unexpected values."
  package var conclusion: String {
    switch validity {
    case .valid:
      (["Valid: all checks passed.", coverage] + remarks + [evidenceResult?.remark]).compactMap(\.self)
        .joined(separator: " ")
    case .unknown: "Unknown: \(reason ?? "")"
    case .invalid: "Invalid: \(anomalies.map(\.countedName).joined(separator: ", "))."
    }
  }

  /// The main statistics, such as "2013 operations, 2013 ok; 1.07 messages per operation between servers;
  /// stable after 392 ms (median), 512 ms (longest)."
  private var statistics: String? {
    let summary = summary
    if clients == nil || !isJudged, summary.operations == 0 { return nil }
    var facts: [String] = []
    if let count = summary.operations, let ok = summary.okOperations {
      facts.append("\(count) \(count == 1 ? "operation" : "operations"), \(ok) ok")
    }
    if let perOperation = summary.messagesPerOperation, clients != nil {
      facts.append("\(perOperation.short(2)) messages per operation between servers")
    }
    if let median = summary.medianLatency?.short(3), let longest = summary.longestLatency?.short(3) {
      facts.append("stable after \(median) ms (median), \(longest) ms (longest)")
    }
    if let lost = summary.lostValues, validity != .unknown { facts.append("\(lost.counted("value")) lost") }
    return facts.joined(separator: "; ") + "."
  }
}
