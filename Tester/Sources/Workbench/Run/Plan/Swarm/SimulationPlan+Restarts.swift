import EddyHistory
import EddyNetwork
import EddyTiming
import EddyWire

// The graceful stops and replaced disks of a swarm, and the time before its faults.

extension SimulationPlan {
  /// Chooses from the plan's seed whether nodes are stopped or wiped, as far as they promise to survive that.
  mutating func drawRestarts(survivesKills: Bool, survivesWipes: Bool, isLivenessGiven: Bool) {
    var random = SeededGenerator(seed: options.seed, stream: .restarts)
    let needsMajority = ProgressRule(options).needsMajority
    if random.chance(0.4), survivesKills { options.faults.append(.stop) }
    // A lasting fault beside a wipe could leave no majority.
    guard random.chance(0.4), survivesWipes, !(needsMajority && options.keepsFaults) else { return }
    if random.chance(0.6) || isLivenessGiven || options.nodes.count < 3 {
      return hitMinority(with: .wipe, &random)
    }
    options.faults.append(.wipe)
    if needsMajority { options.livenessBound = nil }
  }

  /// Ends each node of a minority once.
  mutating func hitMinority(with fault: Fault, _ random: inout SeededGenerator) {
    for node in random.shuffle(options.nodes).prefix((options.nodes.count - 1) / 2) {
      let start = drawTime(below: options.timeLimit, &random)
      let length = Duration.milliseconds(1 + random.below(3_000))
      options.script.append(ScriptedFault(fault, of: [node], from: start, to: start + length))
    }
  }

  /// Puts some operations before all faults, if the faults could leave too few for a check. A cluster that loses its
  /// votes can be wrong only about what it has committed before.
  mutating func addWarmUp() {
    var random = SeededGenerator(seed: options.seed, stream: .warmUp)
    let writerShare: Double = 1 - Double(options.readOnlyNodes) / Double(options.nodes.count)
    let rate: Double = options.rate * writerShare / (options.idlePeriod == nil ? 1 : 3)
    let isSparse: Bool = rate * options.timeLimit.milliseconds / 1000 < 20
    // A few clients can spend a short run waiting for nodes that are down. Only probes would make up for that.
    let isSmall: Bool = options.concurrency <= 10 && options.timeLimit <= Duration.seconds(10)
    let mayBlock: Bool = isSmall && options.faults.contains(where: \.hitsNodes)
    let mayNeverAnswer: Bool =
      (ProgressRule(options).needsMajority || mayBlock) && options.livenessBound == nil
    // Transactions must also see each other's writes. Some of their runs still have faults from the first request on.
    let needsDependencies: Bool = PlanOption.consistencyModels.matters(to: self) && random.chance(0.85)
    guard isSparse || mayNeverAnswer || needsDependencies, rate > 0 else { return }
    // An election, and a dozen operations.
    postponeFaults(by: .seconds(2 + Int(options.latency.mean / 50 + min(300, 12 / rate))))
  }

  /// Lengthens the run by a time without faults at its start.
  mutating func postponeFaults(by length: Duration) {
    options.timeLimit += length
    options.nemesisDelay = length
    for index in options.script.indices {
      options.script[index].start += length
      options.script[index].end? += length
    }
  }

  /// Confines frequent random restarts to the end of the run. Each adds an origin to the version vectors of gossip, so
  /// thousands of them would cost as much as hundreds of other seeds.
  mutating func limitRestarts() {
    guard ProgressRule(options).comparesFinalReads, options.faults.contains(where: \.endsNodes) else {
      return
    }
    let delay: Duration = options.timeLimit - options.nemesisInterval * max(4, 300 / options.nodes.count)
    if delay > options.nemesisDelay ?? .zero { options.nemesisDelay = delay }
  }

  func drawTime(below limit: Duration, _ random: inout SeededGenerator) -> Duration {
    .milliseconds(random.below(max(1, limit.nanoseconds / 1_000_000)))
  }
}
