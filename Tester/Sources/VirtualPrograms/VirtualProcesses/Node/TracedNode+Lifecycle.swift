import EddyContainers
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyRun
import EddyServices
import EddySimulatedRuns
import EddyTiming
import EddyVirtualDisk
import EddyVirtualKernel
import EddyWire

// MARK: - Starting programs

extension TracedNode {
  /// The file in which the check of `eddy crash` finds what the crashed command had printed.
  private static let outputPath: String = "/dev/.eddy-command-output"

  /// Sets the monotonic clocks while no process runs. The wall clock stays as it is.
  func setUptime(_ uptime: Duration) {
    let wallTime: Int = kernel.wallTime
    var monotonic: SkewedClock = kernel.clock.monotonic
    monotonic.set(to: uptime, at: now)
    kernel.setMonotonicClock(monotonic)
    kernel.clock.wall += wallTime - kernel.wallTime
  }

  func start() {
    kernel.net.restorePower()
    if let uptime = power.restore() { setUptime(uptime) }
    guard state != .failed else { return }
    if case .layers = setup.hostFiles, (try? namespaces?.root?.get()) == nil {
      state = .failed
      return report(NodeEvent(.needsOtherFiles, namespaces?.rootProblem ?? "namespaces are not allowed"))
    }
    incarnation += 1
    state = .running
    scheduler.unpause()
    handler.points.noteStart()
    do {
      if let change = nextContainer.take() { try containers?.replace(self, change) }
      let program = try mainProgram(isTest: setup.services?.all[number].exitIsResult == true)
      disk?.programStarts()
      if setup.stdout != .messages { disk?.programIsReady() }
      let null = try Descriptor.null()
      var id: Int32 = -1
      output.streams = try NodeStreams.open { ends in
        let input = setup.services == nil || program.keepsInputOpen ? ends.input.number : null.number
        id = try table.spawn(
          program, streams: (input, ends.output.number, ends.errors.number), incarnation: incarnation)
      }
      table.linkStreams(of: id)
      let main: VirtualProcess = addProgram(id: id, isUnderTest: true)
      table.main = main
      table.watchForTests(in: main)
      if setup.onExit == .report { report(NodeEvent(.started)) }
    } catch let error as ProgramLaunch.CannotStart {
      fail(.notStarted(reason: error.reason), exit: nil)
    } catch {
      fail(.notStarted(reason: "\(error)"), exit: nil)
    }
  }

  /// Starts a test command or a health check beside the main program, as `docker exec` does.
  func exec(_ command: SideProgram) {
    guard state == .running else { return output.reportExit(of: command.purpose, .killed) }
    do {
      var program = try mainProgram(isTest: command.purpose != .healthCheck)
      program.arguments = command.arguments
      if case .exec = command.purpose, namespaces?.root != nil, namespaces?.files.status(of: "/bin/sh") == nil
      {
        // An image without a shell can still run a plain command.
        guard let line = CommandWords(command.arguments.last ?? ""), line.shellOperator == nil else {
          let reason =
            "not started: the image has no /bin/sh, so the command must be a program and its arguments"
          return output.reportExit(of: command.purpose, .broken(reason))
        }
        program.arguments = line.words
      }
      if setup.crashesCommand, let root = namespaces?.files.path {
        let file: Descriptor = try FileSystem.open(root + Self.outputPath, for: .replace)
        try output.lastCommandOutput.withUnsafeBytes { try file.writeAll($0) }
        program.environment.append("EDDY_OUTPUT=\(Self.outputPath)")
      }
      let null = try Descriptor.null()
      let session = try ExecSession(command) { pipe in
        let id: Int32 = try table.spawn(program, streams: (null.number, pipe, pipe), incarnation: incarnation)
        return addProgram(id: id, isUnderTest: command.purpose.isUnderTest)
      }
      session.firstLine = output.lineCount
      if setup.crashesCommand { session.completeLines = [] }
      guard let process = session.process else { return }
      table.sessions[process.id] = session
      table.watchForTests(in: process)
    } catch {
      output.reportExit(of: command.purpose, .broken("not started: \(error)"))
    }
  }

  /// The main program, with the environment variables that lead to the SDK's file and, for a test, to `eddy-ctl`.
  private func mainProgram(isTest: Bool) throws(ProgramLaunch.CannotStart) -> ServiceProgram {
    var program = try setup.program(of: number)
    program.environment = ProgramLaunch.disablingLeakSanitizer(in: program.environment)
    if isTest, let namespaces, setup.services != nil {
      program.environment = ControlProgram.addingToPath(of: program.environment, in: namespaces.files)
    }
    if let eventFile = output.eventFile {
      program.environment = eventFile.environment(added: program.environment)
    }
    return program
  }

