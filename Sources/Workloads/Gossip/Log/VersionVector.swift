/// The number of entries of each origin that a node has. Logs have no gaps, so this describes all that it knows.
///
/// See Parker et al., "Detection of mutual inconsistency in distributed systems", 1983. Origins are indexed locally, by the
/// node's ``GossipLog``. A missing origin counts 0.
struct VersionVector: Equatable {
  /// The last count is never 0, so equal vectors have equal arrays.
  private var counts: [Int] = []

  init(capacity: Int = 0) { if capacity > 0 { counts.reserveCapacity(capacity) } }

  subscript(origin: Int) -> Int { origin < counts.count ? counts[origin] : 0 }

  func includes(_ entry: EntryID) -> Bool { entry.number < self[entry.origin] }

  /// Raises an origin's count; a lower one leaves it as it is. O(1) amortized.
  mutating func raise(_ origin: Int, to count: Int) {
    guard count > self[origin] else { return }
    while counts.count <= origin { counts.append(0) }
    counts[origin] = count
  }

  /// Takes the larger count of each origin. O(n).
  mutating func merge(_ other: VersionVector) {
    for origin in other.counts.indices { raise(origin, to: other.counts[origin]) }
  }

  /// Whether it counts at least as many of every origin. O(n).
  func covers(_ other: VersionVector) -> Bool {
    other.counts.indices.allSatisfy { self[$0] >= other.counts[$0] }
  }
}

/// The source of an entry: one process of a node.
///
/// A node that is started again has an empty log. If it numbered its entries from 0 again under the same
/// name, others would take them for entries that they know.
struct Origin: Hashable {
  /// The valid incarnations. Each has a next one.
  static let incarnations = 0..<(1 << 62)

  /// The node's index in the cluster.
  var node: Int
  /// The process's random name.
  var incarnation: Int

  func isValid(nodes: Int) -> Bool { (0..<nodes).contains(node) && Self.incarnations.contains(incarnation) }
}
