import TestSupport
import Testing

@testable import EddyWorkloads

@Suite(.threaded) struct SpanningTreeTests {
  @Test func starHangsEverybodyFromTheFirst() {
    expectEqual(SpanningTree.star(4).parents, [nil, 0, 0, 0])
  }

  @Test(arguments: [65, 100, 1000]) func nobodyInALargeClusterHasManyChildren(count: Int) {
    let parents = SpanningTree.balanced(count).parents
    let children = Dictionary(grouping: parents.compactMap(\.self)) { $0 }.mapValues(\.count)
    expectEach(children.values) { $0 * $0 <= count + 2 * $0 }
    expectEqual(parents[0], nil)
    expectEach(parents.dropFirst(), "two hops to the root at most") { $0 == 0 || parents[$0!] == 0 }
  }

  @Test func smallClusterIsAStar() {
    expectEqual(SpanningTree.balanced(64), .star(64))
  }

  @Test func treeOfALineIsRootedInItsMiddle() {
    let line = [[1], [0, 2], [1, 3], [2, 4], [3]]
    expectEqual(SpanningTree.spanning(line).parents, [1, 2, nil, 2, 3])
  }

  @Test func nodesThatTheGraphDoesNotReachHangFromTheRoot() {
    let tree = SpanningTree.spanning([[1], [0, 2], [1], []])
    expectEqual(tree.parents, [1, nil, 1, 1])
  }

  @Test func everyNodeOfAGridReachesTheRoot() {
    let side = 5
    let grid = (0..<side * side).map { place in
      [
        place - side, place + side, place % side > 0 ? place - 1 : -1,
        place % side < side - 1 ? place + 1 : -1,
      ]
      .filter { (0..<side * side).contains($0) }
    }
    let tree = SpanningTree.spanning(grid)
    for start in grid.indices {
      var (node, hops) = (start, 0)
      while let parent = tree.parents[node] {
        expectContains(grid[node], parent)
        node = parent
        hops += 1
      }
      expectEqual(node, side * side / 2)
      expectAtMost(hops, side - 1)
    }
  }
}
