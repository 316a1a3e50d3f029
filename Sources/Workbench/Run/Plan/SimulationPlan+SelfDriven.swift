import EddyHistory
import EddyNetwork
import EddyTiming
import EddyWire

extension TestOptions {
  /// The value of ``workload`` in a self-driven test. Stored runs contain it.
  package static let selfDriven = "own-test"

  /// Whether the programs generate the load, as in a Compose test, instead of Eddy's clients.
  package var isSelfDriven: Bool { workload == Self.selfDriven }

  /// The numbers of the nodes that are neither clients nor exempt from pauses.
  package var servers: [Int] {
    spared.targets(of: .pause, among: nodes).filter { !spared.byMostPartitions.contains(nodes[$0]) }
  }
}

extension SimulationPlan {
  /// The plan of a self-driven test without any option.
  ///
  /// Each command starts programs, so there are fewer than a workload has operations. Messages take time, or no two commands
  /// would overlap.
  static let selfDrivenDefaults: SimulationPlan = {
    var plan = standard
    plan.options.workload = TestOptions.selfDriven
    (plan.options.timeLimit, plan.options.rate, plan.options.concurrency) = (.seconds(20), 0.75, 4)
    (plan.options.latency, plan.options.nemesisInterval) = (Latency(mean: 1), .seconds(3))
    plan.options.initTimeout = .seconds(30)
    return plan
  }()

  /// The plan of the same nodes without anything that a seed, a swarm or a shrink changes.
  package var withoutSeed: SimulationPlan {
    var plan = Self.selfDrivenDefaults
    (plan.options.nodes, plan.options.initTimeout) = (options.nodes, options.initTimeout)
    return plan
  }

  /// Draws from the plan's seed the faults and the timing of a self-driven test. Nearly every plan has a fault: a run costs
  /// seconds.
  ///
  /// Each kind of fault is in force for half of the time, so most plans have one or two: with more, nothing would succeed.
  ///
  /// - Parameters:
  ///   - kills: Whether the nodes are meant to survive kills.
  ///   - losesPower: Whether they have disks. Then half of the plans with kills have losses of power in their place.
  package mutating func drawSelfDriven(kills: Bool, losesPower: Bool) {
    var random = SeededGenerator(seed: options.seed ^ 0x0_3A_7E57)
    let all: [Fault] = [.partition, .pause] + (kills ? [.kill] : [])
    let certain = random.chance(0.95) ? random.pick(all) : nil
    options.faults = (all + [.loss]).filter { random.chance(0.25) || $0 == certain }
    if random.chance(0.5), losesPower, options.faults.contains(.kill) {
      options.faults.removeAll { $0 == .kill }
      drawPowerLoss(isCertain: true)
    }
    options.partitions = Partition.Kind.allCases.filter { _ in random.chance(0.5) }
    if options.partitions.isEmpty { options.partitions = [.one] }
    options.nemesisInterval = .milliseconds(random.pick([500, 1000, 1000, 2000, 4000])!)
    options.latency = Latency(
      mean: random.pick([1, 1, 2, 5, 10, 20])!, distribution: random.pick(Latency.Distribution.allCases)!)
    options.concurrency = random.pick([2, 4, 4, 8])!
    if random.chance(0.3) { conditions.linkSpread = 1 + random.below(90) }
    if random.chance(0.3) { conditions.clockSkew = 1 + random.below(10_000) }
    options.rate = random.pick([0.75, 1, 1.5])!
  }
}
