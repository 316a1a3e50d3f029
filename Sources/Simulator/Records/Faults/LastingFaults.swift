package import EddyTiming
package import EddyWire

/// What is left of a cluster whose faults are not healed (`--no-heal`).
///
/// A run records it as a nemesis entry after the time limit, so that checkers know which nodes can still reach each other.
package struct LastingFaults: Equatable, Sendable {
  private static let function = "no-heal"

  /// The connected components of the running nodes. Only links that work in both directions connect nodes.
  package let components: [[String]]
  /// The nodes that stay killed, paused or without power.
  package let down: [String]
  /// The running nodes that are directly connected to a majority of the cluster, counting themselves.
  package let nearMajority: [String]
  /// The number of links that stay cut in at least one direction.
  package let cutLinks: Int
  /// Whether only the nodes of ``nearMajority`` must make progress.
  package var needsMajority = false

  /// O(nodes²).
  init(_ partition: Partition, down: Set<Int>, among nodes: [String]) {
    func isLinked(_ a: Int, _ b: Int) -> Bool {
      !partition.drops(from: a, to: b) && !partition.drops(from: b, to: a)
    }
    let running = nodes.indices.filter { !down.contains($0) }
    var links = partition
    for node in down.sorted() { for other in nodes.indices { links.drop(from: node, to: other) } }
    components = links.components.filter { !down.contains($0[0]) }.map { $0.map { nodes[$0] } }
    self.down = down.sorted().map { nodes[$0] }
    nearMajority = running.filter { node in 2 * running.count { isLinked(node, $0) } > nodes.count }
      .map { nodes[$0] }
    cutLinks = nodes.indices.reduce(0) { sum, node in sum + (0..<node).count { !isLinked(node, $0) } }
  }

  /// The entry of a history; nil if the run healed its faults. O(length of the history).
  package init?(_ history: History) {
    let entry = history.entries { !$0.isClient }.first { $0.function == Self.function }
    guard let value = entry?.value?.decoded(), case .array(let groups)? = value["components"] else {
      return nil
    }
    components = groups.compactMap(\.strings)
    down = value["down"]?.strings ?? []
    nearMajority = value["near-majority"]?.strings ?? []
    cutLinks = if case .integer(let count)? = value["cut-links"] { count } else { 0 }
    needsMajority = value["needs-majority"] == true
  }

  /// Whether no fault has lasted.
  package var isEmpty: Bool { down.isEmpty && cutLinks == 0 }

  /// Whether any node must make progress.
  package var allowsProgress: Bool { needsMajority ? !nearMajority.isEmpty : !components.isEmpty }

  /// By node name: the index of its component. Nodes that are down have none.
  package var componentIndices: [String: Int] {
    let pairs = components.enumerated().flatMap { index, members in members.map { ($0, index) } }
    return Dictionary(pairs) { first, _ in first }
  }

  package var json: JSONObject {
    [
      "components": .array(components.map { JSONValue(strings: $0) }), "down": JSONValue(strings: down),
      "near-majority": JSONValue(strings: nearMajority), "cut-links": JSONValue(cutLinks),
      "needs-majority": .bool(needsMajority),
    ]
  }

  package func entry(at time: Instant) -> Operation {
    Operation(
      time: time, process: .nemesis, kind: .info, function: Self.function,
      value: RawJSON(encoding: JSONValue.object(json)))
  }
}
