package import EddyTiming
import EddyWire

/// Whether a simulated host must boot before its node starts again. Its monotonic clocks count from the boot.
package struct PowerSupply {
  private var random: SeededGenerator
  private var isCut: Bool = false

  package init(seed: UInt64) { random = SeededGenerator(seed: seed, stream: .powerSupply) }

  package mutating func cut() { isCut = true }

  /// Returns the uptime at which the node starts; nil if the host has not lost power. No two real boots take equally long.
  package mutating func restore() -> Duration? {
    guard isCut else { return nil }
    isCut = false
    return .microseconds(100_000 + random.below(400_000))
  }
}

extension SkewedClock {
  /// Sets the clock, which keeps its speed.
  package mutating func set(to reading: Duration, at now: Instant) {
    offset += Instant.zero + reading - local(now)
  }
}
