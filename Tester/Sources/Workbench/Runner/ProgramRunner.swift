import EddyCheckers
import EddyContainers
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyProcessCluster
import EddyRun
import EddyServices
import EddySimulatedRuns
import EddyTiming
import EddyVirtualDisk
import EddyVirtualKernel
import EddyVirtualProcesses
import EddyWire

/// Runs plans whose nodes are programs.
struct ProgramRunner {
  private typealias Result = (
    outcome: SimulationOutcome, lines: (output: [PrintedLine], log: [PrintedLine]), files: HostFiles?
  )

  private let target: Target
  private let programs: ProgramSettings
  private let deadline: Instant?
  private var isOutOfTime: Bool { deadline.map { System.monotonicNow >= $0 } ?? false }

  /// The time between two lines about the progress of a slow run.
  private static let progressInterval = Duration.seconds(10)
  /// The time before the first such line, if the services are still starting.
  private static let slowStart = Duration.seconds(2)

  /// The virtual time in which programs load most of their code.
  private static let loadingTime = Duration.seconds(5)

  /// The number of quick instants for which the real clock is read once. While programs are traced, that costs a signal.
  private static let instantsPerReading = 64

  init(_ target: Target, _ programs: ProgramSettings, deadline: Instant? = nil) {
    self.deadline = deadline
    self.target = target
    self.programs = programs
  }

  /// Runs a plan, twice if the runs are to be compared. Returns nil if there is no workload of its name.
  func run(_ plan: SimulationPlan, _ settings: RunSettings) throws(Runner.Problem) -> SimulationOutcome? {
    if settings.isTrial, var test = test(of: plan) {
      test.isOnlySetup = true
      return try runAlone(test, plan, settings)
    }
    // Both runs use one directory, whose path is among the programs' arguments.
    let directory = DataDirectory(prefix: directoryPrefix)
    let test = test(of: plan)
    guard let (first, lines, files) = try run(plan, test, in: directory, settings) else { return nil }
    var outcome = first
    var again = settings
    again.log = nil
    again.isInterruptible = false
    // The first run may have started over without its delays.
    var same: SimulationPlan = plan
    same.conditions.delaySites = first.plan.conditions.delaySites
    same.options.faults = first.plan.options.faults
    again.recording = nil
    if programs.verifies, outcome.interruption == nil,
      let (second, others, _) = try run(same, test, in: directory, again, files: files)
    {
      let difference: String? =
        PrintedLine.firstDifference(lines.output, others.output, nodes: plan.options.nodes)
        ?? PrintedLine.firstDifference(lines.log, others.log, nodes: plan.options.nodes, in: "logs")
        ?? ((first.symptom == nil) == (second.symptom == nil) ? nil : "only one of the two runs failed")
      // A failure counts even if only the second run has it.
      if outcome.symptom == nil, second.symptom != nil { outcome = second }
      if let difference {
        outcome.reproducibility?.add(reason: difference)
        let gap: String =
          "--verify found that the seed gives two different runs. Remove what depends on more than the seed."
        outcome.add(Evidence.Item(.checker, "--verify", count: 0, need: .everyRun, gap: gap))
      }
    }
    outcome.reproducibility?.inputs = target.project?.dependencies ?? []
    outcome.warn((test?.composition.warnings ?? []).map { .warning(.composeFile, $0, about: $0) })
    guard outcome.interruption == nil else { return outcome }
    if let data = settings.keptData,
      outcome.isSuspect || hasLeftFiles(files, of: plan.options.nodes, in: directory)
    {
      data.take(directory)
    }
    return outcome
  }

  /// Runs services with the default options instead of those of a seed.
  func runAlone(_ test: ServiceTest, _ original: SimulationPlan, _ settings: RunSettings = RunSettings())
    throws(Runner.Problem) -> SimulationOutcome?
  {
    var plan = original.withoutSeed
    plan.programFlags = original.programFlags
    plan.composePath = original.composePath
    plan.options.nodes = test.composition.services.map(\.name)
    if test.isOnlySetup { plan.options.controlNeeds = original.options.controlNeeds }
    var programs = programs
    programs.execs = []
    return try ProgramRunner(target, programs, deadline: deadline).run(
      plan, test, in: DataDirectory(prefix: directoryPrefix), settings)?.outcome
  }

