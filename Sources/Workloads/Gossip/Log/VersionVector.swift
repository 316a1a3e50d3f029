/// The number of entries of each origin that a node has. Logs have no gaps, so this describes all that it knows (Parker et
/// al., 1983). Origins are indexed locally, by the node's ``GossipLog``. A missing origin counts 0.
struct VersionVector: Equatable {
  /// The last count is never 0, so equal vectors have equal arrays.
  private var counts: [Int] = []

  var isEmpty: Bool { counts.isEmpty }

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

  /// The counts of some origins. O(n).
  func filter(_ isIncluded: (_ origin: Int) -> Bool) -> VersionVector {
    counts.indices.reduce(into: VersionVector()) { if isIncluded($1) { $0.raise($1, to: counts[$1]) } }
  }

  /// Whether it counts at least as many of every origin. O(n).
  func covers(_ other: VersionVector) -> Bool {
    other.counts.indices.allSatisfy { self[$0] >= other.counts[$0] }
  }
}

/// The source of an entry: one process of a node. A restarted node may have lost its log, and cannot continue its numbers.
struct Origin: Hashable {
  static let incarnations: Range<Int> = 0..<(1 << 62)

  /// The node's index in the cluster.
  var node: Int
  /// The process's random name.
  var incarnation: Int

  func isValid(nodes: Int) -> Bool { (0..<nodes).contains(node) && Self.incarnations.contains(incarnation) }
}
