import ArgumentParser
import EddyRegistry
import EddyRun
import EddySimulation

/// The flags that define a plan: those of runs, of simulations and of the nodes.
struct PlanFlags: ParsableArguments {
  @OptionGroup var run: RunFlags
  @OptionGroup var simulation: SimulationFlags
  @OptionGroup var programs: ProgramFlags
  @OptionGroup var project: ProjectFlags
  @OptionGroup var judge: JudgeFlags

  @Argument(
    help: ArgumentHelp(
      """
      A Compose file; or the arguments of the program that --bin names, or the flags of Eddy's own nodes. Put -- before \
      those that begin with a dash. {dir} stands for a directory of the program's own, as for 'eddy test'.
      """, valueName: "node-flags"))
  var nodeArguments: [String] = []

  func validate() throws {
    if composePath == nil, let flag = project.words.first {
      throw ValidationError(
        "\(flag) is for the services of a Compose file: eddy simulate compose.yaml \(flag) …")
    }
    if !hasPrograms { try programs.checkWithoutPrograms() }
  }

  /// The promise of the nodes that the flags select; an empty promise if there are no such nodes, which is
  /// refused elsewhere. Of a program nothing is known, but that one with a directory of its own is durable.
  func promise(of workload: String) -> NodePromise {
    if composePath != nil { return NodePromise() }
    if programs.bin != nil { return programs.promise(arguments: nodeArguments) }
    if workload == HandlerRegistry.own?.workload {
      return NodePromise(lossWhenKilled: "nodes may lose what they know, unless they have disks: --disk.")
    }
    return (try? HandlerRegistry.flags(workload, arguments: nodeArguments))?.promise ?? NodePromise()
  }

  /// The texts of the options that are given, by their names.
  func texts() throws -> [String: String] {
    var texts = try run.texts().merging(PlanArgument.texts(of: simulation)) { first, _ in first }
      .merging(judge.texts) { first, _ in first }
    try adaptToSelfDriven(&texts)
    return texts
  }

  /// Makes the plan for a seed, by default the one given by the flags. For many plans `given` is made once.
  ///
  /// Flags take precedence. Without them, transactions are checked for the nodes' promise, and a swarm draws
  /// the rest from the seed.
  func plan(seed: UInt64? = nil, _ given: [String: String]? = nil) throws -> SimulationPlan {
    var texts = try given ?? texts()
    if let seed { texts[PlanOption.seed.name] = String(seed) }
    let checked: SimulationPlan
    do throws(OptionError) {
      var plan = try SimulationPlan(texts)
      let promise = promise(of: plan.options.workload)
      if run.consistencyModels == nil, let models = promise.models { plan.options.consistencyModels = models }
      if simulation.drawTiming {
        plan.drawTiming()
        try plan.apply(texts)
      }
      if simulation.isDrawn { plan = try draw(from: plan, texts, promise) }
      // A swarm has decided about the kills that it has drawn.
      let areKillsGiven = !simulation.isDrawn || run.nemesis != nil || !run.fault.isEmpty
      if promise.needsDiskWhenKilled, plan.kills, areKillsGiven, !simulation.noDisk { plan.giveDisks() }
      plan.nodeArguments = composePath == nil ? nodeArguments : []
      plan.programFlags = (composePath.map { [$0] } ?? []) + project.words + programs.words
      if let project = try? readProject() { plan.options.spared = project.test.spared }
      if !hasPrograms, plan.conditions.clockJump > 0 {
        throw OptionError("--clock-jump is for programs: Eddy's own nodes read no wall clock")
      }
      try checkDisks(of: plan, promise)
      checked = plan
    } catch {
      throw ValidationError("\(error)")
    }
    try RunFlags.check(checked)
    if hasPrograms { try run.checkForPrograms() }
    try judge.refuseOthers(than: checked.options.judge.name)
    return checked
  }

  /// The plan of a swarm: what the flags do not give is drawn from the seed.
  private func draw(from asked: SimulationPlan, _ texts: [String: String], _ promise: NodePromise)
    throws(OptionError) -> SimulationPlan
  {
    let options = asked.options
    // A swarm gives optional disks only for the kills that it draws itself.
    let areFaultsGiven = run.nemesis != nil || !run.fault.isEmpty
    let isDiskless = simulation.noDisk || areFaultsGiven && asked.disks == nil && !asked.losesPower
    let promise = isDiskless ? promise.withoutOptionalDisk : promise
    func draw(_ seed: UInt64) -> SimulationPlan {
      if options.isSelfDriven { return drawSelfDriven(from: asked, seed: seed) }
      return .swarm(
        workload: options.workload, faults: promise.survivedFaults, models: options.consistencyModels,
        isDurable: promise.isDurable, isSafeWithoutDisk: promise.isSafeWithoutDisk, seed: seed)
    }
    var plan = simulation.search ? .richest(seed: options.seed, draw) : draw(options.seed)
    guard !options.isSelfDriven else {
      try plan.apply(texts)
      return plan
    }
    let perNode = max(1, plan.options.concurrency / plan.options.nodes.count)
    drawPowerLoss(into: &plan, asked, promise)
    var defaults = [PlanOption.concurrency.name: "\(perNode)n"]
    if options.readOnlyNodes >= plan.options.nodes.count, texts[PlanOption.nodes.name] == nil {
      defaults[PlanOption.nodeCount.name] = "\(options.readOnlyNodes + 1)"
    }
    try plan.apply(texts.merging(defaults) { given, _ in given })
    // Only the built-in nodes are known to take any JSON as a value, and to survive lasting faults.
    let isBuiltIn = programs.bin == nil && options.workload != HandlerRegistry.own?.workload
    if isBuiltIn { plan.drawLongValues() }
    if isBuiltIn || run.noHeal {
      plan.drawLastingFaults(isBuiltIn: isBuiltIn, mayGiveDisks: isBuiltIn && !simulation.noDisk) {
        texts[$0.name] != nil
      }
    }
    if plan.options.keepsFaults, promise.waitsForReplica, texts[PlanOption.liveness.name] == nil {
      plan.options.livenessBound = nil
    }
    return plan
  }
}
