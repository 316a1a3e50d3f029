import EddyHistory
import EddyNetwork
import EddyRaftLab
import EddyTiming
import EddyWire

// What a swarm adds for the built-in nodes, whose guarantees and traffic it knows: narrow links, retries, very slow nodes, and
// sequences of faults that random ones rarely form.

extension Swarm {
  func drawHardships(into plan: inout SimulationPlan) throws(OptionError) {
    // A separate generator, so that the rest of the run does not depend on these choices.
    var random = SeededGenerator(seed: plan.options.seed ^ 0x4A2D_5419)
    let gossips: Bool = ProgressRule(plan.options).comparesFinalReads
    let mayReplaceFaults: Bool =
      !plan.options.keepsFaults && plan.options.nodes.count >= 3 && !isGiven(.nemesis, .fault, .timeLimit)
    let mayScript: Bool = mayReplaceFaults && gossips && target.nodes.isDurable && !isGiven(.noDisk)
    let mayReplaceLoad: Bool = !isGiven(.rate, .valueSize, .maxLine, .nodeCount, .nodes)
    try change(&plan) { plan in
      if random.chance(0.4) { plan.drawRetries(&random) }
      if random.chance(0.15), mayScript {
        plan.rebootAcrossPartition(&random)
      } else if random.chance(0.2), mayScript, target.nodes.waitsForReplica {
        plan.restartWhileIsolated(&random)
      } else if random.chance(0.1), mayScript, mayReplaceLoad {
        plan.catchUpOverNarrowLinks(&random)
      } else if random.chance(0.05), mayScript, mayReplaceLoad, !isGiven(.bandwidth, .noHeal) {
        plan.killSenderOfBacklog()
      } else if random.chance(0.05), mayReplaceFaults, mayReplaceLoad,
        ProgressRule(plan.options).needsMajority
      {
        plan.rebootHundredsOfTimes(&random)
      } else if random.chance(0.4), plan.disks == nil, !isGiven(.nemesis, .fault) {
        plan.replaceKillsWithReboots()
      }
    }
    // A node that is stopped has only three seconds to hand over its data.
    let isInHurry: Bool = plan.options.has(.stop)
    try change(&plan) { plan in
      plan.allowForLongElections()
      if random.chance(0.15), gossips, !isInHurry { plan.slowDownSeveralNodes(&random) }
      if random.chance(plan.options.valueSize == nil ? 0.2 : 0.6), plan.hasTraffic,
        plan.options.bandwidth == nil
      {
        plan.drawBandwidth(isGenerous: isInHurry || !gossips, &random)
      }
    }
  }
}

extension SimulationPlan {
  fileprivate var hasTraffic: Bool {
    options.nodes.count > 1 && ![EchoWorkload.name, UniqueIDsWorkload.name].contains(options.workload)
  }

  /// Adding a value to a set is idempotent, and the Raft nodes recognize a retry. Other workloads would apply it twice.
  fileprivate mutating func drawRetries(_ random: inout SeededGenerator) {
    let isSet: Bool = [BroadcastWorkload.name, GSetWorkload.name].contains(options.workload)
    guard isSet || [LinKVWorkload.name, TxnListAppendWorkload.name].contains(options.workload) else { return }
    options.raft.retriesRequests = true
    options.retryNode = isSet ? .same : random.pick(RetryNode.allCases)!
  }

  fileprivate mutating func slowDownSeveralNodes(_ random: inout SeededGenerator) {
    guard options.nodes.count >= 3 else { return }
    conditions.slowNodes = 2 + random.below(min(3, options.nodes.count - 2))
    conditions.processingDelay = 300 + random.below(700)
    options.livenessBound? += .seconds(10)
  }

  /// The narrowest links carry all values of the run once in half of the time for recovery, but not several times.
  fileprivate mutating func drawBandwidth(isGenerous: Bool, _ random: inout SeededGenerator) {
    let operations: Double = options.rate * options.timeLimit.milliseconds / 1000
    let longest = Double(options.valueSize ?? 0)
    // Half of the operations write, and few of their values are long.
    let values: Double = operations * (20 + longest / 25) + longest * 3
    // Each restart adds an origin to the vectors of gossip.
    let restarts: Double =
      options.faults.contains(where: \.endsNodes) ? min(300, options.timeLimit / options.nemesisInterval) : 0
    let envelopes: Double = 4000 + (1000 + 200 * restarts) * Double(options.nodes.count) + 200 * options.rate
    let bytesPerSecond: Double = (envelopes + values / 5) * random.pick([1, 1, 4])! * (isGenerous ? 16 : 1)
    options.bandwidth = Int(min(bytesPerSecond / 125, 1e9)) * 1000
  }