  /// Runs a plan, and returns whether a node has left a file in its data directory; nil if a node failed before that.
  func writesData(under plan: SimulationPlan) throws(Runner.Problem) -> Bool? {
    let directory = DataDirectory(prefix: directoryPrefix)
    let failure: RunFailure? = try run(plan, nil, in: directory, RunSettings())?.outcome.failure
    let hasFiles: Bool = plan.options.nodes.contains {
      (try? FileSystem.entries(of: "\(directory.path)/\($0)"))?.isEmpty == false
    }
    return hasFiles || failure == nil ? hasFiles : nil
  }

  private var directoryPrefix: String {
    target.kind.hasServices ? Runner.serviceDirectoryPrefix : Runner.dataDirectoryPrefix
  }

  /// The services and test commands; nil if Eddy's clients generate the load.
  private func test(of plan: SimulationPlan) -> ServiceTest? {
    guard case .selfDrivenProgram(let program, _) = target else { return target.project?.test(of: plan) }
    return ServiceTest(programs: plan.options.nodes.map { ($0, (program.program(of: $0) ?? program).path) })
  }

  private func run(
    _ plan: SimulationPlan, _ original: ServiceTest?, in directory: DataDirectory, _ settings: RunSettings,
    files given: HostFiles? = nil
  ) throws(Runner.Problem) -> Result? {
    var test: ServiceTest? = original
    let files: HostFiles? = given == nil ? try firstFiles(plan, test, in: directory, settings) : given
    System.raiseDescriptorLimit()
    // A node that ends while it is written to must not end this process.
    System.ignoreBrokenPipes()
    directory.empty()
    let nodes = TracedNodes(
      launch(plan, directory.path), names: plan.options.nodes,
      seed: SimulatedRun.seed(of: plan.options),
      order: Self.queueOrder(plan.conditions.threadOrder), processor: programs.processor)
    defer { nodes.end() }
    nodes.recordsLines = programs.verifies
    nodes.switchesAtLocks = plan.conditions.switchesAtLocks
    if let delays = plan.delays { nodes.delayThreads(delays) }
    nodes.date = programs.date
    if let times = target.project?.scan.times { nodes.moveFileTimes(times) }
    nodes.dataDirectory = directory.exists ? directory.path : nil
    if let files {
      for name in plan.options.nodes {
        let own = NodeDirectories(of: name, in: directory.path)
        // The start of the node reports an error.
        for path in [own.data, own.working] { try? FileSystem.makeDirectories(path) }
      }
      nodes.protectHost(by: files)
    }
    nodes.schedule(programs.execs)
    if let session = settings.debugSession { nodes.debug(session) }
    // Only a run that keeps its data is shown.
    if settings.keptData != nil { nodes.takeStacks() }
    var waiting: String?
    var (now, lastWait): (Instant, Instant) = (.zero, .zero)
    let watch: (String?) -> Bool = { awaited in
      let text: String? = awaited.map { "waiting for \($0)" }
      if text != waiting { settings.status?(text) }
      waiting = text
      if text != nil { lastWait = now }
      if settings.endsSoonAfterSetup, now - lastWait > Self.loadingTime { return false }
      return System.deferredInterruption == nil && !isOutOfTime
    }
    if let report = settings.progress {
      let reportWithCause: (String) -> Void = { [unowned nodes] times in
        let parts: [String?] = [times, waiting, nodes.busyNodes]
        report(parts.compactMap(\.self).joined(separator: "; "))
      }
      nodes.advanced = Self.reportProgress(isStarting: { waiting != nil }, to: reportWithCause)
    }
    if settings.endsSoonAfterSetup {
      nodes.advanced = { [report = nodes.advanced] time in
        now = time
        report?(time)
      }
    }
    if let log = settings.log {
      let names = plan.options.nodes
      nodes.didLog = { line in log("\(names[line.node]): \(line.text)") }
    }
    if target.kind.hasServices, let test {
      nodes.giveServices(test.composition.services, folder: directory.path)
    }
    if let (path, isCollecting) = settings.bytecode {
      nodes.shareBytecode(in: path, isCollecting: isCollecting)
    }
    if test != nil { nodes.reportExits() }
    if let disks = plan.disks { nodes.giveDisks(disks, folder: directory.path) }
    if let recording = settings.recording { nodes.record(into: recording) }
    if let playback = settings.playback { nodes.play(playback) }
    if let crash = test?.composition.hostCommand?.crash {
      nodes.crashCommand()
      let volumes: String = "\(directory.path)/\(plan.options.nodes[0])/volumes"
      test?.concludeCrash =
        CrashCheck(
          rule: target.project?.fileRule, hasUsersCheck: crash.check != nil, playback: settings.playback,
          volumes: volumes
        ).conclude
    }
    var certificates = CertificateErrors()
    nodes.didEndProgram = { output, node in
      for line in output { certificates.read(line, of: node) }
    }
    let defersSignals = settings.isInterruptible && System.deferInterruptions()
    var outcome = test.map { plan.run($0, on: nodes, watch: watch) } ?? plan.run { _, _ in nodes }
    if defersSignals { System.endDeferral() }
    if isOutOfTime {
      let reason: String =
        "--budget ran out before the first seed. Raise it, or look for a hang with --seed 0."
      throw Runner.Problem(description: reason, isOutOfTime: true)
    }
    if nodes.needsOtherFiles, Confinement.ofThisProcess == nil {
      nodes.end()
      let next: HostFiles = if case .watched = files { layers(for: plan, in: directory) } else { .readOnly }
      return try run(plan, test, in: directory, settings, files: next)
    }
    if let obstacle = nodes.delays.obstacle {
      nodes.end()
      var plain: SimulationPlan = plan
      plain.conditions.delaySites = []
      plain.options.faults.removeAll { $0 == .stall }
      var repeated = try run(plain, test, in: directory, settings)
      repeated?.outcome.noteSkippedDelays(because: obstacle, after: outcome)
      return repeated
    }
    outcome?.interruption = System.deferredInterruption
    nodes.finishDebugging()
    outcome?.hasHookedLocks = nodes.hasHookedLocks
    outcome?.delays = nodes.delays
    outcome?.senderStack = nodes.senderStack
    if let project = target.project, let ended = outcome, ended.isSuspect {
      outcome?.simulationHint = project.hintOnSimulation(
        for: ended, limits: nodes.metLimits, date: programs.date)
    }
    if let run = outcome?.run { outcome?.clockJumpCount = run.countTested(nodes.clockJumpTimes) }
    outcome?.addEvidenceOfConditions()
    outcome?.warn(nodes.warningsOnExecs)
    if let ended = outcome, ended.isSuspect {
      for line in ended.log { certificates.read(line.text, of: line.node) }
      outcome?.neededDate = certificates.neededDate(insteadOf: programs.date)
      if let warning = certificates.warning(nodes: plan.options.nodes, date: programs.date) {
        outcome?.warn([warning])
      }
    }
    guard !nodes.isHostFull else {
      throw Runner.Problem(
        description:
          "The host's \(directory.path.parentPath) is full, so the run has no verdict. "
          + "Eddy keeps the nodes' files and volumes in \(directory.path). Free some space there and run again."
      )
    }
    if let node = nodes.inaccessibleNode {
      throw Runner.Problem(
        description: """
          Eddy lost access to the memory of a program on \(plan.options.nodes[node]), so the run has no verdict. If the \
          program changes its user, Eddy needs CAP_SYS_PTRACE, as with docker run --cap-add SYS_PTRACE. If its \
          executable is not readable, use chmod +r.
          """)
    }
    return outcome.map { ($0, (nodes.lines, nodes.logLines), files) }
  }

