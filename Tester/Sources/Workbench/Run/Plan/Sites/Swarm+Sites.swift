import EddyHistory
import EddyTiming

extension Swarm {
  /// With any of these, the user decides which faults there are, or when.
  package static let optionsAgainstSites: [PlanOption] = [
    .nemesis, .fault, .nemesisDelay, .atCalls, .noHeal, .faults, .withoutFaults,
  ]

  /// Nil if the swarm may crash no program at a call.
  package func siteRules() throws(OptionError) -> SiteWalk.Rules? {
    guard mode == .swarm, asked.target.runsPrograms, !asked.options.isOneCommand,
      !Self.optionsAgainstSites.contains(where: { isGiven($0) })
    else { return nil }
    var base: SimulationPlan = asked
    if base.target.hasWorkload { try setLoadForSites(in: &base) }
    base.options.seed = 1
    var crashes: [String: [Fault]] = [:]
    for fault in [Fault.kill, .powerLoss] {
      for node in base.options.targets(of: fault).map({ base.options.nodes[$0] }) where maySuffer(fault, node)
      {
        crashes[node, default: []].append(fault)
      }
    }
    guard !crashes.isEmpty else { return nil }
    let isSingle: Bool = base.target.hasWorkload && base.options.nodes.count == 1 && !isGiven(.noDisk)
    if isSingle || crashes.values.contains(where: { $0.contains(.powerLoss) }) { base.giveDisks() }
    base.conditions.disks?.faultNames.removeAll { $0 != "slow" && $0 != "strict" }
    return SiteWalk.Rules(
      base: base, crashes: crashes, diskFaults: asked.disks?.faultNames ?? [],
      mayEndEarly: !asked.target.hasWorkload)
  }

  private func maySuffer(_ fault: Fault, _ node: String) -> Bool {
    if fault == .powerLoss, isGiven(.noDisk) || !target.hasDataDirectories { return false }
    guard let project = target.project else { return target.hasDataDirectories }
    // A test that runs only once would die with its service.
    if clients.contains(node), project.isSuite || project.endsWithService { return false }
    return fault == .kill || project.writers.contains(node)
  }

  /// A short run of about 100 operations. A client whose node crashes waits for 5 s, so others must go on.
  private func setLoadForSites(in plan: inout SimulationPlan) throws(OptionError) {
    try change(&plan) {
      ($0.options.nodes, $0.options.rate) = (TestOptions.nodeNames(max(3, $0.options.readOnlyNodes + 1)), 20)
    }
    try change(&plan) {
      let pairs: Int = 2 * $0.options.nodes.count
      let isSingle: Bool = $0.options.nodes.count == 1
      if isSingle, PlanOption.finalReads.matters(to: $0) { $0.options.finalReads = true }
      // Each client does the final reads, which are much of the cost of a crash state.
      $0.options.concurrency = isSingle && $0.options.hasFinalOperations ? 4 : (23 + pairs) / pairs * pairs
      // Otherwise only the first of many registers has readers.
      if $0.options.workload == LinKVWorkload.name { $0.options.keyCount = 2 }
      $0.options.timeLimit = .seconds(Int(min(60, max(5, 100 / $0.options.rate))))
    }
  }
}
