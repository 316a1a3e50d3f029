import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

/// The test commands of a project: their schedule, and those that run.
///
/// Invariant: a command is in ``running`` from its start until the host reports its end, which it does once.
final class TestCommands: ProjectPart {
  /// A command with its index in the run's record.
  typealias Running = (index: Int, command: TestTemplate.Command)

  /// The time for which a singleton driver may run on after the time limit.
  static let singletonOvertime = Duration.seconds(3_600)

  unowned let project: RunningProject
  /// Nil if the services are the whole test.
  private(set) var schedule: CommandSchedule?
  private(set) var running: [Running] = []
  /// The kinds of the commands that have passed or failed.
  private var completedKinds: Set<CommandKind> = []
  /// The indices of the commands that were killed because they did not end.
  private var abandoned: Set<Int> = []

  init(_ project: RunningProject, _ schedule: CommandSchedule?) {
    self.project = project
    self.schedule = schedule
  }

  var isSingletonRunning: Bool { running.contains { $0.command.kind == .singletonDriver } }

  /// Such as `finally_check in client`.
  private func title(of command: TestTemplate.Command) -> String {
    CommandRun(node: command.service, name: command.name, start: .zero).title(among: options.nodes)
  }

  func failures(of command: CommandRun) -> [FailureSignature] {
    command.signatures(named: FailureName.command(title: command.title(among: options.nodes)).text)
  }

  /// Whether a running command has already taken longer than usual, or has never ended by itself.
  func isUnusuallySlow(_ index: Int) -> Bool {
    let command = run.testRecord.commands[index]
    let usual = run.testRecord.commands.filter { $0.name == command.name && $0.node == command.node }
      .usualDuration
    return usual.map { run.now - command.start > $0 } ?? true
  }

  /// A command that the run needs, and that has not ended by itself. It needs only one driver.
  var missingCommand: String? {
    guard let schedule else { return nil }
    let ended: [String] = run.testRecord.commands.filter { $0.ending != .killed }.map {
      $0.title(among: options.nodes)
    }
    if let missing = finalCommands.map(title).first(where: { !ended.contains($0) }) { return missing }
    guard schedule.hasDrivers else { return completedKinds.isEmpty ? "the test commands" : nil }
    guard completedKinds.isDisjoint(with: [.singletonDriver, .serialDriver, .parallelDriver]) else {
      return nil
    }
    return schedule.singleton.map(title) ?? Evidence.Name.anyDriver.text
  }

  // MARK: Starts

  func delay(by delay: Duration) { schedule?.delay = delay }

  func beginDrivers(nextFault: Instant?) {
    let start: Instant = now
    schedule?.begin(at: start, nextFault: nextFault)
  }

  func startDueDrivers() {
    let (time, nextFault, kinds) = (now, run.nextFault, running.map(\.command.kind))
    for command in schedule?.take(at: time, nextFault: nextFault, running: kinds) ?? [] { start(command) }
  }

  func start(_ command: TestTemplate.Command, as pass: CommandRun.Pass? = nil) {
    guard states[command.service].isUp else { return }
    let index = run.testRecord.commands.count
    run.testRecord.commands.append(CommandRun(node: command.service, name: command.name, start: run.now))
    run.testRecord.commands[index].pass = pass
    run.testRecord.commands[index].arguments = command.arguments
    running.append((index, command))
    run.perform(.startSide(SideProgram(.command(index), command.arguments), node: command.service))
  }

  /// Starts a command without which the run cannot be valid.
  func startOrReport(_ command: TestTemplate.Command, as pass: CommandRun.Pass? = nil) {
    if !states[command.service].isUp {
      let gap =
        "\(title(of: command)) did not run, because its service had exited. Keep the service running with \"command: [sleep, infinity]\"."
      run.addGap(.command, title(of: command), need: .everyRun, gap, cause: "service-exited")
    }
    start(command, as: pass)
  }

