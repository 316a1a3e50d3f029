import ArgumentParser
import EddyCheckers
import EddyHistory
import EddyRun

extension SimulationSession {
  /// Prints the seed and the `--fault` of each crash that a swarm aims at a site.
  func listSites() throws {
    try exitIfNoSeedCanRun()
    guard let sites = planner.sites else {
      return console.print("This swarm has no sites: \(try reasonForNoSites()).")
    }
    guard !sites.trials.isEmpty else {
      console.print(SiteWalk.failureNote)
      throw ExitCode(Validity.invalid)
    }
    console.print("seed  fault")
    for trial in sites.trials {
      let plan: SimulationPlan = try planner.plan(seed: trial.seed)
      let seed: String = "\(trial.seed) ".padded(to: 6)
      let note: String = trial.fault == "tear" ? " (with torn writes)" : ""
      console.report("\(seed)\(PlanOption.fault.text(plan) ?? "")\(note)")
    }
  }

  private func reasonForNoSites() throws -> String {
    if let option = Swarm.optionsAgainstSites.first(where: { planner.texts[$0.name] != nil }) {
      return "--\(option.name) chooses its faults"
    }
    if flags.simulation.search { return "--search has only random seeds" }
    if flags.simulation.skipSites == .all { return "--skip-sites leaves out all" }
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
