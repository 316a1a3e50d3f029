import EddyText
import EddyTiming

/// What a reader did not use of its input.
package struct InputReport: Sendable {
  /// Sentences without a full stop, on input that cannot change the verdict.
  package var warnings: [String] = []
  /// The same, on input that could hide an anomaly. The verdict cannot be valid then.
  package var gaps: [String] = []

  package init() {}

  /// The report as the evidence of a run, which is stored with it.
  package var evidence: Evidence {
    var evidence = Evidence()
    evidence.warnings = warnings.map { Diagnostic.warning(.ignoredInput, $0 + ".", about: $0) }
    for (number, gap) in gaps.enumerated() {
      evidence.add(Evidence.Item(.input, "input \(number + 1)", count: 0, need: .everyRun, gap: gap + "."))
    }
    return evidence
  }

  /// Marks a history whose clients' times contradict its order, so that it is checked in both orders.
  ///
  /// - Parameter order: What has ordered the entries, to follow "in the order of".
  mutating func noteContradictingTimes(in history: inout History, orderedBy order: String) {
    var (previous, latest) = (Instant.zero, Instant.zero)
    var (count, first): (Int, Int?) = (0, nil)
    for index in history.indices {
      let entry: EntryOutline = history.outline(of: index)
      latest = max(latest, entry.time)
      guard entry.isClient else { continue }
      if entry.time < previous { (count, first) = (count + 1, first ?? index) }
      previous = entry.time
    }
    guard let place = first.flatMap(history.place) else { return }
    let fact: String = "timestamps are out of order in \(count.counted("place")) (first at \(place))"
    warnings.append("\(fact). Eddy checks the operations in the order of \(order)")
    history.append(LineAmbiguity.contradictingTimes.entry("\(order), but \(fact)", at: latest))
  }

  /// Warns of completions without an invocation.
  mutating func noteOrphans(in history: History) {
    let orphans: [Int] = history.indices.filter { index in
      let entry: EntryOutline = history.outline(of: index)
      return entry.isClient && entry.kind != .invoke && entry.partner == nil
    }
    guard let place = orphans.first.flatMap(history.place) else { return }
    warnings.append(
      "found \(orphans.count.counted("completion")) with no preceding invocation (first at \(place))")
  }

  /// The gap of a file whose last line is cut off.
  static func truncation(of file: String, at line: Int) -> String {
    "\(file) is truncated at line \(line), so the end of the history was not checked. If nothing else is missing, "
      + "remove that line"
  }
}
