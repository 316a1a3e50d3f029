import EddyNode
import EddyTiming

/// This node's identity, and how far its entries have spread.
///
/// Incarnations are ordered by the time of their start. If the clock has gone back while the node was down,
/// its peers know a later incarnation and name it. The node then takes a still later one, as members of SWIM
/// refute a suspicion (Das et al., "SWIM", 2002).
struct LocalNode {
  let index: Int
  /// Its origins in the log: those that it gave up, and then that of the current incarnation.
  private(set) var origins: [Int] = []
  private(set) var incarnation = 0
  /// The number of its entries that another node has proved to have.
  private(set) var replicatedCount = 0
  /// The number of this incarnation's entries up to the last one that went straight to all peers.
  var pushedCount = 0

  var origin: Int { origins[origins.count - 1] }

  /// Begins an incarnation later than any known one, unless its own is the latest. Returns whether it did.
  @discardableResult
  mutating func takeIncarnation(in log: inout GossipLog, on node: Node) -> Bool {
    let latest = log.latestIncarnation(of: index)
    guard origins.isEmpty || incarnation != latest else { return false }
    // The high bits are the time in milliseconds. The others are random, because a node may start twice within one.
    let bits = 8
    let drawn = Int(node.now.nanoseconds / 1_000_000) << bits | node.random.below(1 << bits)
    // After a reboot the disk may name an earlier incarnation than the last one that ran. A fixed step could repeat that one.
    // The step includes the time, because a node with a fixed seed draws the same numbers at each start.
    let later = latest.map {
      $0 < drawn || !origins.isEmpty
        ? $0 + 1 : $0 + 1 + (node.random.below(1 << 32) ^ (node.now.nanoseconds / 1000) & 0xFFFF_FFFF)
    }
    incarnation = min(max(drawn, later ?? 0, 0), Origin.incarnations.upperBound - 1)
    origins.append(log.index(of: Origin(node: index, incarnation: incarnation)))
    pushedCount = 0
    return true
  }

  /// Notes how many of this node's entries a peer has. Returns whether that is more than any peer had before.
  mutating func noteReplication(in log: GossipLog, acknowledged: VersionVector) -> Bool {
    var count = 0
    for origin in origins {
      count += min(acknowledged[origin], log.versions[origin])
      if acknowledged[origin] < log.versions[origin] { break }
    }
    guard count > replicatedCount else { return false }
    replicatedCount = count
    return true
  }
}
