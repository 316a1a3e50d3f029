import CEddyVirtualProcess
import EddyContainers
import EddyEventLoop
import EddyHistory
import EddyNetwork
import EddyProcess
import EddyRun
import EddyServices
import EddySimulatedRuns
import EddyTiming
import EddyVirtualDisk
import EddyVirtualKernel
import EddyWire

/// A node whose program runs in virtual time. This class has the node's life cycle, and connects its parts:
///
/// - ``Scheduler`` chooses the thread that runs, and ``WakeUps`` makes blocked threads runnable.
/// - ``StopHandler`` applies the decisions of the ``Kernel`` and of the ``ProgramDisk`` to stopped threads.
/// - ``ProcessTable`` starts and reaps processes, and ``OutputCollector`` reads what they write.
///
/// What a node does follows from its seed, and from the commands that it gets and their times.
final class TracedNode {
  enum State: Equatable {
    case down
    case running
    /// The main program has exited. The node's other processes are about to be killed.
    case exiting(ExitReason)
    /// The node has failed the run. No thread runs any more.
    case failed
  }

  enum ExitReason: Equatable {
    /// The program could not continue after a disk error. That is a correct reaction, so the program is restarted.
    case diskError
    case terminated
    case exited(CommandRun.Ending)
  }

  enum Event {
    /// Input that a slow node has delayed. A line is for one incarnation, but a segment is for the host.
    case line([UInt8], incarnation: Int)
    case segment([UInt8])
    case clockJump
  }

  /// The node's number in the cluster.
  let number: Int
  /// Its own service is in the version of its current container.
  var setup: NodeSetup
  /// Nil if the programs run in the tracer's namespaces.
  private(set) var namespaces: Namespaces?
  let kernel: Kernel
  let disk: ProgramDisk?
  let scheduler: Scheduler
  let table: ProcessTable
  let output: OutputCollector
  let wakeUps: WakeUps
  /// The kernel model and the scheduler refer to these objects without keeping them alive.
  private let sockets: TracedSockets
  let handler: StopHandler
  let report: (NodeEvent) -> Void

  var state = State.down
  /// Nil if the next start uses the same container.
  var nextContainer: ContainerChange?
  /// Nil if the node is not a service.
  var containers: ContainerReplacer?
  /// Whether the main program has got SIGTERM, so that it may exit.
  var isTerminating = false
  /// The number of times that the main program was started.
  var incarnation = 0
  var power: PowerSupply
  var random: SeededGenerator
  /// Changes the random numbers of new programs in a rerun with another timing.
  var addedEntropy: UInt64 = 0
  var events = TimerQueue<Event>()
  /// The longest delay before the node processes a line or a segment, and when it processes the last delayed segment.
  var processingDelay = Duration.zero
  var lastSegmentTime = Instant.zero
  var largestClockJump = Duration.zero
  var isClockJumpScheduled = false
  var isTimeStopped: Bool = false
  /// Whether a pause has interrupted the program's time to react to a disk error.
  var wasPausedAfterDiskError = false

