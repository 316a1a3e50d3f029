import EddyHistory
import EddyVerdicts

/// The sites at which threads must be delayed for a failure to occur, as reruns have reduced them.
struct ThreadRace {
  let cause: FailureCause

  /// Nil unless the failure disappears without the delays.
  ///
  /// - Parameter failing: A variant in which the failure occurs.
  init?(_ original: CauseSearch, in failing: RunVariant) {
    var search: CauseSearch = original
    search.upcoming = []
    let all: [Int] = Array(0..<(search.reruns?.delaySiteCount ?? 0))
    let control: RunVariant = failing.delaying(at: [])
    let controls: [RunVariant] = [control] + control.withOtherTimings(CauseSearch.controlCount, from: nil)
    guard !all.isEmpty, controls.allSatisfy({ search.occurs(in: $0, next: controls) == false }),
      // Without some faults, the run may have come to other sites.
      search.occurs(in: failing.delaying(at: all)) == true
    else { return nil }
    let fails: Bisection.Test = { kept, next in
      search.occurs(in: failing.delaying(at: kept), next: next.map(failing.delaying))
    }
    var found = Bisection(all, fails: fails)
    found.minimize(fails: fails)
    let enough: RunVariant = failing.delaying(at: found.deciding + found.undecided)
    guard found.undecided.isEmpty, let names = search.reruns?.rerun(enough, next: [])?.siteNames.uniqued(),
      !names.isEmpty
    else { return nil }
    let places: String = names.map { "`\($0.visible(limit: 240))`" }.enumerated(limit: .max)
    let clause: String =
      "\(names.count == 1 ? "a thread is" : "threads are") delayed at \(places)\(search.citation(of: enough))"
    // Under a random thread order, any delay may only lead to another order.
    let isConfirmed: Bool =
      search.confirm(enough, from: nil, against: nil) == .confirmed
      && search.occurs(in: search.keeping(conditions: [], in: enough)) == true
    cause = FailureCause(
      "The failure occurs when \(clause), and not without delays.", isConfirmed: isConfirmed)
  }
}

extension RunVariant {
  fileprivate func delaying(at sites: [Int]) -> RunVariant {
    var variant: RunVariant = self
    variant.delaySites = Set(sites)
    return variant
  }
}