  /// Nil for services.
  private func firstFiles(
    _ plan: SimulationPlan, _ test: ServiceTest?, in directory: DataDirectory, _ settings: RunSettings
  ) throws(Runner.Problem) -> HostFiles? {
    guard target.program != nil else { return nil }
    if Confinement.ofThisProcess != nil { return layers(for: plan, in: directory) }
    // A breakpoint may come before the write that has decided how the whole run goes.
    return settings.debugSession == nil ? .watched : try run(plan, test, in: directory, RunSettings())?.files
  }

  private func layers(for plan: SimulationPlan, in directory: DataDirectory) -> HostFiles {
    var paths: [String] = []
    let services: [ServiceDefinition] = plan.options.nodes.map { (name: String) -> ServiceDefinition in
      let directories = NodeDirectories(of: name, in: directory.path)
      let program: Program? = target.program.map { $0.program(of: name) ?? $0 }
      paths += (program.map { [$0.path] + $0.arguments } ?? []).filter(\.isAbsolute)
      var layer = PrivateLayer(ofNode: name, directories)
      layer.mount(.host(directories.data), at: directories.data)
      Confinement.ofThisProcess?.apply(to: &layer, program: program?.givenPath)
      return layer.service
    }
    return .layers(services, PrivateLayer.access(for: paths.uniqued()))
  }

