import ArgumentParser
import EddyCheckers
import EddyHistory
import EddyReport
import EddyRun
import EddyStore
import EddyWire

// Which checker `eddy check` runs, and with which options.

extension CheckCommand {
  /// The options that affect the verdict: those given by flags, or else the run's.
  ///
  /// `--workload` and `--check` only select the checker. How the history is checked depends on where it comes from, so the
  /// two flags give the same verdict.
  func options(_ stored: StoredRun) throws -> TestOptions {
    let name = try checkerName(stored)
    // A workload's statistics would count only the usable lines, and hide why the others are missing.
    let lacksLines: Bool =
      name.flatMap(CheckerRegistry.mainName) != nil
      && !LineAmbiguity.unusable.entries(in: stored.recording.history).isEmpty
    let hasClients =
      !lacksLines && (!stored.isOfLines || stored.isPlainLog) && stored.workload != TestOptions.selfDriven
    let workload = name.flatMap { name in
      hasClients && (WorkloadRegistry.names.contains(name) || CheckerRegistry.mainName(of: name) == nil)
        ? name : nil
    }
    try checker.refuseOthers(than: name)
    let hasParameters = checker.texts.keys.contains { $0 != PlanOption.check.name }
    // The clients of Eddy and Maelstrom write one form, and another form is the fault of a node.
    let needsAdapter =
      workload == nil || stored.isImported || hasParameters
    do throws(OptionError) {
      // Only the options that affect the verdict are read; the others may be Maelstrom's.
      var deciding =
        [PlanOption.consistencyModels, .availability, .latency, .challengeRules] + PlanOption.ofCheckers
      if stored.options[PlanOption.raft.name] != nil { deciding += PlanOption.ofRaft + [.rate] }
      let names = deciding.map(\.name)
      var plan = try SimulationPlan(
        json: JSONObject(stored.options.filter { names.contains($0.key) }.map { ($0.key, $0.value) }))
      try plan.apply(PlanArgument.texts(of: self))
      try plan.apply(checker.texts)
      plan.options.check.name = needsAdapter ? name.flatMap(CheckerRegistry.mainName) : nil
      plan.options.workload = workload ?? TestOptions.selfDriven
      plan.options.nodes = stored.recording.nodes.isEmpty ? ["n0"] : stored.recording.nodes
      plan.options.concurrency = stored.recording.concurrency
      return plan.options
    } catch {
      throw ValidationError("\(path): \(error)")
    }
  }

  /// The checker or workload that the flags or the run select; nil if only assertions are checked.
  private func checkerName(_ stored: StoredRun) throws -> String? {
    guard checker.check == nil || workload == nil else {
      throw ValidationError("--check and --workload cannot be used together, because both select the checker")
    }
    if let name = checker.check?.text ?? workload?.text ?? stored.options[PlanOption.check.name]?.text {
      return CheckerRegistry.mainName(of: name) ?? name
    }
    if stored.isOfLines {
      guard !stored.recording.history.isEmpty else { return nil }
      if let name = stored.workload, name != TestOptions.selfDriven { return name }
      throw ValidationError(
        "--check is required, because \(path) does not say which checker to use" + fitting(stored))
    }
    guard let name = stored.workload else {
      throw ValidationError(
        "--workload or --check is required, because \(path) does not say which workload it records"
          + fitting(stored))
    }
    return name == TestOptions.selfDriven ? nil : name
  }

  /// A sentence on the checkers that understand the history's functions, after a full stop; empty if there are none.
  private func fitting(_ stored: StoredRun) -> String {
    let functions = stored.recording.history.clientFunctions
    let names = functions.isEmpty ? [] : CheckerRegistry.names(knowing: functions)
    return names.isEmpty ? "" : ". Its operations fit \(names.enumerated(limit: 8))"
  }

  /// Rejects a history with operations of another workload. A checker would ignore them or misread their values.
  ///
  /// With `--check`, the checker's adapter reports such operations, and the verdict is unknown.
  func rejectOtherWorkloads(_ options: TestOptions, _ history: History) throws {
    let (workload, hasAdapter) = (options.workload, options.check.name != nil)
    let known = WorkloadRegistry.functions(of: workload)
    // A custom workload does not list its functions.
    guard !known.isEmpty, checker.check == nil || !hasAdapter else { return }
    let functions = history.clientFunctions
    let others = functions.subtracting(known)
    guard others.isEmpty || hasAdapter && CheckerRegistry.names(knowing: functions).contains(workload) else {
      throw ValidationError(
        "\(path) is not a history of \(workload): it contains \(others.sorted().prefix(8).joined(separator: ", ")). "
          + "The operations of \(workload) are \(known.joined(separator: ", "))")
    }
    // Both workloads of transactions have one function, txn.
    let writes = [TxnRWRegisterWorkload.name: "append", TxnListAppendWorkload.name: "w"]
    if let other = writes[workload], history.hasMicroOperation(other) {
      throw ValidationError(
        "\(path) is not a history of \(workload): its transactions contain the micro-operation \(other), "
          + "which belongs to \(writes.keys.sorted().first { $0 != workload } ?? "")")
    }
  }
}
