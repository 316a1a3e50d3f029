import EddyWire

/// A partition by the names of its nodes, as a history has it.
package struct CutLinks: Equatable, Sendable {
  /// The kind of the partitions at fixed times, of which several may be in force.
  package static let scripted = "scripted"

  /// A node, and the nodes whose messages it does not receive.
  package struct Isolation: Hashable, Sendable {
    package var node: String
    package var unheard: [String]

    package init(node: String, unheard: [String]) {
      self.node = node
      self.unheard = unheard
    }
  }

  /// The kind, such as `majority`: one of ``Partition/Kind``, or another of Jepsen's.
  package var kind: String?
  /// The nodes that do not hear some other nodes.
  package var isolated: [Isolation]

  package init(kind: String? = nil, isolated: [Isolation] = []) {
    self.kind = kind
    self.isolated = isolated
  }

  /// A partition of nodes with these names.
  package init(_ kind: String, _ partition: Partition, of nodes: [String]) {
    self.init(
      kind: kind,
      isolated: nodes.indices.compactMap { receiver in
        let unheard = nodes.indices.filter { partition.drops(from: $0, to: receiver) }
        return unheard.isEmpty ? nil : Isolation(node: nodes[receiver], unheard: unheard.map { nodes[$0] })
      })
  }

  /// The partition as a matrix of the nodes with these numbers. Other nodes are ignored.
  package func partition(of numbers: [String: Int]) -> Partition {
    var partition = Partition(nodes: numbers.count)
    for isolation in isolated {
      guard let receiver = numbers[isolation.node] else { continue }
      for sender in isolation.unheard.compactMap({ numbers[$0] }) {
        partition.drop(from: sender, to: receiver)
      }
    }
    return partition
  }
}

// MARK: - In a history

extension CutLinks {
  /// Reads Eddy's value, `{"kind":KIND,"isolated":{NODE:[NODE,…],…}}`, or one of Jepsen's two, `KIND` and
  /// `["isolated",{NODE:[NODE,…],…}]`.
  init(_ value: JSONValue?) {
    self.init()
    if case .string(let name)? = value?["kind"] ?? value { kind = name }
    if case .object(let nodes)? = value?["isolated"] ?? value?[1] {
      isolated = nodes.map { Isolation(node: $0.key, unheard: $0.value.strings ?? []) }
    }
  }

  var isolatedValue: JSONValue {
    .object(JSONObject(isolated.map { ($0.node, JSONValue(strings: $0.unheard)) }))
  }
}

// MARK: - In words and pictures

extension CutLinks {
  func scope(among nodes: [String]) -> String {
    let sides = sides(among: nodes)
    guard sides.isEmpty else { return sides.map { $0.joined(separator: " ") }.joined(separator: " | ") }
    let cuts = cuts(among: nodes)
    if (1...4).contains(cuts.count) { return cuts.joined(separator: "; ") }
    return "some links to \(isolated.count) \(isolated.count == 1 ? "node" : "nodes") blocked"
  }

  /// Such as `from app to cache`, or `between n0 and n1`.
  var route: String {
    let (senders, receivers) = (isolated.flatMap(\.unheard).uniqued(), isolated.map(\.node))
    let names: String = receivers.enumerated(limit: 4)
    return Set(senders) == Set(receivers)
      ? "between \(names)" : "from \(senders.enumerated(limit: 4)) to \(names)"
  }

