import EddyHistory
import EddyRegistry
import EddyRun
import EddyRunner
import EddyServices
import EddySimulatedRuns

/// Makes the plan of each seed from a request and the target that it selects.
struct Planner {
  var request: TestRequest
  let target: Target
  /// What the built-in nodes guarantee.
  let promise: NodePromise
  /// The texts of the given options that apply to the target, by the options' names.
  let texts: [String: String]
  /// Sentences on flags that are ignored.
  let warnings: [Diagnostic]
  /// Set before the first run if ``fitsFaultsToSuite``.
  var suiteTiming: SuiteTiming?
  /// Whether the program writes to `EDDY_DATA_DIR`. Set before the first run if ``needsDataTrial``.
  var writesData = false
  /// Set before the first run if a swarm has sites.
  var sites: SiteWalk?

  /// The names of the failures that do not count for the verdict.
  var knownFailures: [String] {
    let ofProject: [String] = target.project?.test.composition.knownFailures ?? []
    return (ofProject + request.knownFailures).uniqued().sorted()
  }

  /// Whether a swarm places its faults within the suite of `--run`.
  var fitsFaultsToSuite: Bool {
    request.isDrawn && request.project.run != nil && !runsCommandAlone
      && Swarm.placingOptions.allSatisfy { texts[$0.name] == nil }
  }

  /// Whether `--swarm` has no seeds, and may therefore check all crash states of a single store.
  var checksAllStates: Bool {
    guard !request.isSweep, !request.has(.seed), !request.listsFaults, request.testCount == 1 else {
      return false
    }
    return (try? siteRules())?.isOfSingleStore == true
  }

  /// The lines beside the verdict of a command that may not test what its user expects.
  var linesOnDefaultTarget: [String] {
    if runsProgramAlone {
      let line: String = (request.programs.bins + request.nodeArguments).map(\.shellQuoted).joined(
        separator: " ")
      return [
        "--bin starts a program in an empty directory. To run it in this one and see its output, use: eddy simulate --run \(line.shellQuoted)"
      ]
    }
    guard target.kind == .builtIn, request.workload == nil, ThisProgram.workloads.isEmpty else { return [] }
    return [
      "Tested Eddy's built-in \(WorkloadRegistry.standard) nodes. To test your code, pass a Compose file or --bin."
    ]
  }

  /// Makes the plan for a seed, by default the one given by the flags.
  ///
  /// Flags take precedence. Without them, transactions are checked for the model that the nodes guarantee, and a swarm
  /// chooses the rest from the seed.
  func plan(seed: UInt64? = nil) throws -> SimulationPlan {
    guard let sites else { return try drawPlan(seed: seed) }
    let seed: UInt64 = try seed ?? drawPlan(seed: nil).seed
    var plan: SimulationPlan
    switch sites.turn(of: seed) {
    case .site(let own): plan = own
    case .random(let other): plan = try drawPlan(seed: other)
    }
    plan.selectingSeed = seed
    return plan
  }

  /// What a swarm may do at the sites of the programs; nil if it has none.
  func siteRules() throws(OptionError) -> SiteWalk.Rules? {
    guard let mode = request.swarmMode, request.skippedSites != .all,
      !request.hasFixedFlags
    else {
      return nil
    }
    return try Swarm(mode, target: swarmTarget, asked: askedPlan(texts), given: texts).siteRules()
  }

  private func askedPlan(_ texts: [String: String]) throws(OptionError) -> SimulationPlan {
    var plan = try SimulationPlan(texts)
    if !request.has(.consistencyModels), let models = promise.models {
      plan.options.consistencyModels = models
    }
    describeTarget(in: &plan)
    return plan
  }

  private func drawPlan(seed: UInt64?) throws -> SimulationPlan {
    var texts = texts
    if let seed { texts[PlanOption.seed.name] = String(seed) }
    var plan: SimulationPlan
    do throws(OptionError) {
      plan = try askedPlan(texts)
      if let mode = request.swarmMode {
        plan = try Swarm(mode, target: swarmTarget, asked: plan, given: texts).plan()
        describeTarget(in: &plan)
      } else {
        chooseSchedule(of: &plan)
      }
      simplifyFirstDelays(of: &plan)
      // A swarm has decided about the kills that it has drawn.
      let areKillsGiven = !request.isDrawn || request.has(.nemesis) || request.has(.fault)
      if promise.isDurable, plan.kills, areKillsGiven, !request.withholdsDisks { plan.giveDisks() }
      // With `--disk`, a replay needs no trial, which could have another result after shrinking.
      if writesData, plan.disks != nil { plan.giveDisks() }
      if !mayUseDisks(in: plan), plan.conditions.disks == nil, plan.options.controlNeeds.isEmpty {
        plan.removeDisks()
      }
      try checkDisks(of: plan)
    } catch {
      throw UsageError("\(error)")
    }
    try plan.checkOptions()
    if let conflict = CheckerRegistry.conflict(of: request.texts.keys, with: plan.options.check.name) {
      throw UsageError(conflict)
    }
    return plan
  }

  private func describeTarget(in plan: inout SimulationPlan) {
    plan.composePath = target.project?.path
    plan.nodeArguments = target.kind.hasServices ? [] : request.nodeArguments
    plan.programFlags = (target.project?.words ?? []) + request.project.words + request.programs.words
    if target.kind.hasServices {
      // A known failure of a test command lets the run continue, so a replay needs it.
      plan.programFlags += request.knownFailures.flatMap { ["--known-failure", $0] }
    }
    // Without the flag, a replay would get `EDDY_DATA_DIR`, or a disk from a call of eddy-ctl.
    if target.kind.runsPrograms, request.withholdsDisks { plan.programFlags.append("--no-disk") }
    // Shrinking may remove the schedule that the seed has chosen.
    if hasNoServices { plan.programFlags.append("--as-given") }
    plan.options.hasFixedFlags = request.hasFixedFlags
    plan.options.isOneCommand = runsCommandAlone || runsProgramAlone
    if let project = target.project { plan.options.spared = project.test.spared }
  }

  private var swarmTarget: SwarmTarget {
    var known = SwarmTarget()
    known.hasDataDirectories = hasDataDirectories
    known.project = target.project?.test.structure
    known.project?.suiteTiming = suiteTiming
    let services: [ServiceDefinition] = target.project?.test.composition.services ?? []
    known.project?.keptContainers = services.filter(\.hasUnknownVolumes).map(\.name)
    known.nodes.survivesKills = target.kind == .builtIn ? promise.lossWhenKilled == nil : hasDataDirectories
    known.nodes.isDurable = promise.isDurable
    known.nodes.isSafeWithoutDisk = promise.isSafeWithoutDisk
    known.nodes.waitsForReplica = promise.waitsForReplica
    let isCustom: Bool =
      (request.workload ?? WorkloadRegistry.standard) == HandlerRegistry.own?.workload
    known.nodes.isHardened = target.kind == .builtIn && !isCustom && !promise.isMinimal
    return known
  }
}
