import ArgumentParser
import EddyHistory
import EddyRegistry
import EddyRun
import EddyRunner
import EddySimulation

/// Makes the plan of each seed from the flags of `eddy simulate` and the target that they select.
struct Planner {
  let flags: PlanFlags
  let target: Target
  /// What the nodes guarantee. Of a program nothing is known, except that one with a data directory is durable.
  let promise: NodePromise
  /// The texts of the given options that apply to the target, by the options' names.
  let texts: [String: String]
  /// Sentences on flags that are ignored.
  let warnings: [Diagnostic]

  /// Makes the plan for a seed, by default the one given by the flags.
  ///
  /// Flags take precedence. Without them, transactions are checked for the model that the nodes guarantee, and a swarm
  /// chooses the rest from the seed.
  func plan(seed: UInt64? = nil) throws -> SimulationPlan {
    var texts = texts
    if let seed { texts[PlanOption.seed.name] = String(seed) }
    let (run, simulation) = (flags.run, flags.simulation)
    var plan: SimulationPlan
    do throws(OptionError) {
      plan = try SimulationPlan(texts)
      if run.consistencyModels == nil, let models = promise.models { plan.options.consistencyModels = models }
      if simulation.drawTiming {
        plan.drawTiming()
        try plan.apply(texts)
      }
      if simulation.isDrawn {
        plan =
          try plan.options.isSelfDriven ? drawSelfDriven(from: plan, texts) : drawWorkload(from: plan, texts)
        plan.makeDrawnFaultsOptional(given: texts)
      }
      // A swarm has decided about the kills that it has drawn.
      let areKillsGiven = !simulation.isDrawn || run.nemesis != nil || !run.fault.isEmpty
      if promise.needsDiskWhenKilled, plan.kills, areKillsGiven, !simulation.noDisk { plan.giveDisks() }
      plan.composePath = target.project?.path
      plan.nodeArguments = target.kind == .compose ? [] : flags.nodeArguments
      plan.programFlags = (target.project?.words ?? []) + flags.project.words + flags.programs.words
      // Without the flag, a replay would get a disk from a call of eddy-ctl.
      if target.kind == .compose, simulation.noDisk { plan.programFlags.append("--no-disk") }
      if let project = target.project { plan.options.spared = project.test.spared }
      try checkDisks(of: plan)
    } catch {
      throw ValidationError("\(error)")
    }
    try RunFlags.check(plan)
    try flags.checker.refuseOthers(than: plan.options.check.name)
    return plan
  }

  /// The plan of a swarm for a workload: what the flags do not give is drawn from the seed.
  private func drawWorkload(from asked: SimulationPlan, _ texts: [String: String])
    throws(OptionError) -> SimulationPlan
  {
    let options = asked.options
    // A swarm gives optional disks only for the kills that it draws itself.
    let areFaultsGiven = flags.run.nemesis != nil || !flags.run.fault.isEmpty
    let isDiskless = flags.simulation.noDisk || areFaultsGiven && asked.disks == nil && !asked.losesPower
    let promise = isDiskless ? promise.withoutOptionalDisk : promise
    func draw(_ seed: UInt64) -> SimulationPlan {
      .swarm(
        workload: options.workload, faults: promise.survivedFaults, models: options.consistencyModels,
        isDurable: promise.isDurable, isSafeWithoutDisk: promise.isSafeWithoutDisk, seed: seed)
    }
    var plan = flags.simulation.search ? .richest(seed: options.seed, draw) : draw(options.seed)
    let perNode = max(1, plan.options.concurrency / plan.options.nodes.count)
    drawPowerLoss(into: &plan, asked, promise)
    if target.kind == .program { plan.drawThreadOrder() }
    var defaults = [PlanOption.concurrency.name: "\(perNode)n"]
    if options.readOnlyNodes >= plan.options.nodes.count, texts[PlanOption.nodes.name] == nil {
      defaults[PlanOption.nodeCount.name] = "\(options.readOnlyNodes + 1)"
    }
    try plan.apply(texts.merging(defaults) { given, _ in given })
    // Only the built-in nodes are known to take any JSON as a value, and to survive lasting faults.
    let isBuiltIn =
      target.kind == .builtIn && options.workload != HandlerRegistry.own?.workload && !promise.isMinimal
    if isBuiltIn { plan.drawLongValues() }
    if isBuiltIn || flags.run.noHeal {
      plan.drawLastingFaults(isBuiltIn: isBuiltIn, mayGiveDisks: isBuiltIn && !flags.simulation.noDisk) {
        texts[$0.name] != nil
      }
    }
    if isBuiltIn, !areFaultsGiven {
      let hasDisks = promise.isDurable && plan.disks != nil
      plan.drawRestarts(
        survivesKills: hasDisks || promise.lossWhenKilled == nil,
        survivesWipes: hasDisks && promise.isSafeWithoutDisk,
        isLivenessGiven: texts[PlanOption.liveness.name] != nil)
    }
    if plan.options.keepsFaults, promise.waitsForReplica, texts[PlanOption.liveness.name] == nil {
      plan.options.livenessBound = nil
    }
    return plan
  }
}
