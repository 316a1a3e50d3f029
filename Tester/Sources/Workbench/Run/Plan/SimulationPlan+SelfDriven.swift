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

  /// Draws from the plan's seed how the threads of programs interleave.
  mutating func drawThreadOrder() {
    var random = SeededGenerator(seed: options.seed, stream: .threadOrder)
    let orders: [ThreadOrder] = [.fair, .random, .random, .priorities, .priorities]
    conditions.threadOrder = random.pick(orders)!
    conditions.switchesAtLocks = random.chance(0.15)
    // A single program has little else to vary.
    conditions.delaysThreads = random.chance(options.nodes.count == 1 ? 0.7 : 0.3)
    if conditions.delaysThreads, !options.isOneCommand { conditions.longestDelay = DelayPlan.shortLimit }
  }

  mutating func drawLoadAndNetwork(_ random: inout SeededGenerator) {
    options.partitions = Partition.Kind.allCases.filter { _ in random.chance(0.5) }
    if options.partitions.isEmpty { options.partitions = [.one] }
    options.latency = Latency(
      mean: random.pick([1, 1, 2, 5, 10, 20])!, distribution: random.pick(Latency.Distribution.allCases)!)
    options.concurrency = random.pick([2, 4, 4, 8])!
    options.rate = random.pick([0.75, 1, 1.5])!
    if random.chance(0.3) { conditions.linkSpread = 1 + random.below(90) }
    if random.chance(0.3) { conditions.clockSkew = 1 + random.below(10_000) }
    if random.chance(0.15) { conditions.clockDrift = 1 + random.below(200) }
    if random.chance(0.2) {
      conditions.slowNodes = 1
      conditions.processingDelay = 1 + random.below(30)
    }
  }
}
