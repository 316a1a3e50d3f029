import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyProcessCluster
import EddyRun
import EddyServices
import EddySimulation
import EddyTiming
import EddyVirtualKernel
import EddyVirtualProcesses

/// Runs plans whose nodes are programs.
struct ProgramSimulator {
  enum Subject {
    /// A program on each node.
    case program(Program)
    case project(Project)
  }

  let subject: Subject
  let flags: ProgramFlags

  var program: Program? { if case .program(let program) = subject { program } else { nil } }

  /// Refuses to begin where no program can run in virtual time: each run would fail, and its program get the blame.
  ///
  /// - Parameter alternative: The way to run in real time instead, if it is not `eddy test`.
  static func checkMachine(alternative: String? = nil) throws {
    guard var obstacle = ProgramLaunch.findObstacle() else { return }
    obstacle.alternative = alternative ?? obstacle.alternative
    throw obstacle
  }

  /// Carries out a plan; twice, and compares, if the flags say so. Returns nil if there is no workload of its name.
  ///
  /// - Parameter console: The console for the progress of a slow run; nil for none.
  func carryOut(_ plan: SimulationPlan, on console: Console? = nil) -> SimulationOutcome? {
    // Both runs use one directory, whose path is among the programs' arguments.
    let directory = DataDirectory(isNeeded: program?.needsDirectory ?? true)
    if case .project(let project) = subject { learnSetup(of: project, plan, in: directory) }
    guard let (first, lines) = run(plan, in: directory, console) else { return nil }
    var outcome = first
    if case .project(let project) = subject { outcome.reproducibility?.inputs = project.inputs }
    defer { if let console, outcome.symptom != nil { keep(directory, console) } }
    guard flags.verify, let (_, others) = run(plan, in: directory, console) else { return outcome }
    if let difference = PrintedLine.firstDifference(lines, others, nodes: plan.options.nodes) {
      outcome.reproducibility?.add(reason: difference)
    }
    return outcome
  }

  /// Finds out whether a program of a project says when the set-up is complete, by a run that ends there. It is the same for
  /// all plans.
  private func learnSetup(of project: Project, _ plan: SimulationPlan, in directory: DataDirectory) {
    guard !project.isSetupKnown else { return }
    project.test.isOnlySetup = true
    let outcome = run(plan.withoutSeed, in: directory, nil)?.0
    (project.isSetupKnown, project.test.isOnlySetup) = (true, false)
    project.test.awaitsSetup = outcome?.isSetupSaid ?? false
  }

  /// Keeps what the nodes of a run that fails have left, such as the files of a database.
  private func keep(_ directory: DataDirectory, _ console: Console) {
    guard let path = directory.keep() else { return }
    console.report("Data of the nodes: \(path), until another run fails")
  }

  /// The time between two lines about the progress of a slow run.
  private static let progressInterval = Duration.seconds(10)

  /// The number of quick instants for which the real clock is read once. While programs are traced, that costs a signal.
  private static let instantsPerReading = 64

  private func run(_ plan: SimulationPlan, in directory: DataDirectory, _ console: Console?) -> (
    SimulationOutcome, [PrintedLine]
  )? {
    System.raiseDescriptorLimit()
    // A node that ends while it is written to must not end this process.
    System.ignoreBrokenPipes()
    directory.empty()
    var host: TracedNodes?
    defer { host?.end() }
    func makeNodes(seed: UInt64) -> TracedNodes {
      let made = TracedNodes(
        launch(plan.options, directory.path), names: plan.options.nodes, seed: seed,
        order: flags.order, processor: flags.processor)
      made.recordsLines = flags.verify
      made.date = flags.date
      if plan.options.isSelfDriven { made.reportExits() }
      if case .project(let project) = subject {
        made.giveServices(project.test.composition.services, folder: directory.path)
      }
      if let disks = plan.disks { made.giveDisks(disks, folder: directory.path) }
      made.advanced = console.map(Self.reportProgress)
      host = made
      return made
    }
    let outcome =
      plan.options.isSelfDriven
      ? plan.run(test(of: plan), makeHosts: makeNodes) : plan.run { _, seed in makeNodes(seed: seed) }
    return outcome.map { ($0, host?.lines ?? []) }
  }

  private func test(of plan: SimulationPlan) -> ServiceTest {
    switch subject {
    case .project(let project): project.test
    case .program(let program):
      ServiceTest(programs: plan.options.nodes.map { ($0, (program.program(of: $0) ?? program).path) })
    }
  }

  /// The callback for each instant of a slow run. It prints the progress now and then.
  private static func reportProgress(on console: Console) -> (Instant) -> Void {
    let start = System.monotonicNow
    var next = start + progressInterval
    var (last, stride, left) = (start, 1, 1)
    return { now in
      left -= 1
      guard left == 0 else { return }
      let real = System.monotonicNow
      // Slow instants, as those at the start of a server, each have their reading.
      stride = real - last < .milliseconds(100) ? min(2 * stride, instantsPerReading) : 1
      (last, left) = (real, stride)
      guard real >= next else { return }
      next = real + progressInterval
      console.print("\((now - Instant.zero).short) of virtual time after \((real - start).short)")
    }
  }

  private func launch(_ options: TestOptions, _ directory: String) -> ProgramLaunch {
    let names = options.nodes
    // Services have programs of their own.
    guard let program else { return ProgramLaunch(path: "", environment: []) { _ in [] } }
    let environment =
      ProgramLaunch.environment(inherited: System.environment, given: flags.env)
      + (options.initTimeoutVariable.map { ["\($0.name)=\($0.value)"] } ?? [])
    var launch = ProgramLaunch(path: program.path, environment: environment) {
      [program] node throws(ProgramLaunch.CannotStart) in
      let program = program.program(of: names[node]) ?? program
      guard program.needsDirectory else { return program.arguments }
      let path = "\(directory)/\(names[node])"
      do throws(Errno) {
        try FileSystem.makeDirectories(path)
      } catch {
        throw ProgramLaunch.CannotStart(reason: "\(error): the directory \(path)")
      }
      return program.withDirectory(path).arguments
    }
    for (node, name) in names.enumerated() { launch.otherPaths[node] = program.others[name]?.path }
    return launch
  }
}

/// The data directories of the nodes of one run. They survive kills of the nodes, and are removed with this
/// object, or when a signal has ended this process.
///
/// Their path contains the first number that no other run uses. So the path is the same in consecutive runs,
/// and has the same length in all runs: the length of its arguments moves a program's memory.
private final class DataDirectory {
  let path: String
  /// Nil if no node has a directory.
  private let removal: FileSystem.Removal?

  private static let mostRuns = 1_000

  init(isNeeded: Bool) {
    for number in 0..<(isNeeded ? Self.mostRuns : 0) {
      let path = "/tmp/eddy-data-" + String(Self.mostRuns + number).dropFirst()
      guard let lock = try? FileSystem.lock(path + ".lock") else { continue }
      self.path = path
      removal = FileSystem.Removal(of: path, path + ".lock", lock)
      return
    }
    path = "/tmp/eddy-data"
    removal = nil
  }

  /// Moves the data to where they stay until this is called again. Returns that place; nil if there are no data.
  func keep() -> String? {
    let place = "/tmp/eddy-data-failed"
    guard removal != nil, (try? FileSystem.entries(of: path)) != nil else { return nil }
    try? FileSystem.removeTree(place)
    return (try? FileSystem.rename(path, to: place)) == nil ? nil : place
  }

  /// Removes the data of the run before.
  func empty() {
    if removal != nil { try? FileSystem.removeTree(path) }
  }
}