  private func addProgram(id: Int32, isUnderTest: Bool) -> VirtualProcess {
    var random = random.split()
    return table.addProgram(
      id: id, random: SeededGenerator(seed: random.next() ^ addedEntropy), isUnderTest: isUnderTest)
  }
}

// MARK: - Stopping programs

extension TracedNode {
  private static let sigkill: Int32 = 9

  /// Nil if the node is not a service.
  private var stopPolicy: StopPolicy? { setup.services?.all[number].stop }

  /// Sends the stop signal to the main program alone. That of a service is treated as PID 1, as in Docker.
  func terminate() {
    guard let main = table.main else { return report(NodeEvent(.terminated)) }
    if stopPolicy?.signal == Self.sigkill {
      stop(losingPower: false)
      return report(NodeEvent(.terminated))
    }
    if let policy = stopPolicy, !policy.hasInit, !kernel.handles(policy.signal, in: main) {
      return report(NodeEvent(.ignoredStop))
    }
    isTerminating = true
    kernel.terminate(main, with: stopPolicy?.signal)
  }

  /// Sends a signal to the main program, as `docker kill` does.
  func send(signal: Int32) {
    guard state == .running, let main = table.main, (1...64).contains(signal) else { return }
    if signal == Self.sigkill {
      // This also ends a paused node, whose threads get no turn in which to die.
      let ending = CommandRun.Ending(ChildProcess.Exit.signal(.kill))
      state = .exiting(isTerminating ? .terminated : .exited(ending))
      return stop(losingPower: false)
    }
    guard stopPolicy?.hasInit != false || kernel.reachesInit(signal, main) else {
      return report(NodeEvent(.ignoredSignal(signal)))
    }
    handler.host.send(TimerSignal(number: signal), to: main)
    handler.continueProcesses()
    handler.stopIfSignalled(main)
    wakeUps.hasSignalled = true
    wakeUps.check(mayRun: true)
  }

  /// Kills all processes. After a power loss, the disk also loses what is not durable.
  func stop(losingPower: Bool) {
    // The files that the kill closes do not count as closed before a power loss.
    disk?.noticeClosings()
    let reason: ExitReason? = if case .exiting(let reason) = state { reason } else { nil }
    let wasUp = table.main != nil
    for session in table.runningSessions { output.finish(session, .killed) }
    table.kill(table.processes)
    table.main = nil
    // Unless the host has lost power, the peers learn that the sockets are closed.
    kernel.net.flush()
    output.reset()
    scheduler.reset()
    wakeUps.reset()
    wasPausedAfterDiskError = false
    isTerminating = false
    let ending: CommandRun.Ending = if case .exited(let ending) = reason { ending } else { .killed }
    if wasUp { output.reportExit(of: nil, ending) }
    if losingPower { disk?.losePower() } else { disk?.programsHaveEnded() }
    if reason == .diskError { report(NodeEvent(.gaveUp)) }
    if reason == .terminated { report(NodeEvent(.terminated)) }
    if state != .failed { state = .down }
  }

  /// Kills a test command or a health check, with its descendants.
  func kill(_ purpose: SideProgram.Purpose) {
    guard let session = table.runningSessions.first(where: { $0.purpose == purpose }) else { return }
    table.kill(table.processes.filter { table.sessions[$0.id] === session })
    kernel.net.flush()
    scheduler.forgetCurrent()
    wakeUps.noteKill()
    output.finish(session, .killed)
  }
}

extension TracedNode: NodeLifecycle {
  /// A file system of the host with fewer free bytes counts as full.
  private static let minimumFreeSpace = 64 << 10

  var mayRun: Bool { state == .running || state == .down }

  func fail(_ cause: RunFailure.Cause, exit: ChildProcess.Exit?) {
    guard mayRun else { return }
    switch cause {
    case .closed where isTerminating: break
    case .ended where isReactionToDiskError(exit), .crashed where isReactionToDiskError(exit),
      .closed where isReactionToDiskError(exit):
      state = .exiting(.diskError)
    case .crashed(let status):
      state = .failed
      switch exit {
      case .code(let code)?: report(NodeEvent(.failed(.crashed, amount: Int(code)), status))
      case .signal(let signal)?: report(NodeEvent(.failed(.signaled, amount: Int(signal.rawValue)), status))
      case .unknown?, nil: report(NodeEvent(failure: cause))
      }
    default:
      state = .failed
      report(NodeEvent(failure: cause))
    }
  }

  func halt() { if mayRun { state = .failed } }

