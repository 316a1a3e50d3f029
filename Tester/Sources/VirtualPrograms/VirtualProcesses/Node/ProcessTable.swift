import CEddyVirtualProcess
import EddyContainers
import EddyEventLoop
import EddyProcess
import EddyServices
import EddySimulatedRuns
import EddyVirtualKernel
import EddyWire

/// The processes and threads of a node: starts, kills and reaps them, and tells the kernel model and the scheduler.
final class ProcessTable {
  /// The most processes that a node may have at a time, including zombies.
  static let processLimit = 1_000

  private let node: Int
  private let setup: NodeSetup
  var namespaces: Namespaces?
  private let kernel: Kernel
  private let host: TracedHost
  private let scheduler: Scheduler
  private let report: (NodeEvent) -> Void
  private var hasConcurrency: Bool = false

  /// The process of the node's main program. Nil while the node is down.
  var main: VirtualProcess?
  /// In the order of their creation.
  private(set) var processes: [VirtualProcess] = []
  /// The threads that wait until a child calls exec or exits, by the child's ID.
  private(set) var vforkParents: [Int32: VirtualThread] = [:]
  /// The test commands and health checks, by the IDs of all their processes.
  var sessions: [Int32: ExecSession] = [:]
  /// The IDs of the processes whose writes to the standard streams stop, because the streams are redirected.
  var redirected: Set<Int32> = []
  /// By process ID. Empty unless a process has got a signal such as SIGSEGV.
  var crashes: [Int32: CrashWatch] = [:]
  var tests = TestWatch()
  /// Nil unless threads are delayed.
  var delays: ThreadDelays?

  init(
    node: Int, _ setup: NodeSetup, _ namespaces: Namespaces?, _ kernel: Kernel, _ host: TracedHost,
    _ scheduler: Scheduler,
    report: @escaping (NodeEvent) -> Void
  ) {
    self.node = node
    self.setup = setup
    self.namespaces = namespaces
    self.kernel = kernel
    self.host = host
    self.scheduler = scheduler
    self.report = report
  }

  /// The sessions whose first process is alive, in the order of their starts.
  var runningSessions: [ExecSession] {
    processes.compactMap { process in sessions[process.id].flatMap { $0.process === process ? $0 : nil } }
  }

  /// False for health checks and `--exec`.
  func isUnderTest(_ process: VirtualProcess) -> Bool { sessions[process.id]?.purpose.isUnderTest ?? true }

  var isOverLimit: Bool {
    processes.reduce(processes.count) { $0 + kernel.countZombies(of: $1) } > Self.processLimit
  }
}

// MARK: - New processes and threads

extension ProcessTable {
  /// That of a node of `--bin`, as its programs see it.
  var workingDirectory: String {
    if namespaces?.hasOwnMounts == true { return NodeDirectories.workingPath }
    return setup.directories(of: node)?.working ?? "/tmp"
  }

  /// Starts a program in the node's namespaces, stopped at its exec. Returns its process ID.
  func spawn(_ program: ServiceProgram, streams: Ptrace.Streams, incarnation: Int) throws -> Int32 {
    var program: ServiceProgram = program
    if setup.services == nil { program.workingDirectory = workingDirectory }
    let hasTemporaryDirectory: Bool = program.environment.contains { $0.hasPrefix("TMPDIR=") }
    if case .readOnly = setup.hostFiles, !hasTemporaryDirectory {
      program.environment.append("TMPDIR=\(workingDirectory)")
    }
    let service = setup.hasRoots ? try launch(program, incarnation: incarnation) : nil
    guard let namespaces else { return try Ptrace.spawn(setup, program, streams, as: service) }
    return try namespaces.enter { try Ptrace.spawn(setup, program, streams, as: service) }
  }

  private func launch(_ program: ServiceProgram, incarnation: Int) throws(ContainerError) -> ServiceLaunch {
    guard let namespaces, let root = try namespaces.root?.get() else {
      throw .forbidden("namespaces", .notPermitted)
    }
    root.begin(incarnation: incarnation, in: namespaces.files)
    return try ServiceLaunch(
      program, in: namespaces.files, host: setup.hosts.hostName(of: node), of: root)
  }

  /// Makes `/proc/1/fd` of a service lead to the standard streams of its main program, as in a container.
  func linkStreams(of process: Int32) {
    guard setup.hasRoots, let directory = namespaces?.files.locate(EDDY_SERVICE_STREAMS) else {
      return
    }
    for stream in 0...2 {
      try? FileSystem.link("\(directory)/\(stream)", to: "/proc/\(eddy_inner_id(process))/fd/\(stream)")
    }
  }

  /// Adds the process that ``spawn(_:streams:incarnation:)`` has started.
  func addProgram(id: Int32, random: SeededGenerator, isUnderTest: Bool) -> VirtualProcess {
    let process = kernel.addProgram(id: id, innerID: eddy_inner_id(id), random: random)
    processes.append(process)
    prepare(process)
    if isUnderTest { delays?.instructions?.didExecute(process) }
    scheduler.enqueue(process.threads[0])
    return process
  }

  /// The caller schedules the thread.
  func addThread(id: Int32, createdBy creator: VirtualThread) -> VirtualThread {
    Ptrace.waitForFirstStop(of: id)
    noteConcurrency()
    if isUnderTest(creator.process), let delays {
      let hasPythonSites: Bool = delays.python?.didAddThread(by: creator) == true
      if creator.process.threads.count == 1 {
        delays.instructions?.willAddSecondThread(to: creator.process, hasPythonSites: hasPythonSites)
      }
    }
    return kernel.addThread(id: id, createdBy: creator)
  }

