import EddyNode

/// This process's identity. It rests on no clock and no disk, because a reboot resets the one, and the other can be lost.
///
/// Its origin has a random name, and never changes. Its incarnation only lets peers tell its messages from late ones of an
/// earlier process. A peer that knows a greater incarnation echoes that. The node then takes a still greater one, as members
/// of SWIM refute a suspicion (Das et al., "SWIM", 2002).
struct LocalNode {
  private(set) var index: Int = 0
  /// Its origin's index in the log.
  private(set) var origin: Int = 0
  private(set) var incarnation: Int = 0
  /// The number of its entries up to the last one that went straight to all peers.
  var pushedCount: Int = 0

  init() {}

  init(in log: inout GossipLog, on node: Node) {
    index = node.index
    // This leaves room for millions of restarts below 2⁵³. A network may read numbers as doubles.
    incarnation = node.drawName(bits: 43)
    origin = log.index(of: Origin(node: index, incarnation: incarnation))
  }

  /// Takes a greater incarnation if a peer knows a greater one. Returns whether it did.
  mutating func refute(_ known: Int, on node: Node) -> Bool {
    guard known > incarnation else { return false }
    // Another process may have refuted the same one.
    incarnation = min(known + 1 + node.drawName(bits: 32), Origin.incarnations.upperBound - 1)
    return true
  }
}
