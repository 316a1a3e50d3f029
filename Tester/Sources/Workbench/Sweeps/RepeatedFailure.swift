import EddyVerdicts

/// Notices that the first seeds of a sweep all fail in the same way.
struct RepeatedFailure {
  static let seedCount: Int = 10

  private let firstSeeds: [UInt64]
  private var failures: [UInt64: Set<FailureSignature>] = [:]

  init(among seeds: SeedRanges) {
    firstSeeds = seeds.count > Self.seedCount ? Array(seeds.ranges.joined().prefix(Self.seedCount)) : []
  }

  var isEstablished: Bool { failures.count == Self.seedCount && Set(failures.values).count == 1 }

  mutating func add(_ finding: SweepFinding) {
    guard finding.kind == .failing, firstSeeds.contains(finding.seed) else { return }
    failures[finding.seed] = Set(finding.signatures ?? [])
  }

  /// Whether a later seed adds nothing to them.
  func isRepeated(by finding: SweepFinding) -> Bool {
    isEstablished && finding.kind == .failing && failures[finding.seed] == nil
      && failures[firstSeeds[0]] == Set(finding.signatures ?? [])
  }
}