  func mainProgramExited(_ exit: ChildProcess.Exit?) {
    let isByStopSignal = isDeathByStopSignal(exit)
    if isTerminating, mayRun, isByStopSignal || exit?.isCrash != true {
      if let exit, !isByStopSignal, let warning = shutdownWarning(after: exit) {
        kernel.warn(warning, about: "shutdown \(name) \(exit)")
      }
      state = .exiting(.terminated)
      return
    }
    guard setup.onExit == .report else {
      return fail(exit == .code(0) ? .ended : .crashed(status: (exit ?? .unknown).explanation), exit: exit)
    }
    if mayRun {
      state = .exiting(isReactionToDiskError(exit) ? .diskError : .exited(CommandRun.Ending(exit)))
    }
  }

  private func isDeathByStopSignal(_ exit: ChildProcess.Exit?) -> Bool {
    guard let expected = stopPolicy?.signal else { return false }
    if case .signal(let signal) = exit { return signal.rawValue == expected }
    if case .code(let code) = exit { return Int32(code) - 128 == expected }
    return false
  }

  private func shutdownWarning(after exit: ChildProcess.Exit) -> String? {
    guard let signal = stopPolicy?.signal else { return exit.warningAfterSIGTERM(to: name) }
    return exit == .code(0)
      ? nil : "\(name) failed while it shut down after \(StopPolicy.signalName(signal)) (\(exit))."
  }

  func checkHostSpace() {
    guard let directory = setup.dataDirectory, let space = FileSystem.freeSpace(at: directory) else { return }
    if space < Self.minimumFreeSpace { report(NodeEvent(.hostFull)) }
  }
}

// MARK: - The disk

extension TracedNode {
  /// The time after a disk error within which the exit of a program counts as its reaction to that error.
  private static let reactionTime = Duration.seconds(3)
  /// `SIGBUS`, `SIGFPE` and `SIGSEGV`, by which no program exits on purpose.
  private static let crashSignals: [Int32] = [7, 8, 11]

  var hasRecentDiskError: Bool { disk?.lastError.map { now <= $0 + Self.reactionTime } ?? false }

  var diskActivity: DiskActivity {
    guard var activity = disk?.activity else { return DiskActivity() }
    // A service that has no volume, or that writes elsewhere, keeps its data where no power loss reaches it. Its connections
    // must not make that loss count as a test.
    let hasVolume =
      activity.isUnused && !handler.hasWrittenState
      && setup.services?.all[number].files.mounts.contains { mount in
        if case .volume = mount.source { !mount.isReadOnly } else { false }
      } == true
    activity.hasExposedConnections = hasVolume && kernel.net.hasRemoteConnections
    activity.missedMount = handler.missedMount
    return activity
  }

  private func isReactionToDiskError(_ exit: ChildProcess.Exit?) -> Bool {
    if case .signal(let signal) = exit, Self.crashSignals.contains(signal.rawValue) { return false }
    // A shell adds 128 to the signal that terminated its child.
    if case .code(let code) = exit, Self.crashSignals.contains(Int32(code) - 128) { return false }
    // A service that exits with code 0 has finished.
    if setup.onExit == .report, exit == .code(0) { return false }
    if let error = disk?.lastError, !hasRecentDiskError {
      kernel.warn(
        """
        \(name) exited \((now - error).short) after its last disk error. Only an exit \
        within \(Self.reactionTime.short) counts as a reaction to the error
        """, about: "late-exit \(name)")
    }
    return hasRecentDiskError && setup.services?.all[number].exitIsResult != true
  }

  /// The disk below a node's directory, or below the volumes that only a service writes to. Nil if the run has no disks.
  static func makeDisk(
    of node: Int, _ setup: NodeSetup, seed: UInt64, _ table: ProcessTable,
    report: @escaping (NodeEvent) -> Void
  ) -> ProgramDisk? {
    guard let (conditions, folder) = setup.disks else { return nil }
    let owner = ProgramDisk.Owner(
      processes: { table.processes.map(\.id) },
      report: { report(NodeEvent(.disk, bytes: IPCMessage(DiskEvent(node: node, time: $0, $1)).bytes)) },
      warn: { report(NodeEvent(warning: $0, about: $1)) })
    let name = setup.hosts.names[node]
    let tree =
      setup.services.map {
        DiskTree(folder: "\($0.folder)/\($0.all[node].name)", name: "volumes", ofService: name)
      }
      ?? DiskTree(folder: folder, name: name)
    if setup.crashesCommand { tree.workingDirectory = setup.services?.all[node].program.workingDirectory }
    let disk = ProgramDisk(conditions.of(node: name), below: tree, seed: seed, owner: owner)
    // The files of `eddy crash` are the user's own.
    disk.recordsContent = !setup.crashesCommand
    return disk
  }
}