  /// Whether the nodes may have left files that the user wants to read, such as a debug log.
  private func hasLeftFiles(_ files: HostFiles?, of nodes: [String], in directory: DataDirectory) -> Bool {
    guard let files, Confinement.ofThisProcess == nil else { return false }
    if case .layers = files { return true }
    return nodes.contains {
      (try? FileSystem.entries(of: NodeDirectories(of: $0, in: directory.path).working)) != []
    }
  }

  private static func queueOrder(_ order: ThreadOrder) -> RunQueue.Order {
    switch order {
    case .fair: .fair
    case .random: .random
    case .priorities: .priorities
    }
  }

  /// The callback for each instant of a slow run. It prints the progress now and then.
  private static func reportProgress(isStarting: @escaping () -> Bool, to report: @escaping (String) -> Void)
    -> (Instant) -> Void
  {
    let start = System.monotonicNow
    var next = start + progressInterval
    var isFirst = true
    var (last, stride, left) = (start, 1, 1)
    return { now in
      left -= 1
      guard left == 0 else { return }
      let real = System.monotonicNow
      // Slow instants, as those at the start of a server, each have their reading.
      stride = real - last < .milliseconds(100) ? min(2 * stride, instantsPerReading) : 1
      (last, left) = (real, stride)
      let due: Instant = isFirst && isStarting() ? start + slowStart : next
      guard real >= due else { return }
      isFirst = false
      next = real + progressInterval
      report("\((now - Instant.zero).short) of virtual time after \((real - start).short)")
    }
  }

  private func launch(_ plan: SimulationPlan, _ directory: String) -> ProgramLaunch {
    let (options, names) = (plan.options, plan.options.nodes)
    // Services have programs of their own.
    guard let program = target.program else { return ProgramLaunch(path: "", environment: []) { _ in [] } }
    let given: [String] = ProgramLaunch.environment(
      inherited: System.environment, given: programs.environment,
      addedLater: [
        RunVariable.workload, plan.withholdsDisks ? RunVariable.noDisk : RunVariable.dataDirectory,
      ])
    func entry(_ name: String, _ value: String) -> String? {
      given.contains { $0.hasPrefix("\(name)=") } ? nil : "\(name)=\(value)"
    }
    let ofRun: [String?] = [
      options.initTimeoutVariable.map { "\($0.name)=\($0.value)" },
      entry(RunVariable.workload, options.isSelfDriven ? "" : options.workload),
    ]
    var launch = ProgramLaunch(path: program.path, environment: given + ofRun.compactMap(\.self)) {
      [program] node throws(ProgramLaunch.CannotStart) in
      let path = "\(directory)/\(names[node])"
      do throws(Errno) {
        try FileSystem.makeDirectories(path)
      } catch {
        throw ProgramLaunch.CannotStart(reason: "cannot create the directory \(path): \(error)")
      }
      return (program.program(of: names[node]) ?? program).withDirectory(path).arguments
    }
    for (node, name) in names.enumerated() {
      launch.otherPaths[node] = program.others[name]?.path
      let (variable, value) = RunVariable.entry(for: plan.withholdsDisks ? nil : "\(directory)/\(name)")
      launch.ownVariable[node] = entry(variable, value)
    }
    return launch
  }
}
