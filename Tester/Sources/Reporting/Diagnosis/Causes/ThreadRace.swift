import EddyHistory
import EddyVerdicts

/// The delays of threads that a failure needs, as reruns have reduced them.
struct ThreadRace {
  private static let namedLimit: Int = 4

  let cause: FailureCause

  /// Nil unless the failure disappears without the delays.
  ///
  /// - Parameter failing: A variant in which the failure occurs.
  init?(_ original: CauseSearch, in failing: RunVariant) {
    var search: CauseSearch = original
    search.upcoming = []
    let all: [Int] = Array(0..<(search.reruns?.delaySiteCount ?? 0))
    let control: RunVariant = failing.delaying(at: [])
    guard !all.isEmpty, search.occurs(in: control, next: [failing.delaying(at: all)]) == false,
      // Without some faults, the run may have come to other sites.
      search.occurs(in: failing.delaying(at: all)) == true
    else { return nil }
    let delays = DelaySearch(search: search)
    guard let enough = delays.fewestSites(among: all, in: failing) else { return nil }
    let sites: [Int] = enough.delaySites?.sorted() ?? []
    // Under a random thread order, any delay may only lead to another order.
    let needsNoOrder: Bool = search.occurs(in: search.keeping(conditions: [], in: enough)) == true
    guard needsNoOrder || sites.count <= Self.namedLimit else {
      cause = FailureCause(
        "The failure needs a certain thread order, to which delays at \(sites.count) sites lead\(search.citation(of: enough)). "
          + "Another failing seed may name a line.", isConfirmed: false)
      return
    }
    var clauses: [String] = sites.prefix(Self.namedLimit).compactMap {
      delays.describeDelay(at: $0, in: enough)
    }
    guard !clauses.isEmpty else { return nil }
    if sites.count > clauses.count {
      clauses.append("threads are delayed at \((sites.count - clauses.count).counted("more site"))")
    }
    let shortest: (variant: RunVariant, length: Int)? = delays.shortest(enough)
    let confirmation: CauseSearch.Confirmation = search.confirm(enough, from: nil, against: control)
    let isConfirmed: Bool = confirmation == .confirmed && needsNoOrder
    let clause: String =
      clauses.uniqued().enumerated(limit: .max) + search.citation(of: shortest?.variant ?? enough)
    let sentences: [String?] = [
      "The failure occurs when \(clause)\(confirmation == .occursWithout ? "" : ", and not without delays").",
      shortest.map { Self.sentence(onShortest: $0.length) },
      confirmation == .occursWithout ? "With another timing, it also occurs without delays." : nil,
    ]
    cause = FailureCause(sentences.compactMap(\.self).joined(separator: " "), isConfirmed: isConfirmed)
  }

  private static func sentence(onShortest microseconds: Int) -> String {
    microseconds == DelaySearch.lengths[0]
      ? "A delay of 1 µs is enough." : "The shortest delay that fails is about \(microseconds / 1_000) ms."
  }
}
