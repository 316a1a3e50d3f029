import EddyHistory
import EddyRun
import EddyServices
import EddyTiming
import EddyWire

/// The calls of `eddy-ctl`, from their arguments to their replies.
///
/// Invariant: a call is planned once.
final class ControlCalls: ProjectPart {
  unowned let project: RunningProject
  /// The calls without a reply, in the order of their arrival.
  private var calls: [ControlCall] = []
  /// What the run lacked for the call at which it has ended.
  private(set) var unmetNeed: (need: ControlNeed, call: String)?

  init(_ project: RunningProject) { self.project = project }

  var isEmpty: Bool { calls.isEmpty }
  var nextDeadline: Instant? { calls.reduce(nil) { Instant.earliest($0, $1.deployment?.deadline) } }
  var awaitedServices: [Int] { calls.compactMap { $0.deployment?.wait?.node } }

  func add(_ id: Int, _ arguments: [String], from node: Int) {
    let own = project.commands.running.filter { $0.command.service == node }
    let drivers = own.filter { $0.command.kind != .anytime }
    let commands: [Int] = (drivers.isEmpty ? own : drivers).map { $0.index }
    calls.append(ControlCall(id: id, node: node, arguments: arguments, commands: commands))
  }

  /// Cancels the rest of a call whose process has died. A restart that has begun is completed.
  func abandon(_ id: Int, from node: Int) {
    guard let call = calls.first(where: { $0.id == id && $0.node == node }) else { return }
    call.deployment?.cancel()
    if call.deployment == nil { calls.removeAll { $0 === call } }
  }

  func dropCalls(ofCommands isDropped: ([Int]) -> Bool) { calls.removeAll { isDropped($0.commands) } }

  /// Takes each call as far as it can go at this instant.
  func advance() {
    for call in calls where call.command != nil || mayBeginCall(from: call.node) {
      var reply = ControlReply()
      do {
        if call.command == nil { try accept(call) }
        let isComplete: Bool? = try call.deployment?.advance { (action, node) throws(Deployment.Failure) in
          try project.actions.act(action, on: node, for: call)
        }
        if isComplete == false { continue }
        reply.stdout = call.output
      } catch let need as ControlNeed {
        unmetNeed = (need, call.quoted)
        return project.finish()
      } catch {
        reply.code = 1
        call.errors += "\(ControlCommand.program): \(error)\n"
        let line: String = call.quoted
        run.warnOnce(.warning(.failedControlCall, "\(line) failed: \(error).", about: line))
      }
      reply.stderr = call.errors
      calls.removeAll { $0 === call }
      hosts.reply(reply, to: call.id, on: call.node)
    }
  }

  /// A call waits until the project is up, or until the startup waits for nothing but the caller.
  private func mayBeginCall(from caller: Int) -> Bool {
    guard project.period == .startup else { return true }
    if project.isStartupSettled { return false }
    return services.indices.allSatisfy { (node: Int) -> Bool in
      if node == caller || !states[node].isLive { return true }
      if !states[node].isUp { return test.composition.withDependencies([node]).contains(caller) }
      return !states[node].isCheckingHealth && !services.setupJobs.contains(services[node].name)
    }
  }

  /// A rejected call is a gap in the evidence: a script may ignore the exit code, and pass without having tested anything.
  /// A later failure is none, because a test may expect that a service does not become healthy.
  private func accept(_ call: ControlCall) throws {
    let line: String = call.quoted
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
    precondition(call.command == nil, "a call is planned once")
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
      let healed: [Int] = project.actions.heal()
      steps = [ControlStep(.awaitStart, healed + test.composition.followers(of: healed))]
    default: steps = try serviceSteps(of: command, caller: call.node)
    }
    if steps.contains(where: {
      $0.nodes.contains(call.node) && ($0.action.stopsService || $0.action == .pause)
    }) {
      throw problem(withCaller: call.node)
    }
    call.deployment = Deployment(steps, by: .test, on: project, waitTimeout: command.waitTimeout)
    let kind = Observation.Kind.event(name: Observation.actionName, RawJSON(string: call.commandLine))
    let index: Int? = call.commands.count == 1 ? call.commands[0] : nil
    let observation = Observation(kind, time: run.now, node: call.node, command: index)
    run.testRecord.observations.append(observation)
  }

  private func serviceSteps(of command: ControlCommand, caller: Int) throws -> [ControlStep] {
    var targets: [Int] = try test.composition.targets(of: command, caller: caller)
    if command.verb == .upgrade || command.verb == .rollback {
      return try project.rollout.steps(of: command, on: targets)
    }
    if command.verb == .rm, !command.has(.stop) { targets = targets.filter { states[$0].status == "exited" } }
    if command.verb == .restart { targets = targets.filter { states[$0].startCount > 0 } }
    return test.composition.steps(
      of: command, on: targets, restartable: project.deployments.restartableServices.filter { $0 != caller })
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
      if record.fault == .powerLoss, !run.hasSimulatedDisks, !test.rebootsWithoutDisks {
        try require(.disk)
        throw ControlCommand.Problem(
          "power-loss requires a simulated disk. Mount a volume. To only reboot the host, pass --no-disk")
      }
    }
    return project.actions.inject(records)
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
