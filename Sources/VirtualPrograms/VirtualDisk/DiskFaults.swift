import EddyRun
import EddyTiming
import EddyWire

/// Draws how long the syncs of a program's disk take, which fail, and when the disk is full.
///
/// Errors come at drawn times, and not with a probability for each call: programs differ a thousandfold in how often they write.
struct DiskFaults {
  private static let longestGap = Duration.seconds(10)

  let conditions: DiskConditions
  private var random: SeededGenerator
  /// Whether operations have begun. Before, syncs take no time.
  private(set) var hasBegun = false
  private var hasEnded = false
  /// Whether the program has not yet answered its `init`. An error then would end the run.
  var isStarting = true
  private var nextFailure = Instant.zero
  private var fullPeriod = Instant.zero..<Instant.zero

  init(_ conditions: DiskConditions, _ random: SeededGenerator) {
    (self.conditions, self.random) = (conditions, random)
  }

  mutating func begin(at now: Instant) {
    (hasBegun, hasEnded) = (true, false)
    nextFailure = now + draw(upTo: Self.longestGap)
    fullPeriod = now..<now
  }

  mutating func end() { hasEnded = true }

  private var mayErr: Bool { hasBegun && !hasEnded && !isStarting }

  private mutating func draw(upTo longest: Duration) -> Duration {
    .nanoseconds(1 + random.below(longest.nanoseconds))
  }

  /// From half of the latency to one and a half times it.
  mutating func syncTime() -> Duration {
    guard hasBegun, conditions.latency > .zero else { return .zero }
    let isSlow = conditions.faults.contains(.slow) && random.chance(DiskConditions.slowness.probability)
    return (conditions.latency / 2 + draw(upTo: conditions.latency))
      * (isSlow && !hasEnded ? DiskConditions.slowness.factor : 1)
  }

  /// Whether a sync fails that begins now and has data to write.
  mutating func failsSync(at now: Instant) -> Bool {
    guard conditions.syncsFail, mayErr, now >= nextFailure else { return false }
    nextFailure = now + draw(upTo: Self.longestGap)
    return true
  }

  /// The time until which the disk is full; nil if it is not.
  mutating func endOfFullness(at now: Instant) -> Instant? {
    guard conditions.faults.contains(.full), mayErr else { return nil }
    while now >= fullPeriod.upperBound {
      let start = fullPeriod.upperBound + draw(upTo: Self.longestGap)
      fullPeriod = start..<start + draw(upTo: DiskConditions.longestFullness)
    }
    return fullPeriod.contains(now) ? fullPeriod.upperBound : nil
  }
}
