import EddyCheckers
import EddyHistory
import EddyNode
package import EddyRun
import EddyServices
package import EddySimulatedRuns
package import EddyTiming
package import EddyVirtualProcesses

/// What a single run records and reports, in addition to its outcome.
package struct RunSettings {
  /// Whether to record what built-in nodes know after each step, for the HTML report.
  package var recordsStates = false
  /// Takes the files of the nodes if the run is not valid.
  package var keptData: KeptData?
  /// Where the run stops to be inspected.
  package var debugSession: DebugSession?
  /// Receives a line from time to time while a slow run lasts.
  package var progress: ((String) -> Void)?
  /// Receives what the setup waits for, whenever that changes.
  package var status: ((String?) -> Void)?
  /// Receives each log line at once, with the name of its node.
  package var log: ((String) -> Void)?
  /// Receives a sentence on why the run starts again.
  package var willStartAgain: ((String) -> Void)?
  /// Whether only the setup runs, to find out whether a service reports its end.
  var isTrial = false
  /// The directory of shared Python bytecode, and whether the run fills it.
  var bytecode: (path: String, isCollecting: Bool)?
  /// Whether the run may end once its programs have had time to load their code.
  var endsSoonAfterSetup: Bool = false
  /// Whether a signal ends a self-driven run with an outcome. The caller must then exit.
  package var isInterruptible = false
  /// Takes what the only node reports, and its crash states.
  package var recording: NodeRecording?
  /// Stands in for that node up to its crash.
  package var playback: Playback?
  /// The call into a built-in node that is known to trap.
  package var trap: NodeCalls.Trap?

  package init(recordsStates: Bool = false, trap: NodeCalls.Trap? = nil) {
    self.recordsStates = recordsStates
    self.trap = trap
  }
}

