package import EddyHistory
import EddyTiming
import EddyWire

/// Draws the random faults that wait for a system call. ``FaultInjector`` starts and stops them.
///
/// Time is divided into windows of `--nemesis-interval`. At the start of each, faults get their numbers, nodes and lengths,
/// and each may start once within the window. Nothing that programs do changes these draws, so a number means the same fault
/// when other faults are left out. The number of a fault that meets no call stays unused.
struct CallFaults {
  struct Draw {
    let number: Int
    var fault: Fault
    /// The first of them to make a selected call is hit.
    let nodes: [Int]
    let duration: Duration
    let selection: CallTrap.Selection
    /// Crashes that depend on this fault. If it has ended their node they wait for the recovery, and otherwise they come
    /// shortly before its end, when a peer has the most work to retry.
    var followUps: [Draw] = []

    func trap(on node: Int, during period: Range<Instant>) -> CallTrap {
      CallTrap(.fault(number), node: node, period: period, selection, stopsBefore: false)
    }
  }

  /// The chance of each of the two kinds of follow-up.
  private static let followUpChance = 0.5
  /// From this interval on, a run has room for only a few pauses. They go to whichever node is in a request to another node,
  /// because that node may hold a lease or act on a stale reply.
  fileprivate static let longInterval = Duration.seconds(5)
  /// The time after a restart in which a follow-up can start.
  static let recoveryTime = Duration.seconds(5)
  /// The time without a packet after which a node counts as idle. A swarm's test commands come more often.
  static let idleTime = Duration.seconds(5)

  private let kinds: [Fault]
  /// The kinds that a follow-up can have.
  private let crashes: [Fault]
  private let interval: Duration
  private let chance: Double
  private var random: SeededGenerator
  /// Nil if no more faults are drawn.
  var nextWindow: Instant?
  var waiting: [(draw: Draw, period: Range<Instant>)] = []
  /// The follow-ups that start at a time.
  var timed: [(draw: Draw, start: Instant)] = []
  /// By node: when it last sent a packet, or else when operations began.
  var lastPackets: [Instant]

  init(_ options: TestOptions, start: Instant) {
    let kinds: [Fault] = options.faults.uniqued().filter {
      $0 != .stall && options.startsAtCalls($0) && options.canHit($0)
    }
    self.kinds = kinds
    crashes = kinds.filter { $0.endsNodes && !$0.has(.endsGracefully) }
    interval = options.nemesisInterval
    chance = options.callFaultChance
    random = SeededGenerator(seed: options.randomSeed, stream: .callFaults)
    nextWindow = kinds.isEmpty ? nil : start
    lastPackets = options.nodes.map { _ in start }
  }

  var nextDeadline: Instant? { Instant.earliest(nextWindow, timed.map { $0.start }.min()) }

  mutating func stop() {
    nextWindow = nil
    waiting = []
    timed = []
  }

  /// Draws the faults of the window that begins now.
  ///
  /// - Parameter number: The next unused number of a fault.
  mutating func openWindow(at now: Instant, in cluster: RandomFaults, number: inout Int) {
    let end = now + interval
    nextWindow = end
    waiting.removeAll { $0.period.upperBound <= now }
    for kind in kinds {
      let targets = Self.targets(of: kind, in: cluster)
      guard let node = random.pick(targets) else { continue }
      let isLongPause = kind == .pause && interval >= Self.longInterval
      var nodes: [Int] = isLongPause ? targets : [node]
      if let leader = cluster.aim(of: kind) { nodes = [leader] }
      var first = draw(kind, on: nodes, number: &number)
      if !isLongPause { first.followUps = drawFollowUps(of: first, in: cluster, number: &number) }
      waiting.append((first, now..<end))
    }
  }

  private static func targets(of kind: Fault, in cluster: RandomFaults) -> [Int] {
    let all = cluster.spared.targets(of: kind, among: cluster.nodes)
    let servers = all.filter { !cluster.spared.byMostPartitions.contains(cluster.nodes[$0]) }
    return kind == .partition && !servers.isEmpty ? servers : all
  }

  private mutating func drawFollowUps(of first: Draw, in cluster: RandomFaults, number: inout Int) -> [Draw] {
    guard let crash = random.pick(crashes) else { return [] }
    var followUps: [Draw] = []
    if first.fault.endsNodes, random.chance(Self.followUpChance) {
      followUps.append(draw(crash, on: first.nodes, number: &number))
    }
    // An isolated node sees errors too.
    let peers = Self.targets(of: crash, in: cluster).filter {
      !first.nodes.contains($0) || first.fault == .partition
    }
    if random.chance(Self.followUpChance), let peer = random.pick(peers) {
      let followUp = draw(crash, on: [peer], number: &number)
      if cluster.aim(of: crash) == nil { followUps.append(followUp) }
    }
    return followUps
  }

  private mutating func draw(_ kind: Fault, on nodes: [Int], number: inout Int) -> Draw {
    defer { number += 1 }
    let duration = drawDuration(of: kind)
    // With a high chance, no fault would get to the late calls of a long path.
    let divisor: Double = random.chance(0.25) ? 4 : 1
    let selection = CallTrap.Selection.random(
      CallTrap.Lottery(chance: chance / divisor, seed: random.next(), prefersRequests: nodes.count > 1))
    return Draw(number: number, fault: kind, nodes: nodes, duration: duration, selection: selection)
  }

  private mutating func drawDuration(of kind: Fault) -> Duration {
    // A crash does its harm at once, but a pause or a partition has to outlast a timeout.
    let shortest: Duration = kind.endsNodes ? .milliseconds(1) : interval * 3 / 4
    return shortest + Duration.nanoseconds(random.below(interval.nanoseconds))
  }
}

extension TestOptions {
  /// The faults that `--at-calls` applies to.
  package static let faultsAtCalls: [Fault] = [
    .kill, .powerLoss, .stop, .recreate, .pause, .partition, .stall,
  ]

  /// Whether the random faults of a kind wait for system calls. Random stalls are not numbered faults, but a ``DelayPlan``.
  package func startsAtCalls(_ fault: Fault) -> Bool {
    fault == .stall || (callFaultChance > 0 && Self.faultsAtCalls.contains(fault))
  }

  /// Whether random pauses wait for a request to another node.
  var hasLongPausesAtCalls: Bool {
    faults.contains(.pause) && startsAtCalls(.pause) && nemesisInterval >= CallFaults.longInterval
  }

  /// Whether any fault waits for a system call.
  package var hasFaultsAtCalls: Bool {
    faults.contains { startsAtCalls($0) } || script.contains { $0.trigger?.event.call != nil }
  }
}
