import EddyHistory
import EddyRun
import EddyTiming
import EddyWire

/// Draws how long the syncs of a program's disk take, and holds the errors that the run has placed at calls.
struct DiskFaults {
  let conditions: DiskConditions
  private var random: SeededGenerator
  /// Whether operations have begun. Before, syncs take no time.
  private(set) var hasBegun = false
  private var hasEnded = false
  /// Whether the program has not yet answered its `init`. An error then would end the run.
  var isStarting = true
  /// The threads whose next calls fail.
  var failingThreads: Set<Int32> = []
  var endOfFullness: Instant = .zero

  init(_ conditions: DiskConditions, _ random: SeededGenerator) {
    (self.conditions, self.random) = (conditions, random)
  }

  mutating func begin() {
    (hasBegun, hasEnded) = (true, false)
    // Stored runs replay with the same sync times only if those begin at the second number.
    _ = random.next()
  }

  mutating func end() { (hasEnded, endOfFullness) = (true, .zero) }

  var mayErr: Bool { hasBegun && !hasEnded && !isStarting }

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
}