  /// Records that the running commands are held from now on, or corrects the end of their hold.
  func noteHold(until end: Instant) {
    for (index, _) in running {
      let start: Instant = run.testRecord.commands[index].hold?.lowerBound ?? now
      run.testRecord.commands[index].hold = start..<end
    }
  }

  // MARK: Ends

  func noteEnd(of index: Int, _ ending: CommandRun.Ending, output: [String]) {
    guard let position = running.firstIndex(where: { $0.index == index }) else {
      preconditionFailure("a command ends once, after its start")
    }
    let kind: CommandKind = running.remove(at: position).command.kind
    if ending != .killed, run.testRecord.commands[index].deadlock.isEmpty {
      run.testRecord.commands[index].ending = ending
    }
    noteTests(of: index)
    if run.testRecord.commands[index].ending != .killed { completedKinds.insert(kind) }
    run.testRecord.commands[index].end = now
    run.testRecord.commands[index].output = output
    run.testRecord.commands[index].site = crashSite(of: index)
    if case let ended = run.testRecord.commands[index], ended.failure != nil {
      run.testRecord.commands[index].childSignal = hosts.childSignal(
        of: .command(index), on: ended.node, since: ended.start)
      // Only other runs show which pass of a suite has a finding.
      if ended.pass != nil {
        project.hangs.noteWaits(of: ended.node, command: index)
      } else {
        project.hangs.noteWaits(of: ended.node, command: index, ifNew: failures(of: ended))
      }
    }
    run.abandonOperations { $0.command == index }
  }

  /// A failed test fails its command, also if that exits with code 0, or if the test has left something that keeps it alive.
  private func noteTests(of index: Int) {
    var command: CommandRun = run.testRecord.commands[index]
    command.tests = hosts.testOutcome(of: .command(index), on: command.node)
    command.failIfTestsFailed()
    // The rules of `--suite` decide what a pass without an end means.
    if command.pass == nil, abandoned.contains(index), command.ending == .killed,
      command.tests.failure ?? command.tests.openFailure != nil
    {
      command.ending = .failed("reported a failed test, and was still running", code: 1)
    }
    run.testRecord.commands[index] = command
  }

  private func crashSite(of index: Int) -> CrashSite? {
    let command: CommandRun = run.testRecord.commands[index]
    guard (command.ending.exitCode ?? 0) != 0 else { return nil }
    let label: String = SideProgram.label(ofCommand: command.arguments)
    let lines = hosts.log.reversed().lazy.prefix { $0.time >= command.start }.compactMap {
      $0.node == command.node ? $0.removing(label: label) : nil
    }
    return CrashSite.of(
      hosts.fatalSignal(of: .command(index), on: command.node), message: command.message, at: now,
      reversedLog: lines)
  }

  func noteEndOfRun() { for (index, _) in running { run.testRecord.commands[index].end = now } }

  /// Called before a command is killed, which would hide a deadlock. Returns whether it has one.
  @discardableResult
  func failIfDeadlocked(_ entry: Running, isOverdue: Bool) -> Bool {
    let (index, command) = entry
    guard run.testRecord.commands[index].deadlock.isEmpty else { return true }
    let query = DeadlockQuery(node: command.service, purpose: .command(index), isOverdue: isOverdue)
    guard let threads = hosts.deadlock(query)?.threads else { return false }
    run.testRecord.commands[index].ending = .overdue
    run.testRecord.commands[index].deadlock = threads
    return true
  }

  /// Kills running commands. Their ends are reported at the same instant.
  func kill(_ commands: [Running], as ending: CommandRun.Ending = .killed) {
    for (index, command) in commands {
      if !failIfDeadlocked((index, command), isOverdue: ending == .overdue) {
        run.testRecord.commands[index].ending = ending
      }
      if ending == .overdue { project.hangs.noteWaits(of: command.service, command: index, isStuck: true) }
      run.perform(.killSide(.command(index), node: command.service))
    }
  }

