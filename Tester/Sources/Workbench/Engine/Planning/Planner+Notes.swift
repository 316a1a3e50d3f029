import EddyCheckers
package import EddyHistory
import EddyNetwork
import EddyProcessCluster
import EddyRegistry
package import EddyRun
import EddyRunner
import EddyServices
import EddySimulatedRuns

// What the console says about the target and about flags without an effect.

extension Planner {
  /// The first line of the output: what is being tested.
  func heading(_ plan: SimulationPlan) -> String {
    let workload = plan.options.workload
    let origin = request.workload == nil && ThisProgram.workloads.isEmpty ? " (the default workload)" : ""
    let programs = request.programs.bins.enumerated(limit: 4)
    switch target {
    case .builtIn: return "Testing the built-in nodes of \(workload)\(origin)."
    case .program: return "Testing \(programs) with the workload \(workload)\(origin)."
    case .selfDrivenProgram: return "Testing \(programs) with --check \(plan.options.check.name ?? "none")."
    case .compose(let project, _):
      let composition = project.test.composition
      if request.project.crash != nil {
        return "Crashing \((request.project.run ?? "").shellQuoted) on private copies of your files."
      }
      if hasNoServices {
        return
          "Testing \((request.project.suite ?? request.project.run ?? "").shellQuoted) on the host, without services."
      }
      let commands = composition.templates.reduce(0) { $0 + $1.commands.count }
      let services: Int = composition.services.count - (composition.hostCommand == nil ? 0 : 1)
      let place: String = composition.hostCommand != nil && commands == 1 ? " on the host" : ""
      return
        "Testing the Compose project \(composition.name) (\(composition.files.joined(separator: ", "))): "
        + "\(services.counted("service")), \(commands.counted("test command"))\(place)."
    }
  }

  /// Notes on the Compose file, and on what a plan requires beyond the guarantees of built-in nodes.
  func notes(on outcome: SimulationOutcome, of target: Target) -> [Diagnostic] {
    let plan = outcome.plan
    if target.kind == .builtIn {
      return promise.notes(on: plan, areModelsGiven: request.has(.consistencyModels))
    }
    guard let composition = target.project?.test.composition else { return [] }
    let notes: [Diagnostic] = composition.notes
    if request.project.suite != nil || runsCommandAlone { return notes }
    if request.project.run != nil, outcome.hasFailedByConnectionError {
      let advice: String =
        "The suite reported a connection error, which a fault may cause in a correct system too. "
        + "To report only wrong answers and failures to recover, use --suite instead of --run and the fault flags."
      return notes + [Diagnostic.fixedNote(.plan, advice)]
    }
    // Such a test causes its own faults.
    let hasActions: Bool = outcome.run.testRecord.observations.contains { $0.action != nil }
    if hasActions || outcome.unmetNeed != nil { return notes }
    if RunCondition.all(in: plan).contains(where: \.isFault) { return notes }
    let hasFaults =
      !plan.options.faults.isEmpty || !plan.options.script.isEmpty
      || plan.disks?.faultNames.isEmpty == false || plan.options.longPause != nil
    // --shrink may have removed all faults that the flags request.
    let areRequested =
      request.has(.nemesis) || request.has(.fault) || texts[PlanOption.diskFaults.name] != nil
    let hasUpgrade: Bool = composition.services.contains { $0.previous != nil }
    if hasFaults || request.isDrawn || areRequested && hasUpgrade { return notes }
    if request.hasFixedFlags { return notes }
    let advice =
      areRequested
      ? "This run has no faults."
      : "No faults were requested. Add --swarm for random faults, or choose them with --nemesis or --fault."
    return notes + [Diagnostic.fixedNote(.faultAdvice, advice)]
  }

  /// Rejects the flags without which the run would test less than the user thinks.
  func rejectIdleFlags(of plan: SimulationPlan) throws {
    let names: [String] = plan.options.nodes
    if texts[PlanOption.nodes.name] != nil, target.project == nil, names.count == 1,
      let count = Int(names[0]), count > 1
    {
      throw UsageError("--nodes takes names. To run \(count) nodes, use --node-count \(count)")
    }
    if runsCommandAlone, !request.project.asGiven, texts[PlanOption.latency.name] != nil {
      throw UsageError("--latency applies only between services, and not to loopback")
    }
    guard !request.isDrawn else { return }
    if let problem = target.program?.problem(for: names) { throw UsageError("--bin: \(problem)") }
    // Each describes a fault. Replay commands leave out those that have lost their fault.
    for option in [
      PlanOption.partitions, .nemesisTarget, .atCalls, .clockJumpTarget, .keepWrites, .processingDelay,
    ]
    where texts[option.name] != nil {
      if let missing = option.missingPrerequisite(in: plan) {
        throw UsageError("--\(option.name) requires \(missing)")
      }
    }
  }

