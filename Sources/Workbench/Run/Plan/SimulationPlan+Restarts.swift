import EddyHistory
import EddyNetwork
import EddyTiming
import EddyWire

// The graceful stops and replaced disks of a swarm, and the time before its faults.

extension SimulationPlan {
  /// Chooses from the plan's seed whether nodes are stopped or wiped, as far as they promise to survive that.
  mutating func drawRestarts(survivesKills: Bool, survivesWipes: Bool, isLivenessGiven: Bool) {
    // A separate generator, so that the rest of the run does not depend on these choices.
    var random = SeededGenerator(seed: options.seed ^ 0x5_7095)
    let needsMajority = ProgressRule(options).needsMajority
    if random.chance(0.25), !options.keepsFaults, options.nodes.count > 1, !needsMajority {
      return restartInTurn(&random)
    }
    if random.chance(0.4), survivesKills { options.faults.append(.stop) }
    // A lasting fault beside a wipe could leave no majority.
    guard random.chance(0.4), survivesWipes, !(needsMajority && options.keepsFaults) else { return }
    if needsMajority, options.nodes.count >= 3, random.chance(0.4) { return wipeBesideStaleNodes() }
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

  /// Replaces the faults with a wipe after which only paused nodes have the latest writes. If the wiped node votes, the
  /// others elect a leader without them. Random faults rarely coincide like this.
  private mutating func wipeBesideStaleNodes() {
    options.faults.removeAll { $0 != .duplicate }
    conditions.disks?.syncsFail = false
    let nodes = options.nodes
    let middle = nodes.count / 2
    let tenth = Duration.milliseconds(options.timeLimit.nanoseconds / 10_000_000)
    let wipe: Duration = tenth * 5
    let restart: Duration = wipe + .milliseconds(1)
    options.script = [
      ScriptedFault(.kill, of: Array(nodes[(middle + 1)...]), from: tenth, to: restart),
      ScriptedFault(.pause, of: Array(nodes[..<middle]), from: wipe, to: restart + tenth * 4),
      ScriptedFault(.wipe, of: [nodes[middle]], from: wipe, to: restart),
    ]
  }

  /// Replaces the faults with a rolling restart, which even nodes without disks survive.
  private mutating func restartInTurn(_ random: inout SeededGenerator) {
    options.faults.removeAll { $0 != .duplicate }
    options.script = []
    conditions.disks?.syncsFail = false
    // Longer than the built-in nodes take to exit.
    let turn = Duration.seconds(4)
    var start = drawTime(below: min(turn, options.timeLimit), &random)
    for node in random.shuffle(options.nodes) where start < options.timeLimit {
      let wipes = random.chance(0.5) && disks != nil && start + turn < options.timeLimit
      let end = start + .milliseconds(1) + (wipes ? turn : drawTime(below: .seconds(2), &random))
      options.script.append(ScriptedFault(.stop, of: [node], from: start, to: end))
      if wipes { options.script.append(ScriptedFault(.wipe, of: [node], from: start + turn, to: end)) }
      start += turn + .milliseconds(2)
    }
  }

  /// Puts some operations before all faults, if the faults could leave too few for a check. A cluster that loses its
  /// votes can be wrong only about what it has committed before.
  mutating func addWarmUp() {
    var random = SeededGenerator(seed: options.seed ^ 0x3A_2309)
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

  private func drawTime(below limit: Duration, _ random: inout SeededGenerator) -> Duration {
    .milliseconds(random.below(max(1, limit.nanoseconds / 1_000_000)))
  }
}
