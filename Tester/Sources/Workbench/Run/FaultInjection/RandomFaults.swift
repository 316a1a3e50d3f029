package import EddyHistory
package import EddyWire

/// Which nodes the faults of the nemesis hit: `--nemesis-target`.
package enum NemesisTarget: String, CaseIterable, Sendable {
  /// Nodes drawn at random.
  case any
  /// The node that leads, as long as one is known to: it is killed or paused, and on the smaller side of a partition.
  case leader
}

/// Draws faults at random, from the nodes and the kinds of partition of a run.
package struct RandomFaults {
  /// The names of all nodes.
  package let nodes: [String]
  /// The kinds of partition to choose from.
  package let partitions: [Partition.Kind]
  /// The node that leads; nil if none is known to.
  package var leader: Int?
  package var spared = SparedNodes()
  var profile = FaultProfile.replicas
  /// Whether a node waits for the test to create it. Faults avoid such nodes if there are enough others.
  var isAbsent: (_ node: Int) -> Bool = { _ in false }
  private let target: NemesisTarget

  package init(
    nodes: [String], partitions: [Partition.Kind] = Partition.Kind.allCases, target: NemesisTarget = .any
  ) {
    self.nodes = nodes
    self.partitions = partitions
    self.target = target
  }

  /// The node that faults are aimed at; nil if they hit any.
  func aim(of fault: Fault) -> Int? {
    target == .leader
      ? leader.flatMap { spared.targets(of: fault, among: nodes).contains($0) ? $0 : nil } : nil
  }

  /// Draws a fault of a kind. Its share of messages is from 5 to 30 %.
  package func draw(_ fault: Fault, _ random: inout SeededGenerator) -> FaultRecord {
    let targets = drawTargets(of: fault, &random)
    let active: [Int] = targets.filter { !isAbsent($0) }
    // Later faults must not depend on when the test starts a node, so the generator always advances in the same way.
    var fork = random
    let record = draw(fault, among: targets, &random)
    let fewest: Int = fault.hitsNodes ? 1 : 2
    guard active.count < targets.count, fault != .dns else { return record }
    if active.count >= fewest { return draw(fault, among: active, &fork) }
    let withClients: [Int] = spared.targets(of: fault, among: nodes).filter { !isAbsent($0) }
    return withClients.count >= fewest ? draw(fault, among: withClients, &fork) : record
  }

  private func draw(_ fault: Fault, among targets: [Int], _ random: inout SeededGenerator) -> FaultRecord {
    let (names, aim) = (targets.map { nodes[$0] }, aim(of: fault).flatMap(targets.firstIndex))
    switch fault.effect {
    case .links:
      var kind = random.pick(partitions) ?? .majority
      // These kinds would separate nothing.
      if names.count < (kind == .minorityThird ? 4 : kind == .majoritiesRing ? 3 : 0) { kind = .one }
      let partition = Partition.random(kind, nodes: names.count, first: aim, &random)
      return FaultRecord(fault, links: CutLinks(kind.rawValue, partition, of: names))
    // The containers of a host share its upstream server.
    case .lookups: return FaultRecord(fault, victims: names)
    case .nodes:
      // The draws are the same with and without an aim.
      var (order, count) = Self.drawVictims(among: names.count, &random)
      if fault.has(.hitsOneNode) { count = 1 }
      if profile.prefersSingleVictims, random.chance(0.5) { count = 1 }
      return FaultRecord(fault, victims: (aim.map { [$0] } ?? order.prefix(count).sorted()).map { names[$0] })
    // A split delays little and loses nothing, so the test makes progress even if it hits all writes.
    case .messages(.split): return FaultRecord(fault, share: 1)
    case .messages: return FaultRecord(fault, share: 0.05 + 0.25 * random.unit())
    }
  }

  /// The numbers of the nodes among which a fault is drawn.
  private func drawTargets(of fault: Fault, _ random: inout SeededGenerator) -> [Int] {
    let targets = spared.targets(of: fault, among: nodes)
    guard fault == .partition, !spared.byMostPartitions.isEmpty else { return targets }
    let servers = targets.filter { !spared.byMostPartitions.contains(nodes[$0]) }
    return random.below(3) > 0 && servers.count >= 2 ? servers : targets
  }

  /// All nodes in a random order, and how many of them are hit: one, a minority, a majority or all, with equal
  /// probability.
  static func drawVictims(among nodes: Int, _ random: inout SeededGenerator) -> (order: [Int], count: Int) {
    let count = random.pick([1, max(1, (nodes - 1) / 2), nodes / 2 + 1, nodes])!
    return (random.shuffle(Array(0..<nodes)), count)
  }
}

extension Partition {
  /// A random partition of the given kind.
  ///
  /// - Parameter first: A node that is on the smaller or the deaf side; nil for any.
  package static func random(
    _ kind: Kind, nodes: Int, first: Int? = nil, _ random: inout SeededGenerator
  ) -> Partition {
    var order = random.shuffle(Array(0..<nodes))
    if let first {
      order.removeAll { $0 == first }
      order.insert(first, at: 0)
    }
    func split(_ first: Int) -> [[Int]] { [Array(order.prefix(first)), Array(order.dropFirst(first))] }
    switch kind {
    case .one: return Partition(components: split(min(1, nodes)), nodes: nodes)
    case .majority: return Partition(components: split(nodes / 2), nodes: nodes)
    case .minorityThird: return Partition(components: split(max(0, (nodes - 1) / 3)), nodes: nodes)
    case .majoritiesRing: return majoritiesRing(order, &random)
    case .oneWay:
      var partition = Partition(nodes: nodes)
      for deaf in order.prefix(nodes / 2) {
        for sender in order.dropFirst(nodes / 2) { partition.drop(from: sender, to: deaf) }
      }
      return partition
    }
  }

  /// Links the node with the fewest links to the next fewest until each has a majority.
  ///
  /// For up to five nodes a perfect ring exists; for more, Jepsen's stochastic construction.
  private static func majoritiesRing(_ order: [Int], _ random: inout SeededGenerator) -> Partition {
    let nodes = order.count
    let majority = nodes / 2 + 1
    var linked = Array(repeating: Array(repeating: false, count: nodes), count: nodes)
    if nodes <= 5 {
      for place in 0..<nodes {
        let hearer = order[(place + majority / 2) % nodes]
        for offset in 0..<majority { linked[hearer][order[(place + offset) % nodes]] = true }
      }
    } else {
      for node in 0..<nodes { linked[node][node] = true }
      var degree = Array(repeating: 1, count: nodes)
      while true {
        let byDegree = random.shuffle(Array(0..<nodes)).enumerated().sorted {
          (degree[$0.element], $0.offset) < (degree[$1.element], $1.offset)
        }.map(\.element)
        let poorest = byDegree[0]
        guard degree[poorest] < majority, let other = byDegree.first(where: { !linked[poorest][$0] }) else {
          break
        }
        linked[poorest][other] = true
        linked[other][poorest] = true
        degree[poorest] += 1
        degree[other] += 1
      }
    }
    var partition = Partition(nodes: nodes)
    for receiver in 0..<nodes {
      for sender in 0..<nodes where !linked[receiver][sender] { partition.drop(from: sender, to: receiver) }
    }
    return partition
  }
}
