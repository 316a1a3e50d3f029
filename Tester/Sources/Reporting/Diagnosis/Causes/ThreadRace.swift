import EddyHistory
import EddyVerdicts

/// The delays of threads that a failure needs, as reruns have reduced them.
struct ThreadRace {
  let cause: FailureCause

  /// Nil unless the failure disappears without the delays.
  ///
  /// - Parameter failing: A variant in which the failure occurs.
  init?(_ original: CauseSearch, in failing: RunVariant) {
    var search: CauseSearch = original
    search.upcoming = []
    guard let summary = search.reruns?.delays, !summary.areLong.isEmpty else { return nil }
    let control: RunVariant = failing.delaying(at: [])
    guard search.occurs(in: control) == false,
      // Without some faults, the run may have come to other sites.
      search.faults.isEmpty || search.occurs(in: failing.delaying(at: Array(summary.areLong.indices))) == true
    else { return nil }
    let delays = DelaySearch(search: search, delays: summary)
    guard let enough = delays.fewestSites(in: failing) else { return nil }
    let sites: [Int] = enough.delaySites?.sorted() ?? []
    // Under a random thread order, any delay may only lead to another order.
    let unordered: RunVariant = search.keeping(conditions: [], in: enough)
    guard sites.count <= DelaySearch.namedLimit || search.occurs(in: unordered) == true else {
      cause = FailureCause(
        "The failure needs a certain thread order, to which delays at \(sites.count) sites lead\(search.citation(of: enough)). "
          + "Another failing seed may name a line.", isConfirmed: false)
      return
    }
    var clauses: [String] = sites.suffix(DelaySearch.namedLimit).compactMap {
      delays.describeDelay(at: $0, in: enough)
    }
    guard !clauses.isEmpty else { return nil }
    if sites.count > clauses.count {
      clauses.append("threads are delayed at \((sites.count - clauses.count).counted("more site"))")
    }
    let shortest: (variant: RunVariant, length: Int)? = delays.shortest(enough)
    let confirmation: CauseSearch.Confirmation = search.confirm(
      unordered, from: nil, against: control, isBrief: summary.isOfOneCommand)
    let clause: String =
      clauses.uniqued().enumerated(limit: .max) + search.citation(of: shortest?.variant ?? enough)
    let sentences: [String?] = [
      "The failure occurs when \(clause)\(confirmation == .occursWithout ? "" : ", and not without delays").",
      shortest.map { Self.sentence(onShortest: $0.length) },
      confirmation == .occursWithout ? "With another timing, it also occurs without delays." : nil,
    ]
    cause = FailureCause(
      sentences.compactMap(\.self).joined(separator: " "), isConfirmed: confirmation == .confirmed)
  }

  private static func sentence(onShortest microseconds: Int) -> String {
    microseconds == DelaySearch.shortestLength
      ? "A delay of 1 µs is enough." : "The shortest delay that fails is about \(microseconds / 1_000) ms."
  }
}
