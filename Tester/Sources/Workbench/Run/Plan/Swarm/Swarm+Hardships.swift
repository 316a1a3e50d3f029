import EddyHistory
import EddyNetwork
import EddyRaftLab
import EddyTiming
import EddyWire

// What a swarm adds for the built-in nodes, whose guarantees and traffic it knows: narrow links, retries, very slow nodes, and
// reboots without disks.

extension Swarm {
  func drawHardships(into plan: inout SimulationPlan, mayReboot: Bool) throws(OptionError) {
    var random = SeededGenerator(seed: plan.options.seed, stream: .hardships)
    let gossips: Bool = ProgressRule(plan.options).comparesFinalReads
    try change(&plan) { plan in
      if random.chance(0.4) { plan.drawRetries(&random) }
      if random.chance(0.4), plan.disks == nil, mayReboot { plan.replaceKillsWithReboots() }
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
  mutating func drawRetries(_ random: inout SeededGenerator) {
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
}
