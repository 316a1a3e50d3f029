/// The number of entries of each origin that a node has. Logs have no gaps, so this describes completely what
/// a node knows.
///
/// Version vectors as in Parker et al., "Detection of mutual inconsistency in distributed
/// systems", 1983. Origins are indexed locally, by the node's ``GossipLog``. An origin that is missing
/// counts 0.
struct VersionVector: Equatable {
  private var counts: [Int] = []

  subscript(origin: Int) -> Int { origin < counts.count ? counts[origin] : 0 }

  /// Raises an origin's count; a lower one leaves it as it is. O(1) amortized.
  mutating func raise(_ origin: Int, to count: Int) {
    guard count > self[origin] else { return }
    while counts.count <= origin { counts.append(0) }
    counts[origin] = count
  }

  /// Counts an origin as 0, because its local index is given to another.
  mutating func reset(_ origin: Int) { if origin < counts.count { counts[origin] = 0 } }

  /// Takes the larger count of each origin. O(n).
  mutating func merge(_ other: VersionVector) {
    for origin in other.counts.indices { raise(origin, to: other.counts[origin]) }
  }

  /// Whether it counts at least as many of every origin. O(n).
  func covers(_ other: VersionVector) -> Bool {
    other.counts.indices.allSatisfy { self[$0] >= other.counts[$0] }
  }

  static func == (a: VersionVector, b: VersionVector) -> Bool { a.covers(b) && b.covers(a) }
}

/// The source of an entry: one incarnation of a node.
///
/// A node that is started again has an empty log. If it numbered its entries from 0 again under the same
/// name, others would take them for entries that they know.
struct Origin: Hashable {
  /// The node's index in the cluster.
  var node: Int
  /// Each incarnation of a node has a greater number than those before it.
  var incarnation: Int
}
