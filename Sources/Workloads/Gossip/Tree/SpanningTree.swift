/// The configured tree: every node's parent while nothing fails.
///
/// All nodes follow the rounds of the root. Of two roots that stand in for it, all nodes prefer the one of lower
/// rank (`ranks`).
public struct SpanningTree: Equatable, Sendable {
  /// Each node's parent; nil for the root.
  public private(set) var parents: [Int?]

  /// A star around node 0. Entries take two hops from any node to any other. A round costs at most 2(n − 1)
  /// messages, the fewest with which n nodes can exchange entries.
  public static func star(_ count: Int) -> SpanningTree {
    SpanningTree(sound: (0..<count).map { $0 == 0 ? nil : 0 })
  }

  /// A star for up to 64 nodes, otherwise a tree of depth two in which each node has at most about √n
  /// children. There entries take up to two more hops, a round costs the same, and no node's load grows as
  /// fast as the cluster.
  public static func balanced(_ count: Int) -> SpanningTree {
    guard count > largestStar else { return .star(count) }
    let middle = (1...count).first { $0 * $0 >= count }!
    return SpanningTree(
      sound: (0..<count).map { node in
        if node == 0 { nil } else if node <= middle { 0 } else { 1 + (node - 1) % middle }
      })
  }

  /// The number of nodes up to which the root of a star is no bottleneck.
  private static let largestStar = 64

  /// A tree of shortest paths within a graph. Its root is the node with the shortest distance to its farthest
  /// node.
  ///
  /// Nodes that the graph does not connect with that node become its children. O(nodes · edges).
  public static func spanning(_ neighbours: [[Int]]) -> SpanningTree {
    guard !neighbours.isEmpty else { return SpanningTree(sound: []) }
    let searches = neighbours.indices.map { breadthFirst(from: $0, neighbours) }
    let root = neighbours.indices.min {
      (searches[$1].reached, searches[$0].depth, $0) < (searches[$0].reached, searches[$1].depth, $1)
    }!
    var parents = searches[root].parents
    for node in parents.indices where node != root && parents[node] == nil { parents[node] = root }
    return SpanningTree(sound: parents)
  }

  /// A tree of these parents; nil if they form none. Exactly one node must have no parent, and the way up
  /// from every other node must end there. O(nodes · depth).
  init?(parents: [Int?]) {
    guard parents.count(where: { $0 == nil }) == 1 else { return nil }
    for start in parents.indices {
      var (node, steps) = (start, 0)
      while let parent = parents[node] {
        guard parents.indices.contains(parent), steps < parents.count else { return nil }
        (node, steps) = (parent, steps + 1)
      }
    }
    self.parents = parents
  }

  private init(sound parents: [Int?]) { self.parents = parents }

  private static func breadthFirst(
    from root: Int, _ neighbours: [[Int]]
  ) -> (parents: [Int?], depth: Int, reached: Int) {
    var parents = [Int?](repeating: nil, count: neighbours.count)
    var depths = [Int?](repeating: nil, count: neighbours.count)
    depths[root] = 0
    var queue = [root]
    var next = 0
    while next < queue.count {
      let node = queue[next]
      next += 1
      for other in neighbours[node].sorted() where depths[other] == nil {
        depths[other] = depths[node]! + 1
        parents[other] = node
        queue.append(other)
      }
    }
    return (parents, depths[queue.last!]!, queue.count)
  }

  public var root: Int { parents.firstIndex { $0 == nil } ?? 0 }

  /// Each node's place in the order of depth, then index. A parent comes before its children, so a node that stands
  /// in for a lost root never comes before the parent to which it returns. O(nodes · depth).
  var ranks: [Int] {
    let depths = parents.indices.map {
      sequence(first: $0) { parents[$0] }.reduce(0) { depth, _ in depth + 1 }
    }
    var ranks = Array(repeating: 0, count: parents.count)
    for (rank, node) in parents.indices.sorted(by: { (depths[$0], $0) < (depths[$1], $1) }).enumerated() {
      ranks[node] = rank
    }
    return ranks
  }
}

/// A node's route to the root of the tree that rounds run along, as in distance-vector routing: destination,
/// distance, and a stamp of the destination that shows how recent the route is.
struct RootRoute: Equatable {
  /// The node at the top of the tree, which starts the rounds.
  var root: Int
  /// The number of hops to it.
  var depth: Int
  /// The latest stamp of the root that has reached this node, over any number of hops; zero if none has.
  var rootStamp: Timestamp

  /// The route of a node whose parent has this route.
  var below: RootRoute { RootRoute(root: root, depth: depth + 1, rootStamp: rootStamp) }

  /// Whether the root is the same, with a later stamp.
  func isLater(than other: RootRoute?) -> Bool {
    other.map { root == $0.root && rootStamp > $0.rootStamp } ?? false
  }
}