  /// The blocked links in groups: `a | b` for both directions, and `a → b, c blocked` for one. O(nodes²).
  private func cuts(among nodes: [String]) -> [String] {
    var unheard: [String: Set<String>] = [:]
    for isolation in isolated { unheard[isolation.node] = Set(isolation.unheard) }
    func isBlocked(_ sender: String, _ receiver: String) -> Bool {
      unheard[receiver]?.contains(sender) ?? false
    }
    func groups(isTwoWay: Bool) -> [(senders: [String], receivers: [String])] {
      var found: [(senders: [String], receivers: [String])] = []
      for sender in nodes {
        let receivers = nodes.filter { isBlocked(sender, $0) && isBlocked($0, sender) == isTwoWay }
        if let index = found.firstIndex(where: { $0.receivers == receivers }) {
          found[index].senders.append(sender)
        } else if !receivers.isEmpty {
          found.append((senders: [sender], receivers: receivers))
        }
      }
      return found
    }
    var cuts: [String] = []
    for group in groups(isTwoWay: true) {
      let (left, right) = (group.senders.joined(separator: " "), group.receivers.joined(separator: " "))
      if !cuts.contains("\(right) | \(left)") { cuts.append("\(left) | \(right)") }
    }
    for group in groups(isTwoWay: false) {
      let (left, right) = (group.senders.joined(separator: ", "), group.receivers.joined(separator: ", "))
      cuts.append("\(left) → \(right) blocked")
    }
    return cuts
  }

  func details(among nodes: [String]) -> String? {
    let sides = sides(among: nodes)
    guard sides.isEmpty else { return sides.map { $0.joined(separator: " ") }.joined(separator: "\n   |\n") }
    return isolated.map { "\($0.node) receives nothing from \($0.unheard.enumerated(limit: .max))" }
      .joined(separator: "\n")
  }

  /// The effect on a node; nil if there is none.
  func effect(on node: String) -> String? {
    let unheard = isolated.first { $0.node == node }?.unheard ?? []
    let deaf = isolated.filter { $0.unheard.contains(node) }.map(\.node)
    if unheard.isEmpty, deaf.isEmpty { return nil }
    if Set(unheard) == Set(deaf) {
      return "\(node) was cut off from \(unheard.enumerated(limit: 4)) by a partition"
    }
    let halves = [
      unheard.isEmpty ? nil : "\(node) received nothing from \(unheard.enumerated(limit: 4))",
      deaf.isEmpty ? nil : "\(deaf.enumerated(limit: 4)) received nothing from \(node)",
    ]
    return halves.compactMap(\.self).joined(separator: ", and ") + " because of a partition"
  }

  func marks(among nodes: [String]) -> [FaultMark] {
    let sides = sides(among: nodes)
    guard sides.isEmpty else {
      return sides.enumerated().flatMap { number, side in
        side.map { FaultMark(node: $0, tint: .side(number), text: Self.connections(of: $0, on: side)) }
      }
    }
    return isolated.filter { !$0.unheard.isEmpty }.map {
      FaultMark(
        node: $0.node, tint: .deaf, text: "receives nothing from \($0.unheard.enumerated(limit: .max))")
    }
  }

  private static func connections(of node: String, on side: [String]) -> String {
    let peers = side.filter { $0 != node }
    return peers.isEmpty
      ? "is cut off from all other nodes" : "is connected only to \(peers.enumerated(limit: .max))"
  }

  func legend(among nodes: [String]) -> [FaultLegend] {
    if sides(among: nodes).isEmpty { return [FaultLegend(tint: .deaf, text: "some incoming links blocked")] }
    return [
      FaultLegend(tint: .side(0), text: "one side of a partition"),
      FaultLegend(tint: .side(1), text: "another side"),
    ]
  }

  /// The sets of nodes that hear each other and no other node; empty if the partition does not divide the
  /// nodes into such sets, as a ring of majorities does not.
  private func sides(among nodes: [String]) -> [[String]] {
    var deaf: [String: Set<String>] = [:]
    for isolation in isolated { deaf[isolation.node] = Set(isolation.unheard) }
    var sides: [[String]] = []
    for node in nodes {
      let unheard = deaf[node] ?? []
      if let home = sides.firstIndex(where: {
        !unheard.contains($0[0]) && deaf[$0[0]]?.contains(node) != true
      }) {
        sides[home].append(node)
      } else {
        sides.append([node])
      }
    }
    let isMadeOfSides = sides.allSatisfy { side in
      let others = Set(nodes).subtracting(side)
      return side.allSatisfy { deaf[$0] ?? [] == others }
    }
    return isMadeOfSides ? sides : []
  }
}