  init(
    _ number: Int, _ setup: NodeSetup, seed: UInt64, _ namespaces: Namespaces?, _ shared: SharedHost,
    report: @escaping (NodeEvent) -> Void
  ) {
    self.number = number
    self.setup = setup
    self.namespaces = namespaces
    self.report = report
    random = SeededGenerator(seed: seed)
    power = PowerSupply(seed: seed)
    let host = TracedHost(shared)
    var eventFile = namespaces?.outputDirectory.flatMap {
      try? EventFile(in: $0, seenAs: setup.hasRoots ? EDDY_SERVICE_OUTPUT : EDDY_OUTPUT_FOLDER)
    }
    if eventFile == nil, setup.services == nil { eventFile = try? EventFile.temporary() }
    sockets = TracedSockets(host, namespaces, shared, node: number)
    kernel = Kernel(host: host, sockets: sockets, node: number, hosts: setup.hosts)
    scheduler = Scheduler(setup.order, seed: random.next())
    table = ProcessTable(node: number, setup, namespaces, kernel, host, scheduler, report: report)
    if let sites = shared.sites, let plan = setup.delays?.plan {
      table.delays = ThreadDelays(sites, plan, node: number, seed: seed, report: report)
    }
    output = OutputCollector(node: number, setup, scheduler, table, eventFile, report: report)
    wakeUps = WakeUps(kernel, scheduler, table, output)
    disk = Self.makeDisk(of: number, setup, seed: RandomStream.disk.seed(from: seed), table, report: report)
    handler = StopHandler(setup, kernel, host, scheduler, table, output, wakeUps, disk, shared)
    handler.node = self
    handler.points.report = report
    if setup.watchesHost {
      let mounts: [String] = namespaces?.hasOwnMounts == true ? ["/dev/shm"] : []
      let data: String? = setup.directories(of: number)?.data
      // The adapters of servers keep their temporary files beside the data directory.
      let own: [String?] = [
        data, data.map { $0 + ".tmp" }, table.workingDirectory, eventFile?.innerDirectory,
      ]
      handler.hostWatch = HostWatch(directories: own.compactMap(\.self) + mounts)
    }
    output.node = self
    // A Maelstrom node has started once it has answered `init`.
    output.willReportMessages = { [disk] in disk?.programIsReady() }
    configureKernel(seed: seed, namespaces)
    reportMissingIsolation(namespaces)
  }

  deinit { table.kill(table.processes) }

  /// Continues in a new container. No process may be left in the old one.
  func enter(_ container: Namespaces) throws(Errno) {
    // The connections that were still closing disappear with the old network.
    kernel.net.losePower(as: .newContainer)
    kernel.net.restorePower()
    namespaces = container
    table.namespaces = container
    kernel.serviceMounts = container.serviceMounts
    sockets.move(to: container)
    guard let directory = container.outputDirectory else { return }
    output.attach(try EventFile(in: directory, seenAs: EDDY_SERVICE_OUTPUT))
  }

  private func configureKernel(seed: UInt64, _ namespaces: Namespaces?) {
    kernel.enqueue = { [unowned scheduler] in scheduler.enqueue($0) }
    kernel.didSignal = { [unowned wakeUps] in wakeUps.hasSignalled = true }
    kernel.didWarn = { [report] in report(NodeEvent(warning: $0, about: $1)) }
    kernel.didRefuse = { [report] in report(NodeEvent(.refused($0), $1)) }
    kernel.didMeetLimit = { [report] in report(NodeEvent(.metLimit($0))) }
    kernel.didFindNondeterminism = { [report] in report(NodeEvent(.nondeterminism, $0)) }
    if setup.services != nil {
      kernel.didAbandonControl = { [report] id in report(NodeEvent(.abandonedControl(id: id))) }
      kernel.didRequestControl = { [report] id, arguments in
        var message = IPCMessage()
        message.put(list: arguments) { $0.put(bytes: Array($1.utf8)) }
        report(NodeEvent(.control(id: id), bytes: message.bytes))
      }
    }
    kernel.hasDisk = disk != nil
    kernel.readsMessages = setup.stdout == .messages && setup.services == nil
    kernel.delaysThreads = setup.delays?.plan.hasCodeSites == true
    kernel.nodeName = name
    kernel.totalMemory = setup.limits.nodeMemory
    kernel.serviceMounts = namespaces?.serviceMounts
    kernel.liveProcesses = { [unowned table] in table.processes }
    kernel.bootID = RandomStream.bootID.seed(from: seed)
    kernel.net.nameServer = NameServer(seed: RandomStream.nameServer.seed(from: seed))
    kernel.net.didDelayLookup = { [report] in report(NodeEvent(.slowLookup, $0)) }
    kernel.net.hasNetworkNamespace = namespaces?.hasOwnNetwork ?? false
    kernel.net.didUseVacantAddress = { [report] in report(NodeEvent(.usedVacantAddress, $0.description)) }
    kernel.net.sendLine = { [report] in
      report(NodeEvent(.transmitted(to: $1, isLossy: $2, packetLength: $3), bytes: $0))
    }
    if let date = setup.date { kernel.clock.wall = date * 1_000_000_000 }
    // Many programs seed their random numbers with the time, and no two machines start at the same nanosecond.
    var offset = SeededGenerator(seed: seed, stream: .wallClock)
    kernel.clock.wall += offset.below(1_000_000)
  }