/// Runs plans against a target.
package final class Runner {
  /// A reason why no verdict is possible that lies neither in the plan nor in the target.
  package struct Problem: Error, CustomStringConvertible {
    package let description: String
    package var isOutOfTime: Bool = false
  }

  package internal(set) var target: Target
  /// The real time after which a call into a built-in node counts as endless, in seconds.
  package var stepTimeout = 10
  /// The end of `--budget`, while a sweep does the runs that precede its seeds.
  package var deadline: Instant?
  /// A call into a built-in node that is made to trap, for tests.
  package var plantedTrap: Int64?
  /// The trial run, while runs assume without it that no service reports the end of its setup.
  private var skippedTrial: (earlier: [SetupTrial], outputs: [String], settings: RunSettings)?
  /// The target with the services of inactive profiles, once a run has needed them.
  private var extendedTarget: Target?
  /// The same without its catalog, once it has been read.
  private var readTarget: Result<Target, Problem>?
  /// Nil unless the runs start with shared Python bytecode. A suite has its own.
  private var bytecode: BytecodeDirectory?
  // Forks that run at the same time must not share these.
  package private(set) var trapGuard: TrapGuard = TrapGuard()
  private var processor: Int32?

  package init(_ target: Target) { self.target = target }

  /// Throws if no program can run in virtual time on this machine. Otherwise each run would fail and blame its program.
  ///
  /// - Parameter alternative: The way to run in real time instead, if it is not `eddy test`.
  package static func checkMachine(alternative: String? = nil) throws {
    guard var obstacle = ProgramLaunch.findObstacle() else { return }
    obstacle.alternative = alternative ?? obstacle.alternative
    throw obstacle
  }

  /// Runs a service that exits at once. Returns why that fails; nil if Compose tests work on this machine.
  package static func obstacleToServices() -> String? {
    if let obstacle = ProgramLaunch.findObstacle() { return "\(obstacle)" }
    let service = ServiceDefinition(name: "trial", program: ServiceProgram(["true"]))
    var test = ServiceTest(Composition(name: "doctor", services: [service]))
    test.until = 0
    let settings = ProgramSettings()
    do {
      let plan = try SimulationPlan([PlanOption.workload.name: TestOptions.selfDriven])
      let outcome = try ProgramRunner(.compose(ComposeProject(test), settings), settings).runAlone(test, plan)
      return outcome?.failure.map { "\($0)" } ?? outcome?.run.testRecord.endedServices.first?.failure
    } catch {
      return "\(error)"
    }
  }

  /// Does what all runs of this process need first.
  ///
  /// - Parameters:
  ///   - plan: Any plan for the target.
  ///   - awaitsSetup: Whether a service reports the end of its setup, if another process has found that out.
  ///   - maySkipTrial: Whether a project with no sign of an SDK goes without the trial run.
  ///   - earlier: Results of earlier trial runs. One for the same inputs replaces the trial run.
  ///   - outputs: Files and directories that Eddy writes.
  ///   - trialSettings: The settings of the trial run.
  /// - Returns: The trial run, if a signal has interrupted it.
  package func prepare(
    for plan: SimulationPlan, awaitsSetup: Bool?, maySkipTrial: Bool, earlier: [SetupTrial],
    outputs: [String],
    trialSettings: RunSettings
  ) throws(Problem) -> SimulationOutcome? {
    if target.kind == .builtIn { trapGuard.prepare() }
    guard case .compose(var project, let settings) = target else { return nil }
    if let awaitsSetup {
      project.test.awaitsSetup = awaitsSetup
      project.setupTrial = earlier.first(where: { $0.isReported == awaitsSetup })
    } else if maySkipTrial, !earlier.contains(where: { $0.isReported }),
      !SDKSearch.mayReportSetup(target, ignoring: outputs)
    {
      skippedTrial = (earlier, outputs, trialSettings)
    } else {
      var key = SetupTrial.key(of: target, plan, ignoring: outputs)
      if let known = earlier.first(where: { $0.key == key }) {
        project.test.awaitsSetup = known.isReported
      } else {
        var setupOnly = trialSettings
        setupOnly.isTrial = true
        let trial = try run(plan, setupOnly)
        if trial.interruption != nil { return trial }
        project.test.awaitsSetup = trial.isSetupSaid
        // The cause of a failed start may be outside of the project, such as a missing package.
        let ended: [CommandRun] = trial.run.testRecord.endedServices
        if trial.failure != nil || ended.contains(where: { $0.failure != nil }) { key = nil }
        // The key does not cover services that the trial run has added.
        if trial.plan.options.nodes != plan.options.nodes { key = nil }
      }
      project.setupTrial = SetupTrial(key: key ?? "", isReported: project.test.awaitsSetup)
    }
    target = try addingCatalog(to: .compose(project, settings), plan)
    (extendedTarget, readTarget) = (nil, nil)
    return try collectBytecode(for: plan, trialSettings)
  }

  /// Runs the start of the test once without a seed, and keeps its Python bytecode. Returns that run if it was interrupted.
  ///
  /// Bytecode moves memory addresses, and so can change a run. So a single run needs this as much as a sweep does.
  private func collectBytecode(for original: SimulationPlan, _ trial: RunSettings) throws(Problem)
    -> SimulationOutcome?
  {
    guard case .compose(let project, let programs) = target, project.sharesBytecode,
      project.scan.hasMuchPython,
      project.test.composition.suite == nil, let directory = bytecode ?? BytecodeDirectory()
    else { return nil }
    bytecode = directory
    var settings: RunSettings = trial
    (settings.bytecode, settings.endsSoonAfterSetup, settings.log) = ((directory.files, true), true, nil)
    var test: ServiceTest = project.test
    for index in test.composition.services.indices {
      test.composition.services[index].program.environment.removeAll(where: ProjectScan.forbidsBytecode)
    }
    let outcome = try ProgramRunner(target, programs, deadline: deadline).runAlone(test, original, settings)
    return outcome?.interruption == nil ? nil : outcome
  }

  private func addingCatalog(to target: Target, _ plan: SimulationPlan) throws(Problem) -> Target {
    guard case .compose(var project, let settings) = target else { return target }
    let catalog = try PythonCatalog(of: project.test) { lister throws(Problem) in
      try ProgramRunner(target, settings).runAlone(lister, plan)
    }
    project.test.declarations = catalog.declarations
    project.test.evidence = catalog.evidence
    return .compose(project, settings)
  }

  /// Starts each run without shared bytecode, as earlier versions did.
  package func forgoBytecode() {
    guard case .compose(var project, let settings) = target else { return }
    project.sharesBytecode = false
    target = .compose(project, settings)
  }

  /// Prepares a fork that runs at the same time as others.
  package func becomeJob(on processor: Int32?) { (self.processor, trapGuard) = (processor, TrapGuard()) }

  /// The target with the services of inactive profiles. Only the first call reads the project again.
  package func wholeTarget() throws(Problem) -> Target {
    let result: Result<Target, Problem> = readTarget ?? Result(catching: target.withInactiveServices)
    readTarget = result
    return try result.get()
  }

  /// What a plan of this runner, or the plan of one of its outcomes, runs against.
  package func target(of plan: SimulationPlan) -> Target {
    plan.options.controlNeeds.contains(.profiles) ? extendedTarget ?? target : target
  }

  /// Runs a plan. A run without a finding starts again if a service reports its setup unexpectedly, or if a call of
  /// `eddy-ctl` needs what the run lacks. The outcome's plan has those needs, and other plans are not affected by them.
  package func run(_ original: SimulationPlan, _ settings: RunSettings = RunSettings()) throws(Problem)
    -> SimulationOutcome
  {
    var plan = original
    var excused: [String] = []
    while true {
      var outcome = try start(plan, settings)
      if let date = outcome.neededDate, outcome.interruption == nil {
        settings.willStartAgain?(
          "A program rejected a certificate. Starting again at today's date, with --date \(date).")
        settings.keptData?.discard()
        plan.programFlags += ["--date", "\(date)"]
        continue
      }
      let isLate: Bool = skippedTrial != nil && outcome.isSetupSaid
      guard let test = target(of: plan).project?.test, outcome.interruption == nil else { return outcome }
      let harmless: [String] = test.composition.knownFailures + (isLate ? outcome.failuresBeforeSetup : [])
      guard isLate || outcome.unmetNeed != nil, !outcome.hasFinding(besides: harmless, test.evidence) else {
        outcome.warnOfStarts(isLate: isLate, excused: excused)
        // Reruns, shrinking and the other runs of a suite must wait for the setup as this run did.
        if outcome.symptom != nil || plan.options.suite != nil { skippedTrial = nil }
        return outcome
      }
      excused += outcome.verdict().newNames
      settings.keptData?.discard()
      if isLate, let (earlier, outputs, trial) = skippedTrial.take() {
        settings.willStartAgain?(
          "A service reported that setup is complete. Starting again to wait for that.")
        // A sweep's run of this seed never has the needs of a start that does not wait.
        plan = original
        let interrupted = try prepare(
          for: plan, awaitsSetup: nil, maySkipTrial: false, earlier: earlier, outputs: outputs,
          trialSettings: trial)
        if let interrupted { return interrupted }
      } else if let (need, call) = outcome.unmetNeed {
        settings.willStartAgain?("\(call) needs \(need.words). Starting again with --ctl-needs \(need).")
        try supply(need, to: &plan)
      }
    }
  }

  private func supply(_ need: ControlNeed, to plan: inout SimulationPlan) throws(Problem) {
    precondition(!plan.options.controlNeeds.contains(need), "a run cannot lack what it has started with")
    plan.options.controlNeeds.append(need)
    guard need == .profiles else { return }
    if extendedTarget == nil { extendedTarget = try addingCatalog(to: wholeTarget(), plan) }
    guard let test = extendedTarget?.project?.test else { return }
    plan.options.nodes = test.composition.services.map(\.name)
    plan.options.spared = test.spared
  }

  private func start(_ plan: SimulationPlan, _ settings: RunSettings) throws(Problem) -> SimulationOutcome {
    var outcome: SimulationOutcome?
    switch target {
    case .builtIn(let makeHandler):
      let calls = trapGuard.calls(trap: settings.trap, planted: plantedTrap, timeout: stepTimeout)
      outcome = WorkloadRegistry.workload(plan.options).map {
        plan.run($0, recordsStates: settings.recordsStates, calls: calls) { _ in makeHandler() }
      }
      outcome?.trap = settings.trap
    case .program(_, let given), .selfDrivenProgram(_, let given), .compose(_, let given):
      var programs: ProgramSettings = given
      programs.processor = processor ?? given.processor
      programs.date = given.date ?? plan.date
      var warm: RunSettings = settings
      if let bytecode, !settings.isTrial { warm.bytecode = (bytecode.files, false) }
      outcome = try ProgramRunner(target(of: plan), programs, deadline: deadline).run(plan, warm)
    }
    guard let outcome else { throw Problem(description: "there is no workload \(plan.options.workload)") }
    return outcome
  }
}

// MARK: - Traps

extension Runner {
  /// See ``TrapGuard/run(isQuiet:_:)``. Returns nil without calling `body` for programs, which need no fork.
  package func inFork(isQuiet: Bool = true, _ body: () throws -> Int32) rethrows -> TrapGuard.End? {
    target.kind == .builtIn ? try trapGuard.run(isQuiet: isQuiet, body) : nil
  }

  /// The call of a run that traps; nil if none does.
  package func trap(of plan: SimulationPlan) -> NodeCalls.Trap? {
    let end = inFork { (try? run(plan, RunSettings(recordsStates: true))) == nil ? 1 : 0 }
    return if case .trapped(let trap) = end { trap } else { nil }
  }
}
