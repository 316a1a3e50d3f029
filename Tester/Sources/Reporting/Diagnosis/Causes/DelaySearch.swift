import EddyVerdicts

/// Reduces the delays of a failing run to a few sites, the deciding visit of each, and the shortest length.
///
/// Each rerun starts the test again, so it asks as few questions as it can, and starts none that it may not need.
struct DelaySearch {
  /// In microseconds. It lets other threads run until they block.
  static let shortestLength: Int = 1
  /// The limit on the delays at a site that is not long.
  private static let shortLimit: Int = 4_000
  /// The same at any site, unless `--max-delay` raises it.
  private static let usualLimit: Int = 128_000
  /// The deciding delay of a site is sought among so many of its first delays.
  private static let counts: [Int] = [1, 2, 4, 16, 64]

  /// After so many sites, a few earlier ones stay undecided. They mostly steer the threads to these.
  static let namedLimit: Int = 3
  private static let undecidedLimit: Int = 16

  let search: CauseSearch
  let delays: DelaySummary

  /// A failing variant with as few sites as reruns could establish. `original` must fail with all sites, and pass without.
  func fewestSites(in original: RunVariant) -> RunVariant? {
    var (candidates, deciding): ([Int], [Int]) = (Array(delays.areLong.indices), [])
    // Delays of different lengths steer the threads, so a race needs fewer sites if they are all equally short.
    var race: RunVariant = original.delaying(at: candidates)
    race.longestDelay = Self.shortestLength
    let failing: RunVariant = search.occurs(in: race) == true ? race : original
    while true {
      let found = Bisection(candidates) { kept, _ in search.occurs(in: failing.delaying(at: kept + deciding))
      }
      guard let site = found.deciding.first else { return nil }
      (candidates, deciding) = (found.undecided, deciding + [site])
      let chosen: RunVariant = failing.delaying(at: deciding)
      guard let isEnough = search.occurs(in: chosen) else { return nil }
      if isEnough, deciding.count == 1 { return chosen }
      // Several delays may only add up, or steer the threads to the one place that matters.
      let alone: RunVariant = original.delaying(at: [site]).withDelays(of: delays.limit)
      if deciding.count < Self.namedLimit, search.occurs(in: alone) == true { return alone }
      if isEnough { return chosen }
      if deciding.count >= Self.namedLimit, candidates.count <= Self.undecidedLimit {
        return failing.delaying(at: candidates + deciding)
      }
    }
  }

  /// The variant with the shortest delays that still fails, and their length in microseconds, to within an eighth.
  func shortest(_ enough: RunVariant) -> (variant: RunVariant, length: Int)? {
    let hasLong: Bool = enough.delaySites?.contains { delays.areLong[$0] } == true
    let limit: Int = enough.delayLength ?? min(delays.limit, hasLong ? .max : Self.shortLimit)
    // The failure may need some delays to be longer than others. But a cut in a raised limit would draw other lengths.
    let cuts: Bool = enough.delayLength == nil && limit <= Self.usualLimit
    func variant(_ length: Int) -> RunVariant {
      var cut: RunVariant = enough
      cut.longestDelay = length
      return cuts ? cut : enough.withDelays(of: length)
    }
    guard let isRace = search.occurs(in: variant(Self.shortestLength)) else { return nil }
    if isRace { return (variant(Self.shortestLength), Self.shortestLength) }
    var (passing, failing): (Int, Int) = (0, (limit + 999) / 1_000)
    var best: RunVariant = enough
    while failing - passing > max(1, failing / 8) {
      let mean: Double = Double(max(1, passing) * failing).squareRoot()
      let middle: Int = min(failing - 1, max(passing + 1, Int(mean.rounded())))
      guard let fails = search.occurs(in: variant(middle * 1_000)) else { return nil }
      if fails { (failing, best) = (middle, variant(middle * 1_000)) } else { passing = middle }
    }
    return cuts || best.delayLength != nil ? (best, failing * 1_000) : nil
  }

  /// A clause on the last delay at a site that the failure needs. Later ones may even follow the failure.
  func describeDelay(at site: Int, in enough: RunVariant) -> String? {
    func probe(_ count: Int) -> (fails: Bool?, clause: String?) {
      var variant: RunVariant = enough
      variant.delayProbe = DelayProbe(site: site, count: count)
      return (search.occurs(in: variant), search.reruns?.rerun(variant, next: [])?.delayDescription)
    }
    guard !delays.areLong[site], enough.delaySites?.count ?? 0 < Self.namedLimit else {
      return probe(1).clause
    }
    guard let step = Self.counts.firstIndex(where: { probe($0).fails != false }), step > 0 else {
      return probe(1).clause
    }
    var (passing, failing): (Int, Int) = (Self.counts[step - 1], Self.counts[step])
    while failing - passing > 1, probe(failing).clause != probe(passing).clause {
      let middle: Int = (passing + failing) / 2
      if probe(middle).fails == false { passing = middle } else { failing = middle }
    }
    return probe(failing).clause ?? probe(1).clause
  }
}

extension RunVariant {
  func delaying(at sites: [Int]) -> RunVariant {
    var variant: RunVariant = self
    variant.delaySites = Set(sites)
    return variant
  }

  fileprivate func withDelays(of length: Int) -> RunVariant {
    var variant: RunVariant = self
    variant.delayLength = length
    return variant
  }
}
