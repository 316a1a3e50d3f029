/// The configured tree: every node's parent.
public struct SpanningTree: Equatable, Sendable {
  /// Each node's parent; nil for the root.
  public let parents: [Int?]

  /// A star around node 0. Entries take two hops from any node to any other.
  public static func star(_ count: Int) -> SpanningTree {
    SpanningTree(parents: (0..<count).map { $0 == 0 ? nil : 0 })
  }

  /// A star for up to 64 nodes. Beyond that its hub is a bottleneck, so the tree has depth two, and each node has at most
  /// about √n children.
  public static func balanced(_ count: Int) -> SpanningTree {
    guard count > 64 else { return .star(count) }
    let middle: Int = (1...count).first { $0 * $0 >= count }!
    let leaves: [Int?] = (middle + 1..<count).map { 1 + ($0 - 1) % middle }
    return SpanningTree(parents: star(middle + 1).parents + leaves)
  }

  /// A tree of shortest paths within a graph. Its root is the node with the shortest distance to its farthest node. Nodes that
  /// the graph does not connect with the root become its children. O(nodes · edges).
  public static func spanning(_ neighbours: [[Int]]) -> SpanningTree {
    let searches = neighbours.indices.map { search(neighbours, from: $0) }
    return SpanningTree(parents: searches.min { (-$0.size, $0.depth) < (-$1.size, $1.depth) }?.parents ?? [])
  }

  /// Searches breadth first. Nodes that it does not reach become children of the root, and do not count in `size`.
  private static func search(_ graph: [[Int]], from root: Int) -> (parents: [Int?], depth: Int, size: Int) {
    var parents: [Int?] = graph.indices.map { $0 == root ? nil : root }
    var depths: [Int: Int] = [root: 0]
    var queue: ArraySlice<Int> = [root]
    while let node = queue.popFirst() {
      for other in graph[node].sorted() where depths[other] == nil {
        (parents[other], depths[other]) = (node, depths[node]! + 1)
        queue.append(other)
      }
    }
    return (parents, depths.values.max()!, depths.count)
  }

  /// Whether there is one root, and the way up from every node ends there. O(nodes · depth).
  var isValid: Bool {
    parents.count { $0 == nil } == 1 && parents.allSatisfy { parents.indices.contains($0 ?? 0) }
      && parents.indices.allSatisfy { path(from: $0).prefix(parents.count).contains { parents[$0] == nil } }
  }

  /// The nodes from this one up to the root.
  func path(from node: Int) -> some Sequence<Int> { sequence(first: node) { parents[$0] } }
}
