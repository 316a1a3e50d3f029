package import EddyCheckers
import EddyHistory
import EddyTiming

/// The seeds of a swarm that each inject one fault at one site of the programs.
///
/// A single store or command has a seed for each of its crash states. A cluster has a few for each site, at one of its visits.
/// They all vary one run without faults, so each finds its call where that run has made it. Random seeds come between them.
/// An edit of the program can change what any seed stands for, so the command of a finding names its site, or the seed
/// of a swarm without sites.
package struct SiteWalk {
  /// What a swarm may do at a site.
  package struct Rules {
    /// The run without faults.
    package let base: SimulationPlan
    /// The crashes that each node has promised to survive.
    let crashes: [String: [Fault]]
    /// The given `--disk-faults`.
    let diskFaults: [String]
    /// Whether the test decides when it ends, and not the time limit.
    let mayEndEarly: Bool

    /// Whether one program serves a workload from its disk.
    package var isOfSingleStore: Bool { !mayEndEarly && base.options.nodes.count == 1 && base.disks != nil }
  }

  private enum Step {
    case plan(SimulationPlan)
    case state(StateList.Entry)
  }

  private enum Stage: String {
    case test = ""
    case firstStart = " during setup"
    case recovery = " during recovery"
  }

  static let downtime: Duration = .milliseconds(10)
  /// The most states at a site of a cluster. Each needs a whole run.
  private static let stateLimit: Int = 12
  private static let recoveryTime: Duration = .milliseconds(100)
  private static let fullTime: Duration = .seconds(1)
  /// The seeds that are left when all sites are done take their random plans from here on.
  private static let spareSeeds: UInt64 = 1 << 32

  private let rules: Rules
  private var steps: [Step] = []
  private var statePlans: StatePlans?
  /// Empty if the run without faults has failed. That run is then the only plan.
  package private(set) var trials: [SiteTrial] = []
  /// One in this many seeds is random from the start; nil if none is.
  private var period: UInt64? = 2

  /// The crashes of `eddy crash`.
  package init(ofCommand base: SimulationPlan, _ census: CallCensus) {
    let crashes: [Fault] = [.kill, .powerLoss].filter { !base.options.targets(of: $0).isEmpty }
    rules = Rules(base: base, crashes: [base.options.nodes[0]: crashes], diskFaults: [], mayEndEarly: true)
    period = nil
    let list = SiteList(census, nodes: base.options.nodes) { _ in true }
    let plans = StatePlans(rules, list, hasFirstStart: false)
    statePlans = plans
    add(plans.states.entries[...])
  }

  /// - Parameters:
  ///   - hasFirstStart: Whether the calls of the setup are sites.
  ///   - list: Runs a plan and returns its calls; nil if it has a failure.
  /// - Returns: Nil if there are no sites.
  package init?(_ rules: Rules, hasFirstStart: Bool, list: (SimulationPlan) throws -> CallCensus?) rethrows {
    self.rules = rules
    let nodes: [String] = rules.base.options.nodes
    func isOfVictim(_ visit: CallCensus.Visit) -> Bool {
      rules.crashes[nodes[visit.node]]?.isEmpty == false
    }
    var listing: SimulationPlan = rules.base
    listing.options.census = CensusRequest(
      states: rules.isOfSingleStore ? .all : rules.diskFaults.contains("tear") ? .counts : .none)
    guard let census = try list(listing) else {
      steps = [.plan(rules.base)]
      return
    }
    let all = SiteList(census.limited(to: nodes.count), nodes: nodes, where: isOfVictim)
    let ofTest: [SiteList.Site] = all.sites.filter { !$0.key.isInSetup }
    let ofFiles: [SiteList.Site] = ofTest.filter(\.key.pattern.call.kind.isOfFile)
    // Random faults find little in a single store: it has no peers, and a crash at a random time hits no call.
    if !ofFiles.isEmpty, Set(ofTest.flatMap(\.visits).map(all.node)).count == 1 { period = 4 }
    for node in nodes where rules.crashes[node] == [.kill, .powerLoss] {
      addLossAfterRecovery(of: node, at: ofFiles, of: all)
    }
    if rules.isOfSingleStore { statePlans = StatePlans(rules, all, hasFirstStart: hasFirstStart) }
    let states: [StateList.Entry] = statePlans?.states.entries ?? []
    let firstRoundCount: Int = statePlans?.states.firstRoundCount ?? 0
    add(states[..<firstRoundCount])
    for site in ofTest { add(site, of: all, in: .test) }
    for site in all.sites where hasFirstStart && site.key.isInSetup && site.key.pattern.call.kind.isOfFile {
      add(site, of: all, in: .firstStart)
    }
    let known: Set<SiteList.Key> = Set(ofTest.map(\.key))
    for replicas in ofFiles.map(\.key.replicas).uniqued() {
      let own: [SiteList.Site] = ofFiles.filter { $0.key.replicas == replicas }
      guard let busiest = own.max(by: { ($0.visits.count, $0.visits[0]) < ($1.visits.count, $1.visits[0]) }),
        let visit = all.lateVisit(of: busiest),
        let kind = rules.crashes[all.node(of: visit)]?.first
      else { continue }
      var plan: SimulationPlan = rules.base
      plan.options.script = [ScriptedFault(kind, at: all.trigger(at: visit, of: busiest), for: Self.downtime)]
      // If this crash is enough for a failure, its own seed reports that.
      var listing: SimulationPlan = plan
      listing.options.census = CensusRequest(states: rules.diskFaults.contains("tear") ? .counts : .none)
      guard let census = try list(listing) else { continue }
      let later = SiteList(census.limited(to: nodes.count), nodes: nodes) {
        $0.isAfterCrash && isOfVictim($0)
      }
      for site in later.sites where site.key.pattern.call.kind.isOfFile && !known.contains(site.key) {
        add(site, of: later, in: .recovery, after: plan.options.script)
      }
    }
    add(states[firstRoundCount...])
    if steps.isEmpty { return nil }
  }

  private mutating func add(_ states: ArraySlice<StateList.Entry>) {
    guard let statePlans else { return }
    for entry in states {
      trials.append(statePlans.trial(of: entry, seed: nextSeed))
      steps.append(.state(entry))
    }
  }

  /// A recovery often rewrites files, and is done before they are durable. The first call of a node's busiest site interrupts
  /// more of what the node has only begun than a late one.
  private mutating func addLossAfterRecovery(of node: String, at sites: [SiteList.Site], of list: SiteList) {
    func visits(of site: SiteList.Site) -> [Int] { site.visits.filter { list.node(of: $0) == node } }
    guard let site = sites.max(by: { visits(of: $0).count < visits(of: $1).count }),
      let visit = visits(of: site).first,
      list.hasUsedDisk(by: visit)
    else { return }
    var plan: SimulationPlan = rules.base
    plan.options.script = [
      ScriptedFault(.kill, at: list.trigger(at: visit, of: site), for: Self.downtime),
      ScriptedFault(.powerLoss, at: FaultTrigger(afterFirstRestart: Self.recoveryTime), for: Self.downtime),
    ]
    // The test may end first.
    if rules.mayEndEarly { plan.options.optionalFaults.append(.script) }
    plan.options.timeLimit = max(
      plan.options.timeLimit,
      .seconds(Int((list.census.visits[visit].time - .zero).milliseconds / 1000 + 1.3)))
    trials.append(
      SiteTrial(
        seed: nextSeed, site: "the end of a recovery in \(node)",
        fault: Fault.powerLoss.rawValue, isInFirstStart: false,
        followsExt4: !rules.diskFaults.contains("strict")))
    steps.append(.plan(plan))
  }

  private mutating func add(
    _ site: SiteList.Site, of list: SiteList, in stage: Stage, after earlier: [ScriptedFault] = []
  ) {
    guard let visit = stage == .recovery ? site.visits.first : list.lateVisit(of: site) else { return }
    func add(_ name: String, _ script: [ScriptedFault], end: Duration = .zero) {
      var plan: SimulationPlan = rules.base
      plan.options.script = earlier + script
      // The flag requires a power loss.
      if !plan.options.has(.powerLoss) { plan.conditions.disks?.isStrict = false }
      plan.options.timeLimit = max(plan.options.timeLimit, end)
      // Such a test may end before the crash that follows a disk error.
      if script.count > 1, rules.mayEndEarly { plan.options.optionalFaults.append(.script) }
      trials.append(
        SiteTrial(
          seed: nextSeed, site: list.name(of: site) + stage.rawValue, fault: name,
          isInFirstStart: stage == .firstStart,
          followsExt4: name == Fault.powerLoss.rawValue && plan.disks?.isStrict != true))
      steps.append(.plan(plan))
    }
    let crashes: [Fault] = rules.crashes[list.node(of: visit)] ?? []
    let hasStates: Bool = statePlans != nil && stage != .recovery
    for kind in crashes where !hasStates && (kind == .kill || list.hasUsedDisk(by: visit)) {
      var crash = ScriptedFault(kind, at: list.trigger(at: visit, of: site), for: Self.downtime)
      add(kind.rawValue, [crash])
      guard kind == .powerLoss, !rules.base.options.excludesTornWrites else { continue }
      for number in (0...list.census.visits[visit].stateCount).dropFirst(SavedState.nothing + 1).prefix(
        Self.stateLimit)
      {
        crash.state = number
        add(DiskFault.tear.rawValue, [crash])
      }
    }
    for (error, need) in [(Fault.fail, DiskUse.syncs), (.full, .allocates)]
    where stage == .test && rules.diskFaults.contains(error.rawValue) {
      guard let visit = list.lateVisit(of: site, needing: [need, .mayFail]) else { continue }
      var trigger: FaultTrigger = list.trigger(at: visit, of: site)
      let fault = ScriptedFault(error, at: trigger, for: error == .full ? Self.fullTime : nil)
      // The damage of an ignored error shows only when the node reads its disk again.
      let delay: Duration = (error == .full ? Self.fullTime : .zero) + .milliseconds(100)
      trigger.delay = delay...delay
      let crash: [ScriptedFault] = crashes.suffix(1).map {
        ScriptedFault($0, at: trigger, for: Self.downtime)
      }
      let crashTime: Duration = list.census.visits[visit].time - .zero + delay
      add(error.rawValue, [fault] + crash, end: .seconds(Int(crashTime.milliseconds / 1000 + 1.2)))
    }
  }

  private var nextSeed: UInt64 {
    let index = UInt64(steps.count)
    return period.map { index + index / ($0 - 1) + 2 } ?? index + 1
  }

  /// What a seed stands for.
  package enum Turn {
    case site(SimulationPlan)
    /// The plan that a swarm without sites has for this seed.
    case random(UInt64)
  }

  package func turn(of seed: UInt64) -> Turn {
    guard let index = index(of: seed) else { return .random(seed == 0 ? 0 : (seed - 1) / (period ?? 1) + 1) }
    guard index < steps.count else { return .random(Self.spareSeeds &+ index) }
    switch steps[Int(index)] {
    case .plan(let plan): return .site(plan)
    case .state(let entry): return .site(statePlans?.plan(of: entry) ?? rules.base)
    }
  }

  /// Whether a seed stands for a crash state.
  package func isState(_ seed: UInt64) -> Bool { state(of: seed) != nil }

  /// Nil unless a saved state can stand in for the seed's run up to its crash.
  package func shortcut(of seed: UInt64) -> StateTrial? {
    state(of: seed).flatMap { statePlans?.shortcut(to: $0) }
  }

  private func state(of seed: UInt64) -> StateList.Entry? {
    guard let index = index(of: seed), index < steps.count, case .state(let entry) = steps[Int(index)] else {
      return nil
    }
    return entry
  }

  /// The index among the steps, which may be beyond their end. Nil for a seed that is random from the start.
  private func index(of seed: UInt64) -> UInt64? {
    guard seed > 0 else { return nil }
    guard let period else { return seed - 1 }
    let (round, place) = (seed - 1).quotientAndRemainder(dividingBy: period)
    return place == 0 ? nil : seed - round - 2
  }
}

extension ScriptedFault {
  /// A fault of the node that makes a call.
  init(_ kind: Fault, at trigger: FaultTrigger, for duration: Duration?) {
    self.init(kind, of: ["it"], from: .zero, to: nil)
    self.trigger = trigger
    self.trigger?.duration = duration.map { $0...$0 }
  }
}