  /// A warning for each given flag that has no effect on a plan.
  func warnings(on plan: SimulationPlan) -> [Diagnostic] {
    let given = PlanOption.all.filter { texts[$0.name] != nil && $0.scope.targets.contains(target.kind) }
    var warnings =
      warnings
      + given.flatMap { option in
        let isDecidedByFlags = option.name == PlanOption.partitions.name && request.has(.nemesis)
        // Like a swarm, `eddy crash` chooses the fault of each seed.
        let limitsCrashes: Bool = option.name == PlanOption.excludeFaults.name && request.project.crash != nil
        return PlanOption.warnings(
          on: [option], in: plan,
          isDrawn: request.isDrawn && !isDecidedByFlags || limitsChosenDelays(option) || limitsCrashes)
      }
    // A swarm can draw the number of nodes.
    if request.isDrawn, !request.has(.nemesis), plan.options.nodes.count == 1,
      texts[PlanOption.partitions.name] != nil,
      target.project != nil || [PlanOption.nodeCount, .nodes].contains(where: { texts[$0.name] != nil })
    {
      warnings.append(PlanOption.partitions.warning(because: "requires at least two nodes"))
    }
    if target.project?.test.composition.templates.isEmpty == true {
      warnings += given.filter(\.shapesLoad).map {
        $0.warning(because: "applies only to test commands, and this test has none")
      }
    }
    // The replay command of a swarm has these flags too.
    if runsCommandAlone, !request.project.asGiven {
      let once: String = "applies only to repeated test commands, and --run runs its command once"
      let unused: [(PlanOption, String)] = [
        (.rate, once), (.concurrency, once),
        (.operations, once),
      ]
      warnings += unused.filter { texts[$0.0.name] != nil }.map { $0.0.warning(because: $0.1) }
    }
    if target.kind == .builtIn, !promise.isDurable, plan.options.workload != HandlerRegistry.own?.workload {
      let reason =
        "applies only to nodes that use a disk, and the built-in \(plan.options.workload) nodes do not"
      warnings += [PlanOption.disk, .diskLatency, .diskFaults].filter { texts[$0.name] != nil }.map {
        $0.warning(because: reason)
      }
    }
    return warnings
  }
}

extension SimulationOutcome {
  /// Whether a driver has failed under faults, and printed the error of a connection or a lookup.
  fileprivate var hasFailedByConnectionError: Bool {
    guard run.effectiveFaultCount > 0 else { return false }
    let failed: [CommandRun] = run.testRecord.commands.filter { $0.isDriver && $0.failure != nil }
    return failed.flatMap(\.output).contains { $0.reportsConnectionError || $0.reportsUnknownHost }
  }
}

extension PlanOption {
  /// - Parameter reason: The rest of a sentence whose subject is the flag.
  func warning(because reason: String) -> Diagnostic {
    .warning(.unusedFlag, "--\(name) has no effect: it \(reason).", about: name, reason)
  }

  /// A warning for each of the given options that has no effect on a plan.
  ///
  /// - Parameter isDrawn: Whether other seeds have other faults, for which the option may matter.
  package static func warnings(on given: [PlanOption], in plan: SimulationPlan, isDrawn: Bool = false)
    -> [Diagnostic]
  {
    given.compactMap { option in
      if option.name == noDisk.name, plan.disks != nil {
        return option.warning(because: "is overridden by the disk flags")
      }
      let isOnlyStall: Bool =
        !isDrawn && plan.options.faults == [.stall] && plan.options.optionalFaults.isEmpty
      if isOnlyStall, [nemesisInterval.name, nemesisTarget.name].contains(option.name) {
        return option.warning(because: "does not apply to the fault stall")
      }
      let needsLatency = [latencyDistribution.name, linkSpread.name].contains(option.name)
      let missing =
        needsLatency && plan.options.latency.mean == 0 ? "--latency" : option.missingPrerequisite(in: plan)
      return (option.mismatch(with: plan) ?? (isDrawn ? nil : missing.map { "requires \($0)" })).map(
        option.warning)
    }
  }
}
