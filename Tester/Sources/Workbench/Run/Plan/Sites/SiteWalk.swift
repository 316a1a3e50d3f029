package import EddyCheckers
import EddyHistory
import EddyTiming

/// The seeds of a swarm that each inject one fault at one site of the programs.
///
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
  }

  private enum Stage: String {
    case test = ""
    case firstStart = " during setup"
    case recovery = " during recovery"
  }

  private static let downtime: Duration = .milliseconds(10)
  private static let recoveryTime: Duration = .milliseconds(100)
  private static let fullTime: Duration = .seconds(1)
  /// The seeds that are left when all sites are done take their random plans from here on.
  private static let spareSeeds: UInt64 = 1 << 32

  private let rules: Rules
  private var plans: [SimulationPlan] = []
  /// Empty if the run without faults has failed. That run is then the only plan.
  package private(set) var trials: [SiteTrial] = []
  /// One in this many seeds is random from the start.
  private var period: UInt64 = 2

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
    guard let census = try list(rules.base) else {
      plans = [rules.base]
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
      guard let census = try list(plan) else { continue }
      let later = SiteList(census.limited(to: nodes.count), nodes: nodes) {
        $0.isAfterCrash && isOfVictim($0)
      }
      for site in later.sites where site.key.pattern.call.kind.isOfFile && !known.contains(site.key) {
        add(site, of: later, in: .recovery, after: plan.options.script)
      }
    }
    if plans.isEmpty { return nil }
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
    plan.conditions.disks?.faultNames += rules.diskFaults.filter { $0 == "strict" }
    trials.append(
      SiteTrial(
        seed: seed(ofPlan: plans.count), site: "the end of a recovery in \(node)",
        fault: Fault.powerLoss.rawValue, isInFirstStart: false,
        followsExt4: !rules.diskFaults.contains("strict")))
    plans.append(plan)
  }

  private mutating func add(
    _ site: SiteList.Site, of list: SiteList, in stage: Stage, after earlier: [ScriptedFault] = []
  ) {
    guard let visit = stage == .recovery ? site.visits.first : list.lateVisit(of: site) else { return }
    func add(_ name: String, _ script: [ScriptedFault], diskFaults: [String] = [], end: Duration = .zero) {
      var plan: SimulationPlan = rules.base
      plan.options.script = earlier + script
      plan.conditions.disks?.faultNames += diskFaults
      plan.options.timeLimit = max(plan.options.timeLimit, end)
      // Such a test may end before the crash that follows a disk error.
      if script.count > 1, rules.mayEndEarly { plan.options.optionalFaults.append(.script) }
      trials.append(
        SiteTrial(
          seed: seed(ofPlan: plans.count), site: list.name(of: site) + stage.rawValue, fault: name,
          isInFirstStart: stage == .firstStart,
          followsExt4: name == Fault.powerLoss.rawValue && !diskFaults.contains("strict")))
      plans.append(plan)
    }
    let strict: [String] = rules.diskFaults.filter { $0 == "strict" }
    let crashes: [Fault] = rules.crashes[list.node(of: visit)] ?? []
    for kind in crashes where kind == .kill || list.hasUsedDisk(by: visit) {
      let crash: [ScriptedFault] = [
        ScriptedFault(kind, at: list.trigger(at: visit, of: site), for: Self.downtime)
      ]
      add(kind.rawValue, crash, diskFaults: kind == .powerLoss ? strict : [])
      if kind == .powerLoss, rules.diskFaults.contains("tear") {
        add("tear", crash, diskFaults: ["tear"] + strict)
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

  private func seed(ofPlan index: Int) -> UInt64 { UInt64(index) + UInt64(index) / (period - 1) + 2 }

  /// What a seed stands for.
  package enum Turn {
    case site(SimulationPlan)
    /// The plan that a swarm without sites has for this seed.
    case random(UInt64)
  }

  package func turn(of seed: UInt64) -> Turn {
    guard seed > 0 else { return .random(0) }
    let (round, place) = (seed - 1).quotientAndRemainder(dividingBy: period)
    guard place > 0 else { return .random(round + 1) }
    let index: UInt64 = seed - round - 2
    return index < plans.count ? .site(plans[Int(index)]) : .random(Self.spareSeeds &+ index)
  }
}

extension ScriptedFault {
  /// A fault of the node that makes a call.
  fileprivate init(_ kind: Fault, at trigger: FaultTrigger, for duration: Duration?) {
    self.init(kind, of: ["it"], from: .zero, to: nil)
    self.trigger = trigger
    self.trigger?.duration = duration.map { $0...$0 }
  }
}
