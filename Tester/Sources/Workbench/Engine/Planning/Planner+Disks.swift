import EddyHistory
import EddyRegistry
import EddyRun
import EddyRunner
import EddyServices
import EddySimulatedRuns

// Which nodes can have disks and lose their power.

extension Planner {
  /// Whether the nodes are programs that keep their data where a simulated disk can hold it.
  var hasDataDirectories: Bool {
    target.hasDataDirectories || writesData
      || [.program, .selfDrivenProgram].contains(target.kind) && texts[PlanOption.disk.name] != nil
  }

  /// Whether the plans depend on that, and only a run can tell.
  var needsDataTrial: Bool {
    guard target.kind == .program, !hasDataDirectories, !request.withholdsDisks else { return false }
    return request.isDrawn || (try? SimulationPlan(texts))?.disks != nil
  }

  static let noteOnNoCrashes: Diagnostic = .note(
    .plan,
    "Nodes are not crashed, because they write nothing to $EDDY_DATA_DIR. If they write later, add --disk. "
      + "If they need no files, add --nemesis kill.")

  private func checkContainerFaults(of options: TestOptions) throws(OptionError) {
    guard let services = target.project?.test.composition.services else {
      if options.has(.dns) {
        throw OptionError("the fault dns requires a Compose file, because only services use a DNS server")
      }
      guard let fault = Fault.all(with: .replacesContainer).first(where: options.has) else { return }
      throw OptionError("the fault \(fault) requires a Compose file. Use stop instead")
    }
    if options.faults.contains(.wipe), services.allSatisfy({ $0.disposableVolumes.isEmpty }) {
      throw OptionError(
        """
        a random wipe requires a volume that may be lost. Add 'x-eddy: {disposable_volumes: [PATH]}' to a \
        service, or name one with --fault 'wipe SERVICE 3..4'
        """)
    }
  }

  private var diskAdvice: String {
    target.kind.hasServices
      ? "Only volumes and bind mounts with one writer are on a simulated disk, so mount a volume for the service's data"
      : "Store the program's files in $EDDY_DATA_DIR, and add --disk"
  }

  /// Nothing is known about the nodes of a custom workload, so they may.
  func mayUseDisks(in plan: SimulationPlan) -> Bool {
    guard target.kind == .builtIn else { return hasDataDirectories }
    return promise.isDurable || plan.options.workload == HandlerRegistry.own?.workload
  }

  /// Rejects disk flags that would do nothing, and faults that would lose no data unless the user has asked for that.
  func checkDisks(of plan: SimulationPlan) throws(OptionError) {
    let isBuiltIn = target.kind == .builtIn
    try checkContainerFaults(of: plan.options)
    if isBuiltIn, plan.options.hasFaultsAtCalls {
      throw OptionError("stalls and faults at system calls require --bin or a Compose file")
    }
    if !target.kind.hasServices, plan.options.keepsFaults, plan.options.callFaultChance > 0 {
      throw OptionError("--no-heal cannot keep the faults of --at-calls active. Remove one of the two flags")
    }
    if isBuiltIn, let fault = Fault.all(with: .needsTCP).first(where: plan.options.has) {
      throw OptionError("the fault \(fault) acts on TCP, which built-in nodes do not use. Use loss instead")
    }
    if request.withholdsDisks, plan.options.controlNeeds.contains(.disk) {
      throw OptionError("--ctl-needs disk requires disks. Remove --no-disk")
    }
    if let fault = Fault.all(with: .erasesDisk).first(where: plan.options.has) {
      let refusal = "\(fault) would lose no more data than kill: "
      if request.withholdsDisks {
        throw OptionError(refusal + "--no-disk disables disks. Remove --no-disk, or use kill instead")
      }
      if !isBuiltIn, !hasDataDirectories {
        throw OptionError(refusal + "there is no data directory. \(diskAdvice). Or use kill instead")
      }
      if isBuiltIn, !mayUseDisks(in: plan) {
        throw OptionError(
          refusal
            + """
            the built-in \(plan.options.workload) nodes store nothing on disk. Use kill instead, or a \
            workload that does, such as lin-kv
            """
        )
      }
    }
    // A program may store its data where no power loss reaches it, and would then pass without a test.
    if !isBuiltIn, plan.options.has(.powerLoss), !hasDataDirectories, !request.withholdsDisks {
      throw OptionError(
        "power-loss requires a simulated disk. \(diskAdvice). To only reboot hosts, pass --no-disk")
    }
    guard let disks = plan.disks else { return }
    if !isBuiltIn, !hasDataDirectories {
      throw OptionError("the disk flags require a data directory. \(diskAdvice)")
    }
    guard disks.isStrict else { return }
    if isBuiltIn {
      throw OptionError(
        """
        --disk-faults strict applies only to programs, because built-in nodes use no files in a simulation. \
        Remove the flag, or use --bin eddy-node
        """
      )
    }
    if plan.lacksPowerLoss, request.project.crash == nil || request.has(.fault) {
      throw OptionError(
        """
        --disk-faults strict controls which data a power loss destroys, but this run has no power loss. Add \
        --nemesis power-loss or --fault 'power-loss \(plan.options.nodes[0]) 3..4'
        """
      )
    }
  }
}