  /// Replaces the faults. A host reboots, and its node then starts twice without data, each time on another side of a
  /// partition. Neither its clock, its disk nor its peers can tell the last process about the one before.
  fileprivate mutating func rebootAcrossPartition(_ random: inout SeededGenerator) {
    let nodes: [String] = random.shuffle(options.nodes)
    let victim: [String] = [nodes[0]]
    let split: Int = 2 + random.below(nodes.count - 2)
    let sides: [[String]] = [Array(nodes[1..<split]), Array(nodes[split...])]
    var script: [ScriptedFault] = [ScriptedFault(.powerLoss, of: victim, from: .seconds(1), to: .seconds(2))]
    for turn in 0..<2 {
      let wipe: Duration = .seconds(8 + 8 * turn)
      let restart: Duration = wipe + .milliseconds(1)
      script += [
        ScriptedFault(.stop, of: victim, from: wipe - .seconds(4), to: restart),
        ScriptedFault(.wipe, of: victim, from: wipe, to: restart),
        ScriptedFault(
          .partition([victim + sides[turn], sides[1 - turn]]), from: wipe, to: restart + .seconds(8)),
      ]
    }
    replaceFaults(with: script, timeLimit: .seconds(25))
  }

  /// Replaces the faults. An isolated node restarts, gets its clients' retries, and loses its disk after their last
  /// attempts. It must neither acknowledge nor show a value that only it has.
  fileprivate mutating func restartWhileIsolated(_ random: inout SeededGenerator) {
    let nodes: [String] = random.shuffle(options.nodes)
    let victim: [String] = [nodes[0]]
    drawRetries(&random)
    let script: [ScriptedFault] = [
      ScriptedFault(.partition([victim, Array(nodes[1...])]), from: .seconds(1), to: .seconds(30)),
      ScriptedFault(.kill, of: victim, from: .seconds(4), to: .seconds(5)),
      ScriptedFault(.wipe, of: victim, from: .milliseconds(29_500), to: .seconds(30)),
    ]
    replaceFaults(with: script, timeLimit: .seconds(33))
  }

  /// Replaces the faults. A node misses about 100 KB, and its links take several seconds to carry that.
  fileprivate mutating func catchUpOverNarrowLinks(_ random: inout SeededGenerator) {
    let kill = ScriptedFault(.kill, of: [random.pick(options.nodes)!], from: .seconds(1), to: .seconds(20))
    replaceFaults(with: [kill], timeLimit: .seconds(30))
    (options.rate, options.valueSize, options.maximumLineLength) = (15, 8000, 65_536)
    options.bandwidth = 200_000
  }

  /// Replaces the faults. The last node misses values of up to a megabyte. The hub dies for good while it sends them, shortly
  /// before the final reads.
  fileprivate mutating func killSenderOfBacklog() {
    options.nodes = TestOptions.nodeNames(3)
    let script: [ScriptedFault] = [
      ScriptedFault(.kill, of: ["n2"], from: .seconds(1), to: .seconds(6)),
      ScriptedFault(.kill(["n0"]), from: .milliseconds(6100)),
    ]
    replaceFaults(with: script, timeLimit: .milliseconds(6200))
    (options.rate, options.concurrency, options.readOnlyNodes) = (10, 12, 0)
    (options.valueSize, options.maximumLineLength, options.bandwidth) = (1_000_000, nil, 100_000_000)
    (options.latency, options.keepsFaults, options.livenessBound) = (Latency(mean: 5), true, nil)
  }

  /// Replaces the faults. A node without a disk reboots 200 times, and its clients write in between.
  fileprivate mutating func rebootHundredsOfTimes(_ random: inout SeededGenerator) {
    options.nodes = TestOptions.nodeNames(3)
    let victim: [String] = [random.pick(options.nodes)!]
    let script: [ScriptedFault] = (0..<200).map { boot in
      let start: Duration = .milliseconds(1000 + 400 * boot)
      return ScriptedFault(.powerLoss, of: victim, from: start, to: start + .milliseconds(10))
    }
    replaceFaults(with: script, timeLimit: .seconds(82))
    (options.rate, options.concurrency, options.latency) = (20, 30, Latency(mean: 1))
    options.livenessBound = options.livenessBound ?? .seconds(15)
    removeDisks()
  }

  /// Nodes without disks lose no more data in a power loss, but their clocks start again.
  fileprivate mutating func replaceKillsWithReboots() {
    options.faults = options.faults.map { $0 == .kill ? .powerLoss : $0 }
    for (index, kill) in options.script.enumerated() where kill.fault == .kill {
      options.script[index] = ScriptedFault(.powerLoss, of: kill.nodes, from: kill.start, to: kill.end)
    }
    removeDisks()
  }

  /// A lasting fault can leave a bare majority, whose elections take longer if latencies have a long tail.
  fileprivate mutating func allowForLongElections() {
    guard options.keepsFaults, ProgressRule(options).needsMajority,
      options.latency.distribution == .exponential
    else { return }
    let allowance: Duration = .seconds(Int(options.latency.mean / 20))
    options.livenessBound? += allowance
  }

  private mutating func replaceFaults(with script: [ScriptedFault], timeLimit: Duration) {
    options.faults.removeAll { $0 != .duplicate }
    (options.script, options.timeLimit) = (script, timeLimit)
    options.rate = min(options.rate, 20)
    giveDisks()
    conditions.disks?.syncsFail = false
  }
}
