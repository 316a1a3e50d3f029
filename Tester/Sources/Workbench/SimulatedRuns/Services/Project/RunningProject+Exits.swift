import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

// The exits of services. Those of optional dependencies and of disturbed setup jobs do not fail a run by themselves, and
// ``CrashLoops`` decides on those under a restart policy. A crash, such as SIGSEGV, always fails.

extension RunningProject {
  func noteEnd(of node: Int, _ ending: CommandRun.Ending) {
    run.abandonOperations { $0.node == node }
    if case .stopping(_?) = states[node].phase { run.noteEnd(of: node) }
    guard ending != .killed, !run.isFinished else { return send(.wasKilled, to: node) }
    // An unknown ending counts as a crash.
    let code: Int = ending.exitCode ?? ServiceLifecycle.crashCodes[0]
    if node != test.until, states[node].isAnswerToSignal(code: code, at: now) {
      send(.wasKilled, to: node)
      return actions.hold(node, by: .kill, for: nil)
    }
    let wasSettled: Bool = isStartupSettled
    let hasNoReason: Bool = code != 0 && crashLoops.mustStayUp(node)
    let isJob: Bool = node != test.until && services.setupJobs.contains(services[node].name)
    send(
      .exited(code: code, isExcused: isJob && code != 0 && excuses.mayHaveFailedByFault(job: node)), to: node)
    guard states[node].hasExited else {
      let restart: CommandRun = record(of: node, .restarted(code: code))
      if hasNoReason { crashLoops.noteExitWithoutFault(restart) } else { crashLoops.noteEarlyExit(restart) }
      return run.testRecord.endedServices.append(restart)
    }
    // It may have exited only because of that failure.
    if period == .afterFailure, crashLoops.suspects?.contains(node) != true { return }
    rollout.noteExit(of: node)
    if excuseOptional(node, ending, isJob: isJob) { return }
    if code == 0 {
      warnOfEarlyExit(of: node)
    } else if period == .startup, test.waitsAfterStart || !wasSettled, node != test.until {
      return failSetup(
        of: node, "it \(ending.inWords) before all services were up", at: record(of: node, ending).site)
    }
    let exit: CommandRun = record(of: node, ending)
    run.testRecord.endedServices.append(exit)
    if code != 0 { hangs.noteWaits(of: node) }
    if node == test.until, test.knows(exit.signatures(named: FailureName.service(services[node].name).text)) {
      return
    }
    // A call of eddy-ctl that waits for a job returns its failure.
    if exit.failure != nil, !isJob || calls.isEmpty { fail() }
  }

  /// Records the failure of a service that the waiting services do not require. Returns false for any other exit.
  private func excuseOptional(_ node: Int, _ ending: CommandRun.Ending, isJob: Bool) -> Bool {
    let name = services[node].name
    let dependencies = services.flatMap(\.dependencies).filter { $0.service == name }
    guard case .exited(let code) = ending, code != 0, !ServiceLifecycle.crashCodes.contains(code) else {
      return false
    }
    guard period == .startup || isJob, node != test.until,
      dependencies.contains(where: { $0.condition != .started }),
      !dependencies.contains(where: \.isRequired)
    else { return false }
    run.testRecord.endedServices.append(record(of: node, .optional(code: code)))
    let text =
      "\(name) exited with code \(code). It is an optional dependency (required: false), so the test continues without it."
    run.warnOnce(.warning(.optionalServiceExited, text, about: name))
    return true
  }

  /// Warns of a service that has exited with code 0, if nothing suggests that it was meant to.
  private func warnOfEarlyExit(of node: Int) {
    let name = services[node].name
    guard !test.usesMessages, node != test.until, !services.setupJobs.contains(name),
      setupReporters[node] == nil, !test.composition.onDemand.contains(node)
    else { return }
    let isInSetup = run.phase == .setup
    // Without commands and --until, the service may be the workload.
    guard test.hasCommands || test.until != nil || isInSetup && services.count > 1 else { return }
    let mayBeJob: Bool = isInSetup && !states[node].hasHealthCheck
    if mayBeJob, services[node].hasExplicitRestart { return }
    let advice: String = mayBeJob ? " If it is a one-shot job, give it restart: \"no\"." : ""
    let time = isInSetup ? "during setup" : "at \((Instant.zero + (run.now - run.origin)).seconds)"
    let text = "\(name) exited with code 0 \(time) and was not restarted.\(advice)"
    if !isInSetup, isServer(node), !test.clients.contains(node), !services[node].hasExplicitRestart,
      !isDisturbed || states[node].hasHealthCheck
    {
      let gap: String = "\(text) If this server is meant to exit, give it restart: \"no\"."
      return run.addGap(.service, "exit of \(name)", need: .everyRun, gap)
    }
    run.warn(.warning(.earlyExit, text, about: name, isInSetup ? "setup" : "test"))
  }

  func isOfCommand(_ line: LogLine) -> Bool {
    line.text.hasPrefix("[")
      && run.testRecord.commands.contains {
        $0.node == line.node && line.text.hasPrefix(SideProgram.label(ofCommand: $0.arguments))
      }
  }

  /// The record of a service's own program, with the end of its log.
  func record(of node: Int, _ ending: CommandRun.Ending) -> CommandRun {
    let name = states[node].service.program.arguments.first?.split(separator: "/").last.map(String.init) ?? ""
    var record = CommandRun(node: node, name: name, start: states[node].lastStart)
    (record.end, record.ending) = (run.now, ending)
    record.arguments = states[node].service.program.arguments
    // A service in a crash loop prints the same lines after every restart.
    let start = states[node].restarts.count > 0 ? record.start : .zero
    let lines = hosts.log.reversed().lazy.prefix { $0.time >= start }.filter {
      $0.node == node && !$0.text.hasPrefix(SideProgram.execLabel)
    }
    var excerpt = OutputExcerpt()
    let recent = lines.enumerated().prefix {
      $0.offset < OutputExcerpt.lastLineCount || run.now - $0.element.time <= OutputExcerpt.crashTime
    }
    let tail: [LogLine] = Array(recent).reversed().map { $0.element }
    // The service may be a test suite.
    if case .exited = ending {
      let all: [LogLine] = Array(lines)
      var reader = TestOutcomeReader()
      for line in all.reversed() where line.time >= record.start && !isOfCommand(line) {
        reader.take(line.text)
      }
      record.tests = reader.outcome.adding(processes: hosts.testOutcome(of: nil, on: node))
      record.failIfTestsFailed()
      for line in all[tail.count...].reversed() where record.failure != nil && line.time >= record.start {
        excerpt.skim(line.text)
      }
    }
    for line in tail { excerpt.take(line.text, at: line.time) }
    // A restart may turn out to be part of a crash loop.
    let exit: CommandRun.Ending =
      if case .restarted(let code) = ending { .exited(code: code) } else { record.ending }
    record.lastWords = OutputExcerpt.lastWords(in: tail, before: exit, at: run.now)
    record.output = excerpt.lines(after: record.ending, at: run.now, mayBeScript: record.mayBeScript)
    if (exit.exitCode ?? 0) != 0 {
      record.site = CrashSite.of(
        hosts.fatalSignal(of: nil, on: node), message: record.lastWords, at: run.now, reversedLog: lines)
      record.childSignal = hosts.childSignal(of: nil, on: node, since: record.start)
    }
    return record
  }
}
