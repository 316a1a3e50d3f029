/// Keeps the vertices of a graph in topological order while edges come and go.
///
/// Pearce and Kelly, "A dynamic topological sort algorithm for directed acyclic graphs", 2006.
struct IncrementalOrder {
  private struct Edge {
    let vertex: Int32
    /// Nil for an edge of the ``PrecedenceGraph``.
    var literal: Literal?
  }

  /// By position, and by vertex.
  private(set) var vertices, positions: [Int32]
  /// The first position whose vertex has changed since this was last set.
  var firstMoved: Int = 0
  /// The steps taken so far.
  private(set) var work: Int = 0
  private var successors, predecessors: [[Edge]]
  /// By vertex: the number of the last traversal that has visited it.
  private var visits: [Int]
  private var traversal: Int = 0

  init(_ graph: PrecedenceGraph, in order: [Int32]) {
    (vertices, positions) = (order, order)
    predecessors = graph.predecessors.map { $0.map { Edge(vertex: $0) } }
    successors = Array(repeating: [], count: order.count)
    visits = Array(repeating: 0, count: order.count)
    for (position, vertex) in order.enumerated() {
      positions[Int(vertex)] = Int32(position)
      for earlier in graph.predecessors[Int(vertex)] { successors[Int(earlier)].append(Edge(vertex: vertex)) }
    }
  }

  func position(_ vertex: Int) -> Int { Int(positions[vertex]) }

  /// The source must already precede the target.
  mutating func link(_ source: Int, to target: Int, because literal: Literal) {
    successors[source].append(Edge(vertex: Int32(target), literal: literal))
    predecessors[target].append(Edge(vertex: Int32(source), literal: literal))
  }

  /// Removes the edge that was added last.
  mutating func unlink(_ source: Int, from target: Int) {
    successors[source].removeLast()
    predecessors[target].removeLast()
  }

  /// Moves as few vertices as needed. Returns false if a path leads from the target to the source.
  mutating func place(_ source: Int, before target: Int) -> Bool {
    guard positions[source] > positions[target] else { return true }
    let window: ClosedRange<Int32> = positions[target]...positions[source]
    guard let later = collect(from: target, along: successors, in: window, avoiding: source),
      let earlier = collect(from: source, along: predecessors, in: window, avoiding: target)
    else { return false }
    let moved: [Int32] = (earlier + later).map { vertices[Int($0)] }
    for (vertex, position) in zip(moved, (earlier + later).sorted()) {
      (positions[Int(vertex)], vertices[Int(position)]) = (position, vertex)
    }
    firstMoved = min(firstMoved, Int(window.lowerBound))
    return true
  }

  /// The positions that a vertex reaches within a window, ascending. Nil if it reaches the vertex to avoid.
  private mutating func collect(
    from start: Int, along edges: [[Edge]], in window: ClosedRange<Int32>, avoiding avoided: Int
  ) -> [Int32]? {
    traversal += 1
    visits[start] = traversal
    var (found, next): ([Int32], Int) = ([positions[start]], 0)
    while next < found.count {
      for edge in edges[Int(vertices[Int(found[next])])] {
        let vertex = Int(edge.vertex)
        work += 1
        guard vertex != avoided else { return nil }
        guard window.contains(positions[vertex]), visits[vertex] != traversal else { continue }
        visits[vertex] = traversal
        found.append(positions[vertex])
      }
      next += 1
    }
    work += 8 * found.count
    return found.sorted()
  }

  /// The path with the fewest edges that rest on guesses, and the literals of those edges. There must be a path.
  mutating func path(from start: Int, to end: Int, isGuess: (Literal) -> Bool) -> (
    vertices: [Int], guesses: [Literal]
  ) {
    typealias Arrival = (vertex: Int, origin: Int, guess: Literal?)
    traversal += 1
    var visited: [Arrival] = []
    // Those that need no further guess are visited first.
    var (near, far): ([Arrival], [Arrival]) = ([(start, -1, nil)], [])
    while visited.last?.vertex != end {
      if near.isEmpty { swap(&near, &far) }
      let arrival: Arrival = near.removeLast()
      guard visits[arrival.vertex] != traversal else { continue }
      visits[arrival.vertex] = traversal
      for edge in successors[arrival.vertex] where positions[Int(edge.vertex)] <= positions[end] {
        if let literal = edge.literal, isGuess(literal) {
          far.append((Int(edge.vertex), visited.count, literal))
        } else {
          near.append((Int(edge.vertex), visited.count, nil))
        }
      }
      work += 4 + successors[arrival.vertex].count
      visited.append(arrival)
    }
    let steps: [Arrival] = Array(
      sequence(first: visited[visited.count - 1]) { $0.origin < 0 ? nil : visited[$0.origin] })
    return (steps.map(\.vertex), steps.compactMap(\.guess))
  }
}
