/// The runs that decide one seed of a challenge, for `eddy challenge` and `eddy grade`.
enum SeedStage {
  /// With latencies that the seed draws, to find races.
  case drawnTiming
  /// Under the conditions of the challenge's page.
  case plain
  /// With the challenge's further faults.
  case faults

  /// The stage after a run of this one; nil if that run decides the seed.
  ///
  /// - Parameter mayOnlyBeSlow: See ``RunFigures/mayOnlyBeSlow``.
  func next(hasPassed: Bool, mayOnlyBeSlow: Bool, hasFaults: Bool) -> SeedStage? {
    if hasPassed { return hasFaults && self != .faults ? .faults : nil }
    return self == .drawnTiming && mayOnlyBeSlow ? .plain : nil
  }
}
