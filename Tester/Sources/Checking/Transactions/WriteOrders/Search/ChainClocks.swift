/// Tells in constant time whether one vertex of a ``PrecedenceGraph`` leads to another, by a vector clock for each vertex.
///
/// A clock has the place of the last vertex of each chain that leads to its own vertex. Nothing is known about the paths
/// from a vertex that is in no chain.
struct ChainClocks {
  /// Beyond these, the shortest chains are left out.
  private static let limits: (chains: Int, places: Int) = (512, 48_000_000)

  let chainCount: Int
  /// By vertex: its chain or -1, and its place in that chain, counted from 1.
  private(set) var chains, places: [Int32]
  private var lengths: [Int32] = []
  private var clocks: [Int32]

  init(_ graph: PrecedenceGraph) {
    let limit: Int = min(Self.limits.chains, Self.limits.places / max(1, graph.vertexCount))
    chains = Array(repeating: -1, count: graph.vertexCount)
    places = chains
    for members in graph.chains.sorted(by: { $0.count > $1.count }).prefix(limit) {
      var place: Int32 = 0
      for transaction in members {
        for vertex in graph.snapshot(transaction)...graph.commit(transaction) {
          place += 1
          (chains[vertex], places[vertex]) = (Int32(lengths.count), place)
        }
      }
      lengths.append(place)
    }
    chainCount = lengths.count
    clocks = Array(repeating: 0, count: chainCount * graph.vertexCount)
  }

  /// The place of the last vertex of a chain that leads to a vertex; 0 if there is none.
  func place(in chain: Int, before vertex: Int) -> Int32 { clocks[vertex &* chainCount &+ chain] }

  func leads(_ source: Int, to target: Int) -> Bool {
    chains[source] >= 0 && place(in: Int(chains[source]), before: target) >= places[source]
  }

  /// Notes an edge in the clock of its target. The clocks of later vertices lack it until the next ``update(_:in:)``.
  mutating func noteEdge(from source: Int, to target: Int) {
    Self.merge(source, into: target, of: &clocks, width: chainCount)
  }

  private static func merge(_ source: Int, into target: Int, of clocks: inout [Int32], width: Int) {
    clocks.withUnsafeMutableBufferPointer { all in
      let (from, to): (Int, Int) = (source * width, target * width)
      for chain in 0..<width { all[to &+ chain] = max(all[to &+ chain], all[from &+ chain]) }
    }
  }

  /// Computes all clocks, and removes the edges that others imply.
  ///
  /// - Parameter order: The vertices, each after its predecessors.
  mutating func update(_ graph: inout PrecedenceGraph, in order: [Int32]) {
    var positions: [Int32] = order
    for (position, vertex) in order.enumerated() { positions[Int(vertex)] = Int32(position) }
    clocks.withUnsafeMutableBufferPointer { $0.update(repeating: 0) }
    for vertex in order.lazy.map(Int.init) {
      graph.predecessors[vertex].sort { positions[Int($0)] > positions[Int($1)] }
      var kept: Int = 0
      for index in graph.predecessors[vertex].indices {
        let earlier: Int32 = graph.predecessors[vertex][index]
        guard !leads(Int(earlier), to: vertex) else { continue }
        noteEdge(from: Int(earlier), to: vertex)
        graph.predecessors[vertex][kept] = earlier
        kept += 1
      }
      graph.predecessors[vertex].removeLast(graph.predecessors[vertex].count - kept)
      if chains[vertex] >= 0 { clocks[vertex * chainCount + Int(chains[vertex])] = places[vertex] }
    }
  }

  /// By vertex: the number of vertices in chains that lead to it, minus the number that it leads to.
  ///
  /// That is the best guess of when it took place, and never falls along an edge.
  func ranks(in graph: PrecedenceGraph, _ order: [Int32]) -> [Int] {
    var ranks: [Int] = Array(repeating: 0, count: graph.vertexCount)
    var later: [Int32] = Array(repeating: 0, count: clocks.count)
    for vertex in order.reversed().lazy.map(Int.init) {
      if case let chain = Int(chains[vertex]), chain >= 0 {
        later[vertex * chainCount + chain] = lengths[chain] - places[vertex] + 1
      }
      for index in vertex * chainCount..<(vertex + 1) * chainCount {
        ranks[vertex] += Int(clocks[index] - later[index])
      }
      for earlier in graph.predecessors[vertex] {
        Self.merge(vertex, into: Int(earlier), of: &later, width: chainCount)
      }
    }
    return ranks
  }
}
