import EddyHistory
import EddyRun
import EddyServices
import EddyTiming
import EddyWire

// The calls of eddy-ctl, from their arguments to their replies.

extension ServiceDriver {
  func noteCall(_ id: Int, _ arguments: [String], from node: Int) {
    let own = running.filter { $0.command.service == node }
    let drivers = own.filter { $0.command.kind != .anytime }
    let commands: [Int] = (drivers.isEmpty ? own : drivers).map { $0.index }
    control.calls.append(ControlCall(id: id, node: node, arguments: arguments, commands: commands))
  }

  /// Cancels the rest of a call whose process has died. A restart that has begun is completed.
  func abandonCall(_ id: Int, from node: Int) {
    guard let call = control.calls.first(where: { $0.id == id && $0.node == node }) else { return }
    call.deployment?.cancel()
    if call.deployment == nil { control.calls.removeAll { $0 === call } }
  }

  /// Takes each call as far as it can go at this instant.
  func advanceCalls() {
    for call in control.calls where call.command != nil || mayBeginCall(from: call.node) {
      var reply = ControlReply()
      do {
        if call.command == nil { try accept(call) }
        let isComplete: Bool? = try call.deployment?.advance { (action, node) throws(Deployment.Failure) in
          try act(action, on: node, for: call)
        }
        if isComplete == false { continue }
        reply.stdout = call.output
      } catch let need as ControlNeed {
        unmetNeed = (need, quoted(call))
        return finish()
      } catch {
        reply.code = 1
        call.errors += "\(ControlCommand.program): \(error)\n"
        let line: String = quoted(call)
        run.warnOnce(.warning(.failedControlCall, "\(line) failed: \(error).", about: line))
      }
      reply.stderr = call.errors
      control.calls.removeAll { $0 === call }
      hosts.reply(reply, to: call.id, on: call.node)
    }
  }

  /// A call waits until the project is up, or until the startup waits for nothing but the caller.
  private func mayBeginCall(from caller: Int) -> Bool {
    guard case .starting = stage else { return true }
    if isStartupSettled { return false }
    return services.indices.allSatisfy { (node: Int) -> Bool in
      if node == caller || !states[node].isLive { return true }
      if !states[node].isUp { return test.composition.withDependencies([node]).contains(caller) }
      return !states[node].isCheckingHealth && !services.setupJobs.contains(services[node].name)
    }
  }

  private func commandLine(of call: ControlCall) -> String {
    let words: [String] = [ControlCommand.program] + call.arguments
    return words.map(\.shellQuoted).joined(separator: " ")
  }

  private func quoted(_ call: ControlCall) -> String { "`\(commandLine(of: call).excerpt(limit: 200))`" }

  /// The call succeeds, because a test cannot know whether a random fault has the service down.
  func warnOfLostSignal(to node: Int, by call: ControlCall) {
    // Without names, the call means the running services.
    let targets: [Int] = call.deployment?.steps.flatMap { $0.nodes } ?? []
    if call.command?.operands.isEmpty == true, targets.contains(where: { states[$0].isUp }) { return }
    warn(of: call, "had no effect on \(services[node].name), which was not running")
  }

  /// Tells the caller and the user what a successful call has left undone.
  func warn(of call: ControlCall, _ words: String) {
    call.errors += "\(ControlCommand.program): \(words)\n"
    run.warnOnce(.warning(.failedControlCall, "\(quoted(call)) \(words).", about: quoted(call), words))
  }

  func warnOfIgnoredSignal(_ signal: Int32, to node: Int) {
    let subject = "\(services[node].name) ignored \(StopPolicy.signalName(signal))"
    let text: String =
      "\(subject), because PID 1 of a container gets only the signals that it handles. Add a handler, or set init: true."
    run.warnOnce(.warning(.failedControlCall, text, about: subject))
  }

  /// A rejected call is a gap in the evidence: a script may ignore the exit code, and pass without having tested anything.
  /// A later failure is none, because a test may expect that a service does not become healthy.
  private func accept(_ call: ControlCall) throws {
    let line: String = quoted(call)
    do {
      try plan(call)
    } catch let error where !(error is ControlNeed) {
      // As with --fault, another attempt or seed can make up for a fault without a target.
      let need: Evidence.Need = error is NoFaultTarget ? .run : .everyRun
      run.addGap(.fault, line, need: need, "\(line) failed: \(error).")
      throw error
    }
    guard call.command?.verb == ControlCommand.Verb.fault else { return }
    run.evidence.items.removeAll { $0.name == line && $0.need == Evidence.Need.run }
    run.evidence.add(Evidence.Item(.fault, line, count: 1, need: .run))
  }

  private func require(_ need: ControlNeed) throws {
    if test.obtainable.contains(need) { throw need }
  }

