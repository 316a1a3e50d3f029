public import EddyCheckers
public import EddyHistory
import EddyNetwork
import EddyTiming
import EddyWire

extension SimulationPlan {
  /// Draws a plan from a seed: nodes, clients, rates, latencies, faults, clocks.
  ///
  /// Some plans have sparse traffic, in which an error stays visible for seconds because no next message
  /// repairs it. Every run ends with the demand that all nodes answer (see `TestOptions.livenessBound`).
  ///
  /// Swarm testing (Groce et al., "Swarm testing", 2012): many runs that each omit most features find more
  /// than many runs with all of them.
  ///
  /// - Parameters:
  ///   - workload: The name of the workload.
  ///   - faults: The faults that the nodes promise to survive.
  ///   - models: The consistency models that the nodes promise for transactions.
  ///   - isDurable: Whether the nodes promise to survive kills by their disks. Then they have disks whenever they
  ///     are killed, and half of the time otherwise.
  ///   - isSafeWithoutDisk: Whether durable nodes that are killed without disks promise to be silent rather than wrong.
  ///     Then some plans kill them so: see `killWithoutDisks`.
  ///   - seed: The seed of the plan.
  public static func swarm(
    workload: String, faults: [Fault], models: [ConsistencyModel] = [.strictSerializable],
    isDurable: Bool = false, isSafeWithoutDisk: Bool = false, seed: UInt64
  ) -> SimulationPlan {
    var random = SeededGenerator(seed: seed)
    let nodes = random.pick([1, 2, 3, 3, 5, 5, 7, 9])!
    let rate = random.pick([0.2, 0.5, 2, 10, 50, 100])!
    var options = TestOptions(
      workload: workload, nodes: TestOptions.nodeNames(nodes),
      concurrency: nodes * random.pick([1, 1, 2, 3])!,
      timeLimit: .seconds(random.pick(rate < 1 ? [20, 30] : [2, 5, 10])!), rate: rate,
      latency: Latency(
        mean: random.pick([0, 1, 10, 50, 100, 200])!,
        distribution: random.pick(Latency.Distribution.allCases)!),
      topology: random.pick(Topology.allCases)!, faults: faults.filter { _ in random.chance(0.4) },
      partitions: Partition.Kind.allCases.filter { _ in random.chance(0.5) },
      nemesisInterval: .milliseconds(random.pick([100, 500, 1000, 2000, 4000])!), seed: seed)
    options.kafkaStart = random.pick(KafkaStart.allCases)!
    options.deliveryOrder = random.pick(DeliveryOrder.allCases)!
    if options.partitions.isEmpty { options.partitions = [.majority] }
    options.consistencyModels = models
    var conditions = Conditions()
    if random.chance(0.3) { conditions.clockSkew = 1 + random.below(10_000) }
    if random.chance(0.3) { conditions.clockDrift = 1 + random.below(10_000) }
    if random.chance(0.3) { conditions.slowNodes = 1 + random.below(nodes) }
    if random.chance(0.3) { conditions.linkSpread = 1 + random.below(90) }
    conditions.processingDelay = 1 + random.below(200)
    // Drawn last, so that plans without disks are what they were.
    if isDurable { conditions.disks = disks(isKilled: options.faults.contains(where: \.endsNodes), &random) }
    var chance = SeededGenerator(seed: seed, stream: .stalls)
    if chance.chance(0.3) { conditions.longestStall = 1 + chance.below(300) }
    options.livenessBound = livenessBound(options.latency, conditions)
    var plan = SimulationPlan(options, conditions: conditions)
    if isSafeWithoutDisk, plan.kills, random.chance(0.4) { plan.killWithoutDisks(&random) }
    return plan
  }

  /// Takes the disks from nodes that are killed.
  ///
  /// Half of the time a minority is killed, each node once, and all must answer as always: a majority remembers. Otherwise
  /// any number is killed again and again, so that perhaps none can answer, and no answer may be wrong.
  private mutating func killWithoutDisks(_ random: inout SeededGenerator) {
    conditions.disks = nil
    guard random.chance(0.5) else {
      options.livenessBound = nil
      return
    }
    options.faults.removeAll(where: \.endsNodes)
    hitMinority(with: .kill, &random)
  }

  private static func disks(isKilled: Bool, _ random: inout SeededGenerator) -> DiskConditions? {
    guard random.chance(0.5) || isKilled else { return nil }
    // Not a full disk: whether a node answers within the bound then depends on how often it tries again.
    return DiskConditions(
      latency: .microseconds(random.pick([0, 100, 1_000, 10_000, 50_000])!),
      faults: [.lose, .tear, .slow].filter { _ in random.chance(0.5) })
  }

  /// Twice the timeout of a request, so that a second attempt is possible, and the time of ten messages, one after the
  /// other: before it answers, a node may have to elect a leader and to ask it.
  private static func livenessBound(_ latency: Latency, _ conditions: Conditions) -> Duration {
    let delay = (conditions.slowNodes > 0 ? conditions.processingDelay : 0) + conditions.longestStall
    return .seconds(10 + (Int(latency.mean) + delay) / 100)
  }
}

