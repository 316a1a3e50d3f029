import EddyHistory
import EddyTiming
import EddyWire

// What a swarm adds to a plan to find bugs that healed faults and busy clients hide.

extension SimulationPlan {
  /// The share of plans whose faults last, unless `--no-heal` is given.
  private static let lastingShare = 0.4

  /// Chooses from the plan's seed whether faults last, clients are idle or only read, the network has a limited capacity
  /// and `seq-kv` forgets restarted nodes.
  ///
  /// Only hardened nodes get a large cluster or a capacity, because it is not known how many messages others need.
  mutating func drawLastingFaults(in swarm: Swarm) throws(OptionError) {
    let isHardened: Bool = swarm.target.nodes.isHardened
    var random = SeededGenerator(seed: options.seed, stream: .lastingFaults)
    let choosesFaults = !swarm.isGiven(.nemesis, .fault)
    let rule = ProgressRule(options)
    if choosesFaults, random.chance(Self.lastingShare), options.nodes.count >= rule.fewestNodes {
      options.keepsFaults = true
    }
    if kills, random.chance(0.5), ["g-counter", "pn-counter"].contains(options.workload) {
      options.hasStaleRestarts = true
    }
    guard options.keepsFaults else { return }
    let choosesNodes = !swarm.isGiven(.nodeCount, .nodes, .concurrency)
    if choosesNodes, options.nodes.count < rule.fewestNodes {
      options.concurrency = max(1, options.concurrency / options.nodes.count) * rule.fewestNodes
      options.nodes = TestOptions.nodeNames(rule.fewestNodes)
    }
    if rule.comparesFinalReads {
      if isHardened, choosesNodes, choosesFaults { enlarge(&random) }
      // Probes are updates too, and would repair what an idle cluster lacks.
      if random.chance(0.7) { options.livenessBound = nil }
    }
    try swarm.change(&self) { $0.drawLoad(mayLimitCapacity: isHardened, &random) }
    guard choosesFaults else { return }
    if rule.needsMajority, kills, disks == nil {
      // Nodes that have lost their disks are no part of a majority, so another lasting fault could leave none.
      guard options.livenessBound == nil, isHardened, !swarm.isGiven(.noDisk) else {
        options.faults.removeAll { $0 == .partition || $0 == .pause }
        return cutLinkOfKilledNode(&random)
      }
      giveDisks()
    }
    var lasting: LastingFaults = options.lastingFaultsOfScript
    for _ in 0..<1 + random.below(3) { addLastingFault(to: &lasting, &random) }
    for _ in 0..<64 where lasting.isEmpty { addLastingFault(to: &lasting, &random) }
  }

  /// Gives a few plans so many nodes that the tree of the built-in nodes has relays, or that retries can overload the network.
  private mutating func enlarge(_ random: inout SeededGenerator) {
    // The topology of a large cluster does not fit into a short line.
    guard random.chance(0.08), options.maximumLineLength == nil else { return }
    options.nodes = TestOptions.nodeNames(random.chance(0.2) ? 70 : 25)
    options.concurrency = options.nodes.count
  }

  private mutating func drawLoad(mayLimitCapacity: Bool, _ random: inout SeededGenerator) {
    let count = options.nodes.count
    if random.chance(0.5) {
      let period = Duration.seconds(random.pick([2, 4, 8])!)
      options.idlePeriod = period
      options.timeLimit += period * 2
    }
    if random.chance(0.3), PlanOption.readOnlyNodes.matters(to: self) {
      options.readOnlyNodes = random.below(count)
    }
    if random.chance(0.3), mayLimitCapacity {
      // Enough for a few messages per operation and for rounds among all nodes, but not for all nodes to ask all others
      // again and again.
      options.capacity = Int(options.rate) * 4 + 50 * count
    }
  }

  /// Cuts one link of a node that the script kills. All links between the nodes that keep their data stay intact.
  private mutating func cutLinkOfKilledNode(_ random: inout SeededGenerator) {
    let kills = options.script.filter(\.fault.endsNodes)
    guard let kill = kills.first, let victim = kill.record(among: options.nodes, leader: nil)?.victims.first,
      let other = random.pick(options.nodes.filter { $0 != victim })
    else { return }
    options.script.append(ScriptedFault(.partition([[victim], [other]]), from: kill.start))
    if options.conflict != nil { options.script.removeLast() }
  }

  /// Adds a fault without an end, unless it conflicts with the script, changes nothing or leaves nothing to check.
  private mutating func addLastingFault(to lasting: inout LastingFaults, _ random: inout SeededGenerator) {
    guard options.nodes.count > 1 else { return }
    // The first node often has a special role.
    var nodes = random.shuffle(options.nodes)
    if random.chance(0.4), let first = nodes.firstIndex(of: options.nodes[0]) { nodes.swapAt(0, first) }
    let split = 1 + random.below(nodes.count - 1)
    let (some, others) = (Array(nodes[..<split]), Array(nodes[split...]))
    let effect: ScriptedFault.Effect =
      switch random.below(6) {
      case 0: .kill([nodes[0]])
      case 1: .kill(Array(nodes.prefix(max(1, split / 2))))
      case 2: .partition([[nodes[0]], [nodes[1]]])
      // One node reaches both sides.
      case 3 where others.count > 1: .partition([some, Array(others.dropLast())])
      case 4: .oneWay(from: some, to: Array(others.prefix(1 + random.below(others.count))))
      default: .partition([some, others])
      }
    let start = Duration.milliseconds(random.below(max(1, options.timeLimit.nanoseconds / 1_000_000)))
    options.script.append(ScriptedFault(effect, from: start))
    let after = options.lastingFaultsOfScript
    if options.conflict != nil || after == lasting || !ProgressRule(options).allowsProgress(after) {
      options.script.removeLast()
    } else {
      lasting = after
    }
  }
}

extension TestOptions {
  /// What the scripted faults without an end leave of the cluster.
  fileprivate var lastingFaultsOfScript: LastingFaults {
    let records = script.filter { $0.end == nil }.compactMap { $0.record(among: nodes, leader: nil) }
    return records.reduce(into: ClusterState()) { $0.formUnion(ClusterState($1, among: nodes)) }
      .lasting(among: nodes)
  }
}
