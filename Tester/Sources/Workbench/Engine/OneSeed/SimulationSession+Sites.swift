import EddyCheckers
import EddyHistory
import EddyRun

extension SimulationSession {
  /// Prints the seed and the `--fault` of each crash that a swarm aims at a site.
  func listSites() throws -> TestResult {
    guard let sites = planner.sites else {
      observer.print("This swarm has no sites: \(try reasonForNoSites()).")
      return TestResult(.valid)
    }
    guard !sites.trials.isEmpty else {
      observer.print(SiteWalk.failureNote)
      return TestResult(.invalid)
    }
    observer.print("seed  fault")
    for trial in sites.trials {
      let plan: SimulationPlan = try planner.plan(seed: trial.seed)
      let seed: String = "\(trial.seed) ".padded(to: 6)
      observer.report("\(seed)\(PlanOption.fault.text(plan) ?? "")")
    }
    return TestResult(.valid)
  }

  private func reasonForNoSites() throws -> String {
    if let option = Swarm.optionsAgainstSites.first(where: { planner.texts[$0.name] != nil }) {
      return "--\(option.name) chooses its faults"
    }
    if request.swarmMode == .search { return "--search has only random seeds" }
    if request.skippedSites == .all { return "--skip-sites leaves out all" }
    if try planner.siteRules() != nil {
      return "no program that it may crash changes a file or sends to a peer"
    }
    return "it crashes only programs that use their data directory, and services that may be killed"
  }
}

extension SiteWalk {
  static let failureNote: String =
    "The test fails without faults, so the swarm has no sites. Seed 2 shows that failure."
}