  private func reportMissingIsolation(_ namespaces: Namespaces?) {
    if output.eventFile == nil, setup.services == nil {
      report(NodeEvent(.lostLines, "sdk.jsonl could not be created in /tmp"))
    }
    if namespaces == nil {
      kernel.didFindNondeterminism(
        "process IDs come from the host, because PID namespaces are not allowed on this machine")
    }
    if !eddy_trace_fixes_addresses() {
      kernel.didFindNondeterminism(
        "memory addresses are randomized (ASLR), because the personality system call is not allowed on this machine"
      )
    }
  }

  var now: Instant { scheduler.now }
  var name: String { setup.hosts.names[number] }

  /// The time at which ``advance(to:)`` is next due.
  var nextDeadline: Instant? {
    if isTimeStopped { return nil }
    let own = Instant.earliest(events.nextDeadline, wakeUps.nextRetry)
    let next = Instant.earliest(own, Instant.earliest(scheduler.nextDeadline, kernel.nextDeadline))
    return next.map { max($0, now).advanced(by: scheduler.lag) }
  }

  /// Runs the node's threads at one instant, until all of them wait.
  func advance(to time: Instant) {
    move(to: time)
    if isTimeStopped { return }
    scheduler.wakeSleepers()
    while let due = events.popDue(at: now) { handle(due.element) }
    wakeUps.retryIfDue()
    if handler.continueProcesses() { wakeUps.noteKill() }
    while true {
      if mayRun, scheduler.runNextTurn() { continue }
      if case .exiting = state {
        stop(losingPower: false)
      } else if wakeUps.turnCount > 0 {
        wakeUps.check(mayRun: mayRun)
      } else if !mayRun || !(wakeUps.wakeFIFOOpeners() || wakeUps.wakeOverdueThreads()) {
        break
      }
    }
    if handler.mayHaveUsedSpace { checkHostSpace() }
    handler.mayHaveUsedSpace = false
    if case let error = eddy_trace_take_error(), error != 0 {
      kernel.didFindNondeterminism("a ptrace request failed, which is a bug in Eddy: \(Errno(code: error))")
    }
  }

  /// Lets the threads continue that wait for something that a node with shared files may have done. Returns whether any thread
  /// is runnable now.
  func wakeAfterPeer(at now: Instant) -> Bool {
    guard mayRun else { return false }
    wakeUps.checkAfterPeer()
    guard scheduler.hasRunnableThreads else { return false }
    move(to: now)
    return true
  }

  /// - Parameter time: The run's time.
  func move(to time: Instant) {
    if isTimeStopped { scheduler.lag = time - self.now }
    kernel.net.lag = scheduler.lag
    let now: Instant = time - scheduler.lag
    if now > self.now { output.beginInstant() }
    scheduler.setTime(now)
    disk?.advance(to: now)
    if kernel.advance(to: now) { wakeUps.checkDescriptors() }
  }
}

/// What the parts of a node need of its life cycle.
protocol NodeLifecycle: AnyObject {
  var number: Int { get }
  var name: String { get }

  /// False once the node has failed or its main program has exited.
  var mayRun: Bool { get }

  /// Whether an injected disk error may be the reason for an exit now.
  var hasRecentDiskError: Bool { get }

  /// - Parameter exit: How the main program has exited, if that is the cause.
  func fail(_ cause: RunFailure.Cause, exit: ChildProcess.Exit?)

  /// Stops the node's threads for good, because the run is about to fail on the node's output.
  func halt()

  func mainProgramExited(_ exit: ChildProcess.Exit?)

  /// Ends the run if the host's file system is full, because programs would get errors that no fault explains.
  func checkHostSpace()
}
