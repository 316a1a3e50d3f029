package import EddyHistory
import EddyNetwork
import EddyTiming
import EddyWire

/// What a swarm may choose for a self-driven test: what can take effect there, and what no flag has decided.
package struct SwarmScope {
  /// The faults that a swarm knows, apart from those that replace containers.
  package static let allFaults: [Fault] = [
    .partition, .kill, .powerLoss, .stop, .pause, .stall, .loss, .reset, .split,
  ]

  var faults: [Fault]
  var allowsLongFaults = false
  var allowsLongPause = false
  var allowsClockJumps = false
  var allowsRecreation = false
  /// Whether a fault may be scripted for a fixed time.
  var allowsScript = false
  /// The services that a server depends on, and whose addresses it may therefore keep.
  var backends: Set<String> = []
  /// By kind of fault: the backends that may have a long outage.
  var outageTargets: [Fault: [String]] = [:]
}

extension SimulationPlan {
  /// Draws the faults and the conditions of a self-driven test from the plan's seed.
  ///
  /// - Parameter turn: Selects the ``FaultMix``. The first has the number 1.
  mutating func drawSelfDriven(within scope: SwarmScope, turn: UInt64) {
    var random = SeededGenerator(seed: options.seed ^ 0x0_3A_7E57)
    drawLoadAndNetwork(&random)
    drawThreadOrder()
    let cycle = FaultMix.cycle(within: scope)
    let mix = cycle[Int((turn &- 1) % UInt64(cycle.count))]
    var faults: [Fault] = mix.faults.filter { scope.faults.contains($0) }
    let seconds: Double = random.pick(mix.intervals)!
    options.nemesisInterval = .milliseconds(Int(seconds * 1000))
    options.callFaultChance = random.pick(mix.callChances)!
    switch mix.extra {
    case .anotherFault?:
      // Partitions count three times, because replicated systems fail by a partition together with another fault.
      let choices: [Fault] = scope.faults + [.partition, .partition]
      let others: [Fault] = choices.filter { scope.faults.contains($0) && !faults.contains($0) }
      if random.chance(0.5), let other = random.pick(others) { faults.append(other) }
    case .locks?:
      // If there is hardly another mix, most seeds must still vary the latency.
      guard cycle.count > 2 || random.chance(0.25) else { break }
      conditions.switchesAtLocks = true
      // Requests that start together then arrive together, and their handlers overlap.
      options.latency = Latency(mean: 1)
      conditions.slowNodes = 0
    case .clockJumps?:
      guard scope.allowsClockJumps else { break }
      conditions.clockJump = random.pick([2_000, 5_000, 30_000])!
      conditions.clockJumpTarget = .servers
    case .longPause?: options.longPause = .seconds(3_700)
    case .longFaults?:
      options.timeLimit = .seconds(120)
      options.rate = 0.4
    case .outage(let fault)?: drawOutage(fault, of: scope.outageTargets[fault] ?? [], &random)
    case nil: break
    }
    options.faults = faults
    if scope.allowsRecreation { drawRecreation(in: mix, within: scope) }
    if faults.contains(.powerLoss) { drawPowerLoss(isCertain: true) }
  }

  /// Scripts one fault of 15 to 20 minutes. Nothing else restarts, because that would reset the retries.
  private mutating func drawOutage(_ fault: Fault, of backends: [String], _ random: inout SeededGenerator) {
    guard let victim = random.pick(backends) else { return }
    // The run has about as many test commands as other seeds, and some of them open connections before the outage.
    options.rate = 0.02
    let start = Duration.seconds(100)
    let end: Duration = start + Fault.longOutage + .seconds(random.below(301))
    // TCP and Docker's restart policies back off for up to two minutes.
    options.timeLimit = end + .seconds(150)
    let others: [String] = options.targets(of: .partition).map { options.nodes[$0] }.filter { $0 != victim }
    options.script = [
      ScriptedFault(fault == .kill ? .kill([victim]) : .partition([[victim], others]), from: start, to: end)
    ]
  }

  /// Adds recreation without taking a seed from other faults: in place of stops, whose shutdowns it tests too, or once
  /// early in a run.
  private mutating func drawRecreation(in mix: FaultMix, within scope: SwarmScope) {
    var random = SeededGenerator(seed: options.seed ^ 0x2EC_2EA7E)
    if random.chance(0.5) { options.faults = options.faults.map { $0 == .stop ? Fault.recreate : $0 } }
    // Other restarts would refresh a stale address. A late one would erase what resets and splits have left in memory.
    let actsOnTCP: Bool = mix.faults.contains { $0.has(.needsTCP) }
    let restarts: Bool = options.faults.contains { $0.endsNodes }
    let targets: [Int] = options.targets(of: .recreate)
    guard scope.allowsScript, actsOnTCP, !restarts, var victim = random.pick(targets) else { return }
    let nodes: [String] = options.nodes
    let backends: [Int] = targets.filter { scope.backends.contains(nodes[$0]) }
    if random.chance(0.75), let backend = random.pick(backends) { victim = backend }
    let step: Duration = options.timeLimit / 40
    let fault = ScriptedFault(.recreate, of: [options.nodes[victim]], from: step * 3, to: step * 4)
    options.script.append(fault)
  }

  /// Draws from the plan's seed how the threads of programs interleave.
  mutating func drawThreadOrder() {
    var random = SeededGenerator(seed: options.seed ^ 0x74_8EAD)
    let orders: [ThreadOrder] = [.fair, .random, .random, .priorities, .priorities]
    conditions.threadOrder = random.pick(orders)!
    conditions.switchesAtLocks = random.chance(0.15)
  }

  private mutating func drawLoadAndNetwork(_ random: inout SeededGenerator) {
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

extension Fault {
  /// The shortest long outage. Linux gives up on a TCP connection after about this time.
  package static let longOutage = Duration.seconds(900)
}
