package import EddyHistory
package import EddySweeps

/// The options of a test of many seeds.
package struct SweepOptions {
  package var seeds: SeedList?
  package var endsAtFailure: Bool = false
  /// The real time after which no seed starts.
  package var budget: Duration?
  package var part: SweepPart?
  /// The file that records the results, and from which the sweep resumes.
  package var findings: String?
  /// Whether an assertion or a test command that passes in no seed is a failure.
  package var requiresSeen: Bool = false
  /// Whether the seeds are those of all crash states, which the preparation finds.
  package var checksAllStates: Bool = false

  /// The first given flag that only a sweep can follow.
  package var firstFlag: String? {
    let flags: [(name: String, isGiven: Bool)] = [
      ("--part", part != nil), ("--findings", findings != nil), ("--budget", budget != nil),
      ("--require-seen", requiresSeen),
    ]
    return flags.first(where: \.isGiven)?.name
  }
}

/// The value of `--seeds`.
package struct SeedList: Sendable {
  let seeds: SeedRanges
  /// The seeds that are listed one by one beside a range, as regression seeds are.
  let singles: SeedRanges
  /// A warning if the text may also be a count, or a range with a thousands separator, as `1..2,500` may.
  let warning: Diagnostic?

  package init(_ seeds: SeedRanges, singles: SeedRanges = SeedRanges(), warning: Diagnostic? = nil) {
    precondition(!seeds.ranges.isEmpty, "a sweep needs a seed")
    self.seeds = seeds
    self.singles = singles
    self.warning = warning
  }
}
