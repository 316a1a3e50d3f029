/// The configured tree: every node's parent while nothing fails.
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
    let leaves: [Int?] = (middle + 1..<count).map { 1 + ($0 - 1) % middle }
    return SpanningTree(sound: star(middle + 1).parents + leaves)
  }

  /// The number of nodes up to which the root of a star is no bottleneck.
  private static let largestStar = 64

  /// A tree of shortest paths within a graph. Its root is the node with the shortest distance to its farthest
  /// node.
  ///
  /// Nodes that the graph does not connect with that node become its children. O(nodes · edges).
  public static func spanning(_ neighbours: [[Int]]) -> SpanningTree {
    let searches = neighbours.indices.map { search(neighbours, from: $0) }
    let best = searches.min { (-$0.size, $0.depth) < (-$1.size, $1.depth) }
    return SpanningTree(sound: best?.parents ?? [])
  }

  /// A tree of these parents; nil if they form none. Exactly one node must have no parent, and the way up
  /// from every other node must end there. O(nodes · depth).
  init?(parents: [Int?]) {
    guard parents.count(where: { $0 == nil }) == 1 else { return nil }
    guard parents.compactMap(\.self).allSatisfy(parents.indices.contains) else { return nil }
    self.parents = parents
    // In a cycle, a node is its own ancestor.
    for node in parents.indices where ancestors(of: node).prefix(parents.count).contains(node) { return nil }
  }

  private init(sound parents: [Int?]) { self.parents = parents }

  /// Searches breadth first. Nodes that it does not reach become children of the root, and do not count in `size`.
  private static func search(_ graph: [[Int]], from root: Int) -> (parents: [Int?], depth: Int, size: Int) {
    var parents: [Int?] = graph.indices.map { $0 == root ? nil : root }
    var isReached = graph.indices.map { $0 == root }
    var queue: ArraySlice = [(node: root, depth: 0)]
    var depth = 0
    while let next = queue.popFirst() {
      depth = next.depth
      for other in graph[next.node].sorted() where !isReached[other] {
        isReached[other] = true
        parents[other] = next.node
        queue.append((other, depth + 1))
      }
    }
    return (parents, depth, isReached.count { $0 })
  }

  public var root: Int { parents.firstIndex { $0 == nil } ?? 0 }

  /// The nodes from a node's parent up to the root.
  func ancestors(of node: Int) -> some Sequence<Int> { sequence(first: node) { parents[$0] }.dropFirst() }
}
