import EddyNode
import EddyTiming

/// When a busy machine does not run a node: about once a second, mostly for a few milliseconds.
struct StallTimes {
  /// The longest time between two stalls of a node.
  private static let longestInterval = Duration.seconds(2)
  /// The number of halvings of the longest stall, of which each is as likely as the others.
  private static let halvings = 8

  /// The longest stall.
  let longest: Duration
  var random: SeededGenerator

  mutating func nextInterval() -> Duration { draw(upTo: Self.longestInterval) }

  mutating func nextLength() -> Duration { draw(upTo: longest / (1 << random.below(Self.halvings))) }

  private mutating func draw(upTo limit: Duration) -> Duration {
    .nanoseconds(1 + random.below(max(1, limit.nanoseconds)))
  }
}

extension NodeHost {
  /// Makes all nodes stall from time to time from now on, independently of each other.
  package func setStalls(upTo longest: Duration, seed: UInt64) {
    var stalls = StallTimes(longest: longest, random: SeededGenerator(seed: seed))
    for node in slots.indices { events.insert(.stall(node: node), at: .zero + stalls.nextInterval()) }
    self.stalls = stalls
  }

  /// Begins or ends a stall. Like a real one it delays timers and input, and after it the input is read first.
  func changeStall(of node: Int, at now: Instant) {
    slots[node].isStalled.toggle()
    let next = slots[node].isStalled ? stalls?.nextLength() : stalls?.nextInterval()
    if let next { events.insert(.stall(node: node), at: now + next) }
    catchUp(node, at: now)
  }
}
