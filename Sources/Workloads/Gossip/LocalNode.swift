import EddyNode
import EddyTiming

/// This node's identity: its index, its incarnations and its stamps.
///
/// Incarnations are ordered by the time of their start. If the clock has gone back while the node was down,
/// its peers know a later incarnation and name it. The node then takes a still later one, as members of SWIM
/// refute a suspicion (Das et al., "SWIM", 2002).
struct LocalNode {
  let index: Int
  /// Its origins in the log. The last one is that of the current incarnation, the others are those that it
  /// gave up.
  private(set) var origins: [Int] = []
  /// The stamp of the message sent last.
  private(set) var lastStamp = Timestamp.zero
  /// The number of its entries that another node has proved to have.
  private(set) var replicatedCount = 0
  /// The number of its entries that have been sent ahead of a round or batch.
  var replicatingCount = 0

  init(index: Int) { self.index = index }

  /// The origin of its incarnation.
  var origin: Int { origins[origins.count - 1] }

  /// Begins an incarnation later than any known one, unless its own is the latest.
  mutating func takeIncarnation(in log: inout GossipLog, at now: Instant, _ random: inout SeededGenerator) {
    let latest = log.latestIncarnation(of: index)
    if let current = origins.last, log.origin(at: current).incarnation == latest { return }
    // The high bits are the time in milliseconds. The others are random, because a node may start twice
    // within one.
    let bits = Gossip.Options.incarnationRandomBits
    let drawn = Int(now.nanoseconds / 1_000_000) << bits | random.below(1 << bits)
    // After a reboot the disk may name an earlier incarnation than the last one that ran. A fixed step could repeat that one.
    // The step includes the time, because a node with a fixed seed draws the same numbers at each start.
    let later = latest.map {
      $0 < drawn || !origins.isEmpty
        ? $0 + 1 : $0 + 1 + (random.below(1 << 32) ^ (now.nanoseconds / 1000) & 0xFFFF_FFFF)
    }
    let incarnation = min(max(drawn, later ?? 0, 0), GossipMessage.incarnations.upperBound - 1)
    let origin = log.index(of: Origin(node: index, incarnation: incarnation))
    if origins.last != origin { origins.append(origin) }
  }

  /// A stamp for the next message, later than the one before.
  mutating func takeStamp(at now: Instant) -> Timestamp {
    lastStamp = max(Timestamp(microseconds: lastStamp.microseconds + 1), Timestamp(now))
    return lastStamp
  }

  /// The number of entries that this node has published.
  func publishedCount(in log: GossipLog) -> Int { origins.reduce(0) { $0 + log.versions[$1] } }

  /// Notes how many of this node's entries a peer has. Returns whether that is more than any peer had before.
  mutating func noteReplication(in log: GossipLog, acknowledged: VersionVector) -> Bool {
    var count = 0
    for origin in origins {
      // An abandoned incarnation that holds only roll calls is not offered, so no peer acknowledges it.
      let replicated = log.offered[origin] == 0 ? log.versions[origin] : acknowledged[origin]
      count += min(replicated, log.versions[origin])
      if replicated < log.versions[origin] { break }
    }
    guard count > replicatedCount else { return false }
    replicatedCount = count
    return true
  }
}
