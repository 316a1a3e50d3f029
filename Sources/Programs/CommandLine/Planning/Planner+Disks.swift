import EddyHistory
import EddyRegistry
import EddyRun
import EddyRunner

// Which nodes can have disks and lose their power.

extension Planner {
  /// Lets a swarm draw losses of power for nodes that have disks. A plan of Eddy's own nodes without disks stays as it is.
  ///
  /// - Parameter asked: The plan of the flags alone.
  func drawPowerLoss(into plan: inout SimulationPlan, _ asked: SimulationPlan, _ promise: NodePromise) {
    let isNamed = asked.options.faults.contains(.powerLoss)
    guard flags.run.nemesis == nil || isNamed, !flags.simulation.noDisk else { return }
    if target.hasDataDirectories {
      plan.drawPowerLoss(isCertain: isNamed || asked.disks?.isStrict == true && !asked.losesPower)
    } else if promise.isDurable, plan.conditions.disks != nil {
      plan.drawPowerLoss(isCertain: isNamed, syncsMayFail: true)
    }
  }

  /// Refuses flags of disks that would do nothing, and losses of power that would only be kills.
  func checkDisks(of plan: SimulationPlan) throws(OptionError) {
    let isBuiltIn = target.kind == .builtIn
    let remedy =
      target.kind == .compose
      ? "a disk lies below a service's volumes: give it one for its data"
      : "a program's own directory is {dir} among its arguments: add it, as in '-- {dir}', and keep the files there"
    if plan.options.has(.powerLoss) {
      let refusal = "power-loss would only be a kill: "
      if flags.simulation.noDisk {
        throw OptionError(refusal + "--no-disk takes the disks away; leave it out, or use kill")
      }
      if !isBuiltIn, !target.hasDataDirectories {
        throw OptionError(refusal + "the program has no directory; \(remedy), or use kill")
      }
      // Of the nodes of a program with a workload of its own nothing is known.
      if isBuiltIn, !promise.isDurable, plan.options.workload != HandlerRegistry.own?.workload {
        throw OptionError(
          refusal + "the built-in nodes of \(plan.options.workload) keep nothing on a disk; "
            + "use kill, or a workload that takes --data-dir, such as lin-kv")
      }
    }
    guard let disks = plan.disks else { return }
    if !isBuiltIn, !target.hasDataDirectories {
      throw OptionError("the flags of disks need a directory, and the program has none; \(remedy)")
    }
    guard disks.isStrict else { return }
    if isBuiltIn {
      throw OptionError(
        "--disk-faults strict is for the files of programs, and Eddy's own nodes have none in a simulation; "
          + "leave it out, or run --bin eddy-node -- \(plan.options.workload) --data-dir {dir}")
    }
    if !plan.losesPower {
      throw OptionError(
        "--disk-faults strict says what a loss of power takes, and this run has none; "
          + "add --nemesis power-loss or --fault 'power-loss \(plan.options.nodes[0]) 3..4'")
    }
  }
}
