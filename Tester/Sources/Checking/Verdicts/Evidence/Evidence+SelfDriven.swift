package import EddyHistory
import EddyTiming

// The evidence of a self-driven test that follows from its record, so that stored runs and files of lines have it too.

extension Evidence {
  /// Adds how often each test command ran to its end.
  mutating func addCommands(of whole: TestRecord, nodes: [String], faults: [FaultInterval]) {
    var record: TestRecord = whole
    for index in record.commands.indices
    where whole.isCheckedCrash(whole.commands[index], nodes: nodes, faults) {
      record.commands[index].ending = .exited(code: 0)
    }
    func remedy(for killed: [CommandRun]) -> String {
      let failed: CommandRun? = record.endedServices.first { (exit: CommandRun) -> Bool in
        exit.failure != nil && killed.allSatisfy { $0.end >= exit.end }
      }
      if let failed { return "The failure of \(failed.service(among: nodes)) ended the run." }
      // No fault of `--suite` kills the suite.
      return killed.contains { $0.pass != nil } ? "The run ended first." : Self.exemption
    }
    let runs = Dictionary(grouping: record.commands) { $0.title(among: nodes) }
    for command in record.knownCommands + record.commands {
      let title = command.title(among: nodes)
      let started = runs[title] ?? []
      let count = started.count { $0.ending != .killed }
      let hasExited = record.endedServices.contains { exit in
        exit.node == command.node && started.contains { $0.end == exit.end }
      }
      let advice: String =
        hasExited ? "Its service exited. Run it in a service that keeps running." : remedy(for: started)
      let gap =
        "\(title) was killed before it finished\(started.count > 1 ? ", every time it ran" : ""). \(advice)"
      add(
        Item(
          .command, title, count: count, need: command.repeats ? .sweep : .run,
          gap: count == 0 && !started.isEmpty ? gap : nil, cause: "killed"))
    }
    for (title, runs) in runs.sorted(by: { $0.key < $1.key }) { addSlowKill(among: runs, title: title) }
    let drivers = record.commands.filter(\.isDriver)
    guard !drivers.isEmpty else { return }
    // The gap of a singleton or of a driver that hangs says more.
    let isExplained = items.contains { $0.kind == .command && $0.leavesRunUnknown }
    let count = drivers.count { $0.ending != .killed }
    guard count > 0 || !isExplained else { return }
    let gap: String? = count > 0 ? nil : "no driver command ran to completion. \(remedy(for: drivers))"
    add(Item(.anyDriver, count: count, need: .run, gap: gap))
  }

  /// Adds a warning if a command was killed after an unusually long time: the kill may have hidden that it hangs.
  private mutating func addSlowKill(among runs: [CommandRun], title: String) {
    guard let killed = runs.filter({ $0.ending == .killed }).map({ $0.end - $0.start }).max(),
      let usual = runs.usualDuration, killed > max(usual * 2, .seconds(1)),
      !items.contains(where: { $0.name == title && $0.gap != nil })
    else { return }
    let gap =
      "\(title) was killed after \(killed.short), although it usually takes \(usual.short). "
      + "The kill may have hidden a hang." + (runs.contains { $0.pass != nil } ? "" : " \(Self.exemption)")
    add(Item(.command, "slow runs of \(title)", count: 0, need: .optional, gap: gap, cause: "killed"))
  }

  /// How to keep faults from killing test commands.
  package static let exemption =
    "To keep faults from killing test commands, give their service the label com.antithesis.exclude_from_faults: kill."

  /// Adds a gap if no check at all could have failed, and a warning if only health checks could.
  mutating func requireAnyCheck() {
    let checks = items.filter { ($0.kind == .command || $0.kind == .checker) && $0.count > 0 }
    if case let others = checks.filter({ !$0.has(.restarts) }), others.count == 1,
      others[0].has(.healthAfterFaults)
    {
      warnings.append(
        .warning(
          .onlyHealthChecked,
          "the only check was that the services are healthy after the faults. To check more, replace the fault flags with --suite 'YOUR TEST COMMAND', or create test commands with 'eddy new compose'."
        ))
    }
    guard !checks.isEmpty || !items.contains(where: { $0.kind != .fault && $0.leavesRunUnknown }) else {
      return
    }
    let gap =
      "nothing was checked: no test command or service ran to completion, no assertion was evaluated, and no checker saw an "
      + "operation. If a program only needs more time, raise --time-limit. "
      + "In a Compose project, run your tests with --suite and no fault flags, add a healthcheck, add test commands with --test, or use --until to select the service whose exit code decides the result."
    // A fault that never happened matters less.
    items.insert(Item(.anyCheck, count: checks.count, need: .run, gap: checks.isEmpty ? gap : nil), at: 0)
  }
}

extension TestRecord {
  /// Whether a fault has killed a driver at a call of its service, and a final command has checked what that left.
  fileprivate func isCheckedCrash(_ command: CommandRun, nodes: [String], _ faults: [FaultInterval]) -> Bool {
    guard command.ending == .killed, command.isDriver, !command.repeats else { return false }
    let isCrashed: Bool = faults.contains {
      $0.fault.endsNodes && $0.record.call != nil && $0.start == command.end
        && $0.record.victims.contains(command.service(among: nodes))
    }
    return isCrashed && commands.contains { $0.isFinal && $0.ending != .killed && $0.start >= command.end }
  }
}

extension CommandRun {
  /// The name of a test command with its service, such as `finally_check in client`.
  package func title(among nodes: [String]) -> String { "\(name) in \(service(among: nodes))" }

  func service(among nodes: [String]) -> String {
    nodes.indices.contains(node) ? nodes[node] : "node \(node)"
  }

  package var isDriver: Bool { pass == nil && Self.namesDriver(name) }

  fileprivate var repeats: Bool {
    ["parallel_driver_", "serial_driver_", "anytime_"].contains(where: name.hasPrefix)
  }

  package var isFinal: Bool { pass == nil && ["eventually_", "finally_"].contains(where: name.hasPrefix) }

  /// The command of `--run` has no prefix, and is a driver.
  package static func namesDriver(_ name: String) -> Bool {
    !["first_", "anytime_", "eventually_", "finally_"].contains(where: name.hasPrefix)
  }
}

extension [CommandRun] {
  /// The median duration of the runs that ended by themselves; nil if none did. A fault can make single runs much longer.
  package var usualDuration: Duration? {
    let durations = filter { $0.ending != .killed }.map { $0.end - $0.start }.sorted()
    return durations.isEmpty ? nil : durations[(durations.count - 1) / 2]
  }
}