  private func noteConcurrency() { if !exchange(&hasConcurrency, with: true) { report(NodeEvent(.varied)) } }

  func addChild(id: Int32, createdBy creator: VirtualThread, isVFork: Bool) {
    Ptrace.waitForFirstStop(of: id)
    let child = kernel.addChild(id: id, innerID: eddy_inner_id(id), createdBy: creator, isVFork: isVFork)
    let parent: VirtualProcess = creator.process
    // A shell only waits for its command.
    if !hasConcurrency, processes.contains(where: { $0.parent === parent }) || !parent.isShell {
      noteConcurrency()
    }
    processes.append(child)
    delays?.instructions?.didFork(child, from: parent)
    delays?.python?.didFork(child, from: parent)
    if redirected.contains(creator.process.id) { redirected.insert(id) }
    sessions[id] = sessions[creator.process.id]
    if isVFork { vforkParents[id] = creator }
    scheduler.enqueue(child.threads[0])
  }

  /// A thread has called exec. Returns the only remaining thread of its process.
  func executed(by thread: VirtualThread) -> VirtualThread {
    let process = thread.process
    scheduler.remove(process)
    crashes[process.id] = nil
    let leader = kernel.executed(process, by: thread)
    prepare(process)
    delays?.python?.forget(process)
    if isUnderTest(process) { delays?.instructions?.didExecute(process) }
    watchForTests(in: process)
    process.clockUpdateTime = nil
    kernel.updateClock(of: process)
    if let parent = vforkParents.removeValue(forKey: process.id) { scheduler.enqueue(parent) }
    return leader
  }

  /// Call it after each exec, once the process has its session.
  func watchForTests(in process: VirtualProcess) {
    guard setup.onExit == .report, isUnderTest(process),
      let root = sessions[process.id].map(\.process) ?? main
    else { return }
    tests.noteExec(of: process, below: root)
  }

  /// Gives a process that has called exec its clock page and its `AT_RANDOM` bytes.
  private func prepare(_ process: VirtualProcess) {
    let page = kernel.clockPage(of: process, lastReading: 0)
    var raw = eddy_clock_page(
      now: Int64(page.now), wall: Int64(page.wall), limit: Int64(page.limit), step: Int64(page.step),
      countdown: Int64(page.countdowns.reads), lock_countdown: Int64(page.countdowns.locks))
    let shared = namespaces?.takeClock()
    shared?.clock.page.pointee = page
    let random = [process.random.generator.next(), process.random.generator.next()]
    let result = random.withUnsafeBytes {
      eddy_trace_prepare(
        process.id, &raw, shared?.index ?? -1, $0.baseAddress!.assumingMemoryBound(to: UInt8.self))
    }
    if result < 0 { host.checkAccess(to: process) }
    process.hasClockPage = result > 0 && result != EDDY_CLOCK_MISSING.rawValue
    process.sharedClock = result == EDDY_CLOCK_SHARED.rawValue ? shared?.clock : nil
    process.clock = page
    let executable = "/proc/\(process.id)/exe"
    if let path = try? FileSystem.targetOfLink(executable) {
      // Maelstrom nodes often have this name too. The symbol is node::Start.
      let hasName: Bool = path.hasSuffix("/node") || path.hasSuffix("/nodejs")
      process.isNodeJS = hasName && eddy_file_has_symbol(executable, "_ZN4node5StartEiPPc")
      report(NodeEvent(.executed(length: FileStatus(executable, followsLink: true)?.size ?? 0), path))
    }
  }
}

// MARK: - Exits

extension ProcessTable {
  /// Kills processes, waits for their threads, and removes them.
  func kill(_ victims: [VirtualProcess]) {
    for process in victims where !process.threads.isEmpty { _ = eddy_trace_kill(process.id) }
    for process in victims where !process.threads.isEmpty { reap(process) }
    for process in victims { remove(process) }
  }

  /// Waits for the exit of a process's threads. Linux reports the thread-group leader last.
  @discardableResult
  func reap(_ process: VirtualProcess) -> ChildProcess.Exit? {
    // A leader that called exit(2) before the other threads is still stopped at that call.
    if process.threads.first?.id != process.id { Ptrace.resume(process.id) }
    for thread in process.threads where thread.id != process.id { Ptrace.reap(thread.id) }
    let exit = Ptrace.reap(process.id)
    release(process)
    return exit
  }

  /// Releases the resources of a process whose threads have been reaped.
  func release(_ process: VirtualProcess) {
    scheduler.remove(process)
    kernel.processExited(process)
    host.forget(process)
    if let parent = vforkParents.removeValue(forKey: process.id), !parent.process.threads.isEmpty {
      scheduler.enqueue(parent)
    }
  }

  /// Removes a released process from the table.
  func remove(_ process: VirtualProcess) {
    processes.removeAll { $0 === process }
    redirected.remove(process.id)
    crashes[process.id] = nil
    tests.forget(process)
    delays?.instructions?.forget(process)
    delays?.python?.forget(process)
    sessions[process.id] = nil
  }
}

extension SideProgram.Purpose {
  var isUnderTest: Bool { if case .command = self { true } else { false } }
}