  /// Returns whether all commands have ended. Fails those that have not, if their time is over.
  func awaitAll(until deadline: Instant) -> Bool {
    if now >= deadline { kill(running, as: .overdue) }
    return running.isEmpty
  }

  /// Kills commands that have not ended in time. They may hang because of a bug, so the run cannot be valid.
  func abandon(_ commands: [Running], after time: Duration, raise flag: String) {
    for (index, command) in commands {
      if failIfDeadlocked((index, command), isOverdue: command.kind != .anytime) { continue }
      abandoned.insert(index)
      let title = title(of: command)
      let gap: String =
        project.losses.isEmpty
        ? """
        \(title) was still running \(time.short) after the faults had ended, so Eddy killed it. It may be \
        hanging. If it only needs more time, raise \(flag).
        """
        : """
        \(title) did not exit within \(time.short) while \(project.losses.clause), so Eddy killed it. Give its \
        requests a timeout, or raise \(flag).
        """
      let count = run.testRecord.commands.count {
        $0.title(among: options.nodes) == title && $0.ending != .killed
      }
      guard command.kind == .anytime, count == 0 else {
        project.noteVainWait()
        let waits: [String] = project.hangs.noteWaits(of: command.service, command: index, isStuck: true)
          .flatMap { $0.since(run.origin).sentences(nodes: options.nodes) }
        let gap: String = gap.continued(with: waits)
        run.evidence.add(Evidence.Item(.command, title, count: count, need: .everyRun, gap: gap, cause: flag))
        continue
      }
      // It may be a monitor that loops on purpose.
      let hasReported = run.testRecord.observations.contains { $0.command == index }
      let warning =
        """
        \(title) never exited, so Eddy killed it. If it loops on purpose, make it exit after one check \
        instead. Eddy runs it repeatedly.
        """
      run.addGap(.command, title, need: hasReported ? .optional : .run, warning, cause: "endless")
    }
    kill(commands)
  }

  // MARK: The final commands

  /// The first command that a fault or the end of the drivers has killed.
  private var firstKilled: CommandRun? {
    let commands = run.testRecord.commands
    return commands.indices.first { index in
      commands[index].ending == .killed && !running.contains { $0.index == index }
    }
    .map { commands[$0] }
  }

  /// The commands that end the test. A `finally_` is among them only if no command was killed.
  var finalCommands: [TestTemplate.Command] {
    let all: [TestTemplate.Command] = schedule?.finals ?? []
    return firstKilled == nil ? all : all.filter { $0.kind == .eventually }
  }

  /// Returns the final commands that may run, and records why the others do not.
  func chooseFinalCommands() -> [TestTemplate.Command] {
    guard let schedule else { return [] }
    if schedule.hasDrivers, !run.testRecord.commands.contains(where: \.isDriver) {
      let skipped = schedule.finals.first.map { ", so \($0.name) did not run" } ?? ""
      let gap = "no driver command started\(skipped). Raise --time-limit, --rate or --operations."
      run.evidence.add(Evidence.Item(.anyDriver, need: .run, gap: gap, cause: "not-started"))
      return []
    }
    let chosen: [TestTemplate.Command] = finalCommands
    if let killed = firstKilled {
      let hasHung = run.evidence.items.contains { $0.kind == .command && $0.gap != nil }
      let advice =
        hasHung ? "Make the killed command exit, or use an eventually_ command." : Evidence.exemption
      for skipped in schedule.finals where !chosen.contains(skipped) {
        let gap = "\(title(of: skipped)) did not run, because \(killed.name) was killed. \(advice)"
        run.addGap(.command, title(of: skipped), need: .run, gap, cause: "skipped \(killed.name) \(hasHung)")
      }
    }
    if let last = chosen.first(where: { $0.kind == .eventually }), !schedule.hasDrivers {
      let text =
        "the test template has no driver command. Eddy runs \(last.name) anyway, but Antithesis would not."
      run.warn(.warning(.noDriver, text, about: last.name))
    }
    return chosen
  }
}