  private func plan(_ call: ControlCall) throws {
    let command = try ControlCommand(call.arguments)
    if test.composition.needsInactiveService(command) { try require(.profiles) }
    call.command = command
    for flag in command.projectFlags {
      let name = "\(ControlCommand.program) --\(flag.rawValue)"
      let text = "\(name) has no effect: the call acts on the project that eddy simulate has loaded."
      run.warnOnce(.warning(.unusedFlag, text, about: name))
    }
    let steps: [ControlStep]
    switch command.verb {
    case .help:
      call.output = ControlCommand.usage
      return
    case .ps:
      call.output = try listing(command, caller: call.node)
      return
    case .fault:
      steps = [ControlStep(.awaitStop, try inject(command.operands.joined(separator: " "), for: call))]
    case .heal:
      let healed: [Int] = healTestFaults()
      steps = [ControlStep(.awaitStart, healed + test.composition.followers(of: healed))]
    default: steps = try serviceSteps(of: command, caller: call.node)
    }
    if steps.contains(where: {
      $0.nodes.contains(call.node) && ($0.action.stopsService || $0.action == .pause)
    }) {
      throw problem(withCaller: call.node)
    }
    call.deployment = Deployment(steps, by: .test, on: self, waitTimeout: command.waitTimeout)
    let kind = Observation.Kind.event(name: Observation.actionName, RawJSON(string: commandLine(of: call)))
    let index: Int? = call.commands.count == 1 ? call.commands[0] : nil
    let observation = Observation(kind, time: run.now, node: call.node, command: index)
    run.testRecord.observations.append(observation)
  }

  private func serviceSteps(of command: ControlCommand, caller: Int) throws -> [ControlStep] {
    var targets: [Int] = try test.composition.targets(of: command, caller: caller)
    if command.verb == .upgrade || command.verb == .rollback {
      return try rolloutSteps(of: command, on: targets)
    }
    if command.verb == .rm, !command.has(.stop) { targets = targets.filter { states[$0].status == "exited" } }
    if command.verb == .restart { targets = targets.filter { states[$0].startCount > 0 } }
    return test.composition.steps(
      of: command, on: targets, restartable: restartableServices.filter { $0 != caller })
  }

  private func problem(withCaller node: Int) -> ControlCommand.Problem {
    ControlCommand.Problem(
      "this command runs in \(services[node].name), and would stop with it. Run the test in another service")
  }

  // MARK: Faults

  private struct NoFaultTarget: Error, CustomStringConvertible {
    let fault: String
    var description: String { "a name in \"\(fault)\" stands for no service at this time" }
  }

  /// Returns the services that the fault holds down.
  private func inject(_ text: String, for call: ControlCall) throws -> [Int] {
    let records: [FaultRecord] = try run.readTestFault(text)
    if records.isEmpty { throw NoFaultTarget(fault: text) }
    for record in records {
      if record.victims == [services[call.node].name], record.fault.endsNodes || record.fault == .pause {
        throw problem(withCaller: call.node)
      }
      if record.fault == .powerLoss, !run.hasSimulatedDisks {
        try require(.disk)
        let advice = test.composition.hasVolumes ? "Remove --no-disk" : "Mount a volume"
        throw ControlCommand.Problem("power-loss requires a simulated disk. \(advice)")
      }
    }
    for record in records where !run.activeRecords.contains(record) {
      control.injected.append(record)
      run.beginTestFault(record)
    }
    return nodes(endedBy: records)
  }

  /// Ends the faults of `eddy-ctl fault`. Returns the services that they have held down.
  @discardableResult
  func healTestFaults() -> [Int] {
    let records: [FaultRecord] = exchange(&control.injected, with: [])
    run.endTestFaults { records.contains($0) }
    return nodes(endedBy: records)
  }

  private func nodes(endedBy records: [FaultRecord]) -> [Int] {
    let names: [String] = records.filter { $0.fault.endsNodes }.flatMap { $0.victims }
    return services.indices.filter { names.contains(services[$0].name) }
  }

  /// Whether a test command may be about to start a service that it has stopped.
  func isControlling(_ command: Int) -> Bool {
    control.owners.values.contains { $0.contains(command) }
  }

  /// Ends the test's faults before the final checks, and starts what a command would have started had it not been killed.
  func endTestActions() {
    func wasKilled(_ commands: [Int]) -> Bool {
      commands.contains { run.testRecord.commands[$0].ending == .killed }
    }
    healTestFaults()
    control.calls = control.calls.filter { !wasKilled($0.commands) }
    for node in control.owners.keys.sorted() where wasKilled(control.owners[node] ?? []) {
      unpauseByTest(node)
      if states[node].isStoppedByTest { startByTest(node) }
    }
  }

  // MARK: ps

  private func listing(_ command: ControlCommand, caller: Int) throws -> String {
    var shown = Array(services.indices)
    if !command.operands.isEmpty { shown = try test.composition.targets(of: command, caller: caller) }
    var lines: [String] = command.has(.quiet) || command.has(.services) ? [] : ["NAME\tSERVICE\tSTATE"]
    for node in shown {
      guard let state = states[node].status else { continue }
      let isListed: Bool = command.has(.all) || !["created", "exited"].contains(state)
      guard command.statuses.isEmpty ? isListed : command.statuses.contains(state) else { continue }
      let name: String = services[node].name
      let service: String = test.composition.groups.first(where: { $0.nodes.contains(node) })?.name ?? name
      let row: String = command.has(.quiet) ? name : "\(name)\t\(service)\t\(state)"
      lines.append(command.has(.services) ? service : row)
    }
    return lines.uniqued().map { "\($0)\n" }.joined()
  }
}
