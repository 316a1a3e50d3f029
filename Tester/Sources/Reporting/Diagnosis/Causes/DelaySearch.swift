import EddyVerdicts

/// Reduces the delays of a failing run to a few sites, the deciding visit of each, and the shortest length.
struct DelaySearch {
  /// In microseconds. The first lets other threads run until they block, and no delay is longer than the last.
  static let lengths: [Int] = [1, 1_000, 4_000, 16_000, 64_000, 128_000]
  /// The lengths at which a site is tried alone.
  private static let loneLengths: [Int] = [4_000, 32_000]
  /// The deciding delay of a site is sought among so many of its first delays.
  private static let counts: [Int] = [1, 2, 4, 16, 64]

  let search: CauseSearch

  /// A failing variant with as few of the sites as reruns could establish. `failing` must fail with all of them.
  func fewestSites(among all: [Int], in failing: RunVariant) -> RunVariant? {
    let fails: Bisection.Test = { kept, next in
      search.occurs(in: failing.delaying(at: kept), next: next.map(failing.delaying))
    }
    var found = Bisection(all, fails: fails)
    found.minimize(fails: fails)
    let enough: RunVariant? = found.undecided.isEmpty ? failing.delaying(at: found.deciding) : nil
    if enough != nil, found.deciding.count == 1 { return enough }
    // Several short delays may only add up, or steer the threads to the one place that matters.
    let trials: [RunVariant] = Self.loneLengths.flatMap { length in
      found.deciding.map { (site: Int) -> RunVariant in
        var alone: RunVariant = failing.delaying(at: [site])
        alone.delayLength = length
        return alone
      }
    }
    return trials.first { search.occurs(in: $0, next: trials) == true } ?? enough
  }

  /// A clause on the last delay at a site that the failure needs. Later ones may even follow the failure.
  func describeDelay(at site: Int, in enough: RunVariant) -> String? {
    var variant: RunVariant = enough
    let count: Int? = Self.least(of: Self.counts, unit: 1) { count in
      variant.delayProbe = DelayProbe(site: site, count: count, describesLast: false)
      return search.occurs(in: variant)
    }
    variant.delayProbe = DelayProbe(site: site, count: count ?? 1, describesLast: true)
    return search.reruns?.rerun(variant, next: [])?.delayDescription
  }

  /// The variant with the shortest delays that still fails, and their length in microseconds.
  func shortest(_ enough: RunVariant) -> (variant: RunVariant, length: Int)? {
    func variant(_ length: Int) -> RunVariant {
      var changed: RunVariant = enough
      if enough.delayLength == nil { changed.longestDelay = length } else { changed.delayLength = length }
      return changed
    }
    let steps: [Int] =
      enough.delayLength.map { known in Self.lengths.filter { $0 < known } + [known] } ?? Self.lengths
    return Self.least(of: steps, unit: 1_000) { search.occurs(in: variant($0)) }.map { (variant($0), $0) }
  }

  /// The least of some steps that fails, refined by bisection to a multiple of `unit`. Nil if none is known to fail.
  private static func least(of steps: [Int], unit: Int, fails: (Int) -> Bool?) -> Int? {
    var (passing, failing): (Int, Int?) = (0, nil)
    for step in steps where failing == nil {
      guard let answer = fails(step) else { return nil }
      if answer { failing = step } else { passing = step }
    }
    while let high = failing, case let middle = (passing + high) / 2 / unit * unit, middle > passing {
      guard let answer = fails(middle) else { return nil }
      if answer { failing = middle } else { passing = middle }
    }
    return failing
  }
}

extension RunVariant {
  func delaying(at sites: [Int]) -> RunVariant {
    var variant: RunVariant = self
    variant.delaySites = Set(sites)
    return variant
  }
}
