import EddyCheckers
import EddyHistory
import EddyTiming

/// Turns each state of a ``StateList`` into the plan of a run that crashes into it.
struct StatePlans {
  /// The operations that a run needs so that each kind succeeds, and those after a crash if there is no final read.
  private static let operationCount: (least: Double, afterCrash: Double) = (10, 20)

  private let base: SimulationPlan
  private let sites: SiteList
  private let names: [String]
  private let mayKill: Bool
  private let hasFinalReads: Bool
  let states: StateList

  /// - Parameter sites: Those of a run of one node, whose census has saved the states.
  init(_ rules: SiteWalk.Rules, _ sites: SiteList, hasFirstStart: Bool) {
    (base, self.sites) = (rules.base, sites)
    let options: TestOptions = rules.base.options
    let crashes: [Fault] = rules.crashes[options.nodes[0]] ?? []
    names = sites.sites.map { sites.name(of: $0) + ($0.key.isInSetup ? " during setup" : "") }
    mayKill = crashes.contains(.kill)
    hasFinalReads = options.hasFinalOperations
    states = StateList(of: sites, isOfCommand: options.isSelfDriven) {
      (site: SiteList.Site, point: CrashPoint, state: SavedState) -> Bool in
      guard !site.key.isInSetup || hasFirstStart && site.key.pattern.call.kind.isOfFile else { return false }
      if state.number == SavedState.everything, crashes.contains(.kill) {
        return point.hasUsedDisk || rules.base.disks?.isStrict != true
      }
      return crashes.contains(.powerLoss) && point.hasUsedDisk
        && (state.number <= SavedState.nothing || !options.excludesTornWrites)
    }
  }

  private var isStrict: Bool { base.disks?.isStrict == true }

  /// `--disk-faults strict` requires a power loss, so it has one that keeps everything in place of a kill.
  private func isKill(_ entry: StateList.Entry) -> Bool {
    entry.state.number == SavedState.everything && mayKill && !isStrict
  }

  func trial(of entry: StateList.Entry, seed: UInt64) -> SiteTrial {
    let fault: String =
      entry.state.number > SavedState.nothing
      ? DiskFault.tear.rawValue : (isKill(entry) ? Fault.kill : .powerLoss).rawValue
    var trial = SiteTrial(
      seed: seed, site: names[entry.site], fault: fault,
      isInFirstStart: sites.sites[entry.site].key.isInSetup,
      followsExt4: !isKill(entry) && !isStrict)
    trial.isState = true
    return trial
  }

  private func trigger(of entry: StateList.Entry) -> FaultTrigger {
    let point: CallCensus.Point = sites.census.points[entry.point]
    var trigger: FaultTrigger = sites.trigger(at: point.visit, of: sites.sites[entry.site])
    trigger.isEntering = point.crash.isEntering
    if base.options.isSelfDriven { trigger.node = nil }
    return trigger
  }

  func plan(of entry: StateList.Entry) -> SimulationPlan {
    var plan: SimulationPlan = base
    var fault = ScriptedFault(
      isKill(entry) ? .kill : .powerLoss, at: trigger(of: entry),
      for: base.options.isSelfDriven ? nil : SiteWalk.downtime)
    let visit: CallCensus.Visit = sites.census.visits[sites.census.points[entry.point].visit]
    // Without a state, a power loss comes only after a synchronous write has ended.
    let isPlain: Bool =
      entry.state.number == SavedState.nothing
      && !(visit.disk.contains(.syncs) && fault.trigger?.event.call == .write)
    if !isKill(entry), !isPlain { fault.state = entry.state.number }
    plan.options.script = [fault]
    guard !base.options.isSelfDriven, base.options.rate > 0 else { return plan }
    // What the crash has left shows in the next reads, so the rest of the workload would only cost time.
    let isInSetup: Bool = sites.sites[entry.site].key.isInSetup
    let time: Double = isInSetup ? 0 : (sites.census.points[entry.point].time - .zero).milliseconds / 1000
    let rest: Double = hasFinalReads ? 0 : Self.operationCount.afterCrash / base.options.rate
    let end: Double = max(time + rest, Self.operationCount.least / base.options.rate)
    plan.options.timeLimit = .milliseconds((Int(end * 50) + 2) * 20)
    return plan
  }

  /// Nil if the state depends on files that are not on the disk, so that only a whole run can reach it.
  func shortcut(to entry: StateList.Entry) -> StateTrial? {
    guard entry.state.number != SavedState.everything || sites.census.callsOffDisk.isEmpty else { return nil }
    return StateTrial(
      point: entry.point, state: entry.state, output: sites.census.points[entry.point].crash.output,
      ordinal: trigger(of: entry).ordinals?.lowerBound ?? 1)
  }
}

extension TestOptions {
  var hasFinalOperations: Bool {
    WorkloadRegistry.workload(self)?.makeFinalOperations(for: ClientThread(index: 0, count: 1, process: 0))
      != nil
  }
}