extension SimulationPlan {
  /// The number of plans from which ``richest(seed:_:)`` chooses.
  private static let draws = 8
  /// The share of seeds whose first plan is taken as it is, so that quiet runs stay possible.
  private static let plainShare = 0.15

  /// Of several plans that follow from a seed, the one in which most is likely to happen.
  ///
  /// A swarm draws many runs in which little happens: one node, few requests, no faults. They find few bugs. See
  /// Tester/Benchmarks/Bugs/Results/search.md for what this choice gains.
  ///
  /// - Parameters:
  ///   - seed: The seed of the plan that is returned.
  ///   - draw: Makes a plan from a seed, such as ``swarm(workload:faults:models:isDurable:isSafeWithoutDisk:seed:)``.
  public static func richest(seed: UInt64, _ draw: (UInt64) -> SimulationPlan) -> SimulationPlan {
    var random = SeededGenerator(seed: seed)
    let first = draw(seed)
    var plans = [first]
    for _ in 1..<draws { plans.append(draw(random.next())) }
    var chosen = random.chance(plainShare) ? first : plans.max { $0.richness < $1.richness } ?? first
    chosen.options.seed = seed
    return chosen
  }

  /// Grows with the operations, the nodes and the faults, each up to a number beyond which more of them cost time and find
  /// little.
  private var richness: Double {
    let seconds = options.timeLimit.milliseconds / 1000
    let operations = min(200, options.rate * seconds)
    let faults = Double(options.faults.count) * min(10, options.timeLimit / options.nemesisInterval)
    return operations * Double(min(3, options.nodes.count)) * (1 + faults)
  }
}

extension SimulationPlan {
  /// Draws from the plan's seed how long messages take and how slow nodes are, as it differs between machines and from day to
  /// day.
  ///
  /// In virtual time neither the network nor a node's computation takes any unless a plan says so. Then what overlaps on
  /// every real machine does not, such as two nodes that each read a value and write it back.
  ///
  /// The added delays end at the time limit, so that a slow final read does not look like lost data.
  public mutating func drawTiming() {
    if !options.isSelfDriven { options.finalLatency = options.latency.mean }
    var random = SeededGenerator(seed: options.seed, stream: .timing)
    options.latency = Latency(
      mean: random.pick([1, 2, 5, 10, 20])!, distribution: random.pick(Latency.Distribution.allCases)!)
    if random.chance(0.5) { conditions.linkSpread = 1 + random.below(50) }
    if random.chance(0.5) {
      conditions.slowNodes = 1 + random.below(options.nodes.count)
      conditions.processingDelay = 1 + random.below(20)
    }
  }
}

extension SimulationPlan {
  /// Draws from the plan's seed whether nodes lose their power, as other faults are drawn, and how their disks behave
  /// then. A plan in which they do not stays as it is.
  ///
  /// It is for nodes that keep on their disks what they promise. A plan without disks gets some that may be slow and have
  /// no other fault: a right server may refuse to start after a torn write or a failed sync.
  ///
  /// - Parameters:
  ///   - isCertain: Whether nodes lose their power whatever the seed is.
  ///   - syncsMayFail: Whether the nodes promise to survive syncs that fail.
  public mutating func drawPowerLoss(isCertain: Bool = false, syncsMayFail: Bool = false) {
    var random = SeededGenerator(seed: options.seed, stream: .powerLoss)
    guard random.chance(0.4) || isCertain else { return }
    if !options.faults.contains(.powerLoss) { options.faults.append(.powerLoss) }
    var disks = DiskConditions(
      latency: .microseconds(random.pick([100, 1_000, 1_000, 5_000, 20_000])!),
      faults: random.chance(0.3) ? [.slow] : [])
    disks = conditions.disks ?? disks
    if syncsMayFail, random.chance(0.3) { disks.syncsFail = true }
    conditions.disks = disks
  }
}

extension SimulationPlan {
  /// The share of plans that have long values.
  private static let longValueShare = 0.25
  /// The longest lines that values are drawn for. With longer ones a run would spend its time on copies.
  private static let smallLines = 1024...65_536

  /// Draws from the plan's seed whether the nodes have a small longest line, and values that fill it.
  ///
  /// The longest values fit into a request but not into a message between nodes, so some are refused. A plan that has a
  /// small line already always gets such values. One that has a size of values stays as it is.
  ///
  /// It is no part of ``swarm(workload:faults:models:isDurable:isSafeWithoutDisk:seed:)``: not all nodes take any JSON as a
  /// value.
  public mutating func drawLongValues() {
    guard PlanOption.valueSize.matters(to: self), options.valueSize == nil else { return }
    var random = SeededGenerator(seed: options.seed, stream: .longValues)
    if options.maximumLineLength == nil, random.chance(Self.longValueShare) {
      options.maximumLineLength = random.pick([2048, 4096, 8192])
    }
    guard let line = options.maximumLineLength, Self.smallLines.contains(line) else { return }
    options.valueSize = line - ValuePadding.requestEnvelope
  }
}
