import CEddyVirtualProcess
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyRun
import EddyServices
import EddySimulation
import EddyTiming
import EddyVirtualKernel
import EddyWire

/// A node that is a program in virtual time.
///
/// The program is stopped at each system call that concerns time, waiting, randomness or threads; ``Kernel`` decides
/// what becomes of the call. One thread of the node runs at a time. What the node does follows from what it is told,
/// and when, and from its seed: it knows nothing of other nodes.
final class TracedNode {
  /// One execution of the program, from its start to its end.
  struct Execution {
    /// Nil while the node is down.
    var process: VirtualProcess?
    var streams: NodeStreams?
    var unreported = UnreportedLines()
    /// All processes, in the order of their starts.
    var processes: [VirtualProcess] = []
    /// The turns of its threads since the node was settled, and the thread that had the last one.
    var turns = 0
    var lastThread: VirtualThread?
    /// The calls of its present turn that read files and did not count.
    var fileReads = 0
    /// Whether one of its threads has sent a signal since then.
    var hasSignalled = false
    /// Delays of its threads that never wait.
    var strain = Strain()
    var waits = LocalWaits()
    /// Whether it has ended after an error of its disk, as it may.
    var hasGivenUp = false
    /// How it has ended by itself in a self-driven test; nil if it has not.
    var ending: CommandRun.Ending?
    /// The programs beside the node's own, by the ids of all their processes.
    var sides: [Int32: SideExecution] = [:]
    var isPaused = false
    /// Whether a pause has interrupted its time to react to a disk error.
    var wasPausedAfterDiskError = false
    /// Threads whose turn came while the node was paused.
    var parked: [VirtualThread] = []
  }

  enum Event {
    case line([UInt8], incarnation: Int)
    /// A segment that a slow node has delayed. It is for the host, whichever program runs there.
    case segment([UInt8])
    /// A thread that took too long goes on.
    case unpark(VirtualThread, incarnation: Int)
    /// The wall clock jumps.
    case jump
    /// Threads try again what something outside of the node may have made possible.
    case retry(incarnation: Int)
  }

  /// The node's number in the cluster.
  let number: Int
  let setup: NodeSetup
  let kernel: Kernel
  let machine: TracedMachine
  let world: ProgramWorld?
  private(set) var disk: ProgramDisk?
  var queue: RunQueue
  var events = TimerQueue<Event>()
  /// All threads, by their ids.
  var threads: [Int32: VirtualThread] = [:]
  /// Parents that wait until the child of this id, made by vfork, executes a program or ends.
  var vforkParents: [Int32: VirtualThread] = [:]
  var random: SeededGenerator
  private(set) var now = Instant.zero
  /// Called with everything that the run learns of.
  let report: (NodeEvent) -> Void

  var execution = Execution()
  /// The number of starts. Lines for one incarnation do not reach the next.
  var incarnation = 0
  /// Nil if the node has no folder of its own for it.
  let eventFile: EventFile?
  var conditions = Conditions()
  var output = Output()

  /// Conditions that last longer than an execution.
  struct Conditions {
    /// The largest delay before a line is processed.
    var processingDelay = Duration.zero
    /// When the last delayed segment is processed.
    var lastSegment = Instant.zero
    /// The largest jump of the wall clock; zero for none.
    var clockJump = Duration.zero
    /// Whether its program has done its work in a self-driven test, and is not started again.
    var hasCompleted = false
  }

  /// The amounts of output and log at the present instant, which are limited.
  struct Output {
    var linesAtThisInstant = 0
    /// The bytes of its log at this instant.
    var logLength = 0

    /// Counts a line. Returns false if it is more than the run takes at an instant: it fails before this one.
    mutating func mayPrint(limit: Int) -> Bool {
      linesAtThisInstant += 1
      return linesAtThisInstant <= limit + 1
    }
  }

  /// Set once the node has failed: no thread runs any more.
  var hasFailed = false

  /// - Parameter world: The namespace that its programs run in; nil for this process's.
  init(
    _ number: Int, _ setup: NodeSetup, seed: UInt64, _ world: ProgramWorld?,
    report: @escaping (NodeEvent) -> Void
  ) {
    self.number = number
    self.world = world
    self.setup = setup
    self.report = report
    eventFile = world?.outputFolder.flatMap {
      try? EventFile(in: $0, seenAs: setup.services == nil ? EDDY_OUTPUT_FOLDER : EDDY_SERVICE_OUTPUT)
    }
    machine = TracedMachine(world)
    kernel = Kernel(machine: machine, node: number, hosts: setup.hosts)
    random = SeededGenerator(seed: seed)
    queue = RunQueue(setup.order, seed: random.next())
    kernel.enqueue = { [unowned self] in enqueue($0) }
    kernel.signalled = { [unowned self] in execution.hasSignalled = true }
    kernel.remark = { report(NodeEvent(.refused, $0)) }
    kernel.doubt = { report(NodeEvent(.uncertain, $0)) }
    kernel.hasOwnNetwork = world?.hasOwnNetwork ?? false
    kernel.sendLine = { report(NodeEvent(.transmitted(to: $1, isLossy: $2), bytes: $0)) }
    if let date = setup.date { kernel.clock.wall = date * 1_000_000_000 }
    // No two machines start a program at the same nanosecond, with which many programs seed their random numbers.
    var chance = SeededGenerator(seed: seed ^ 0xC10C)
    kernel.clock.wall += chance.below(1_000_000)
    disk = makeDisk(seed: seed ^ 0xD15C)
    kernel.hasDisk = disk != nil
    eventFile?.processes = { [unowned self] in execution.processes.map(\.id) }
    eventFile?.lostLines = { report(NodeEvent(.lostLines, $0)) }
    if eventFile == nil, setup.stdout == .mixed {
      report(
        NodeEvent(
          .refused, "sdk.jsonl is unavailable without namespaces, so Eddy reads only lines on standard output"
        ))
    }
    if world == nil {
      report(
        NodeEvent(
          .uncertain, "process IDs come from the host, because PID namespaces are not allowed on this machine"
        ))
    }
    if !eddy_trace_fixes_addresses() {
      report(
        NodeEvent(
          .uncertain,
          """
          memory addresses are randomized (ASLR), because the personality system call is not allowed on this \
          machine
          """))
    }
  }

  deinit { kill() }

  /// The time at which ``advance(to:)`` is next due; nil if it is not.
  var nextDeadline: Instant? {
    queue.isEmpty ? Instant.earliest(kernel.nextDeadline, events.nextDeadline) : now
  }

  /// Runs the program at this instant until it waits.
  func advance(to now: Instant) {
    move(to: now)
    while let due = events.popDue(at: now) {
      switch due.element {
      case .line(let line, incarnation): receive(line)
      case .unpark(let thread, incarnation) where threads[thread.id] === thread: enqueue(thread)
      case .retry(incarnation): retryUnprompted()
      case .line, .unpark, .retry: break
      case .segment(let bytes): receive(segment: bytes)
      case .jump: jump()
      }
    }
    while true {
      if !hasFailed, let thread = queue.next() {
        thread.isQueued = false
        runTurn(of: thread)
      } else if execution.hasGivenUp {
        end(losingPower: false)
        hasFailed = false
        report(NodeEvent(.gaveUp))
      } else if execution.ending != nil {
        end(losingPower: false)
        hasFailed = false
      } else if execution.turns == 0 {
        guard wakeOpeners() || wakeOverdueThreads() else { return checkHostSpace() }
      } else {
        settle()
      }
    }
  }

  /// Resumes and reports the threads that were held beyond their deadline. Returns whether there were any.
  private func wakeOverdueThreads() -> Bool {
    var isAny = false
    for process in execution.processes where !hasFailed {
      while let thread = kernel.overdueThread(of: process), let call = thread.hold?.call.number {
        report(
          NodeEvent(.uncertain, "a thread stayed blocked in \(call) past its timeout, which is a bug in Eddy")
        )
        kernel.wake(thread)
        isAny = true
      }
    }
    return isAny
  }

  private func move(to now: Instant) {
    if now > self.now { output = Output() }
    self.now = now
    disk?.advance(to: now)
    if kernel.advance(to: now) { recheck() }
  }

  /// Resumes the node's waiting threads that may find something.
  ///
  /// - Parameter last: A thread that has looked since anything changed.
  func recheck(besides last: VirtualThread? = nil) {
    for process in execution.processes { kernel.recheck(process, besides: last) }
  }

  /// Adds a thread that may go on to the end of the queue.
  func enqueue(_ thread: VirtualThread) {
    thread.isQueued = true
    if execution.isPaused { execution.parked.append(thread) } else { queue.add(thread) }
  }

  /// - Parameter exit: How the main program has ended, if that is the cause.
  func fail(_ cause: RunFailure.Cause, exit: ChildProcess.Exit? = nil) {
    guard !hasFailed else { return }
    hasFailed = true
    switch cause {
    case .ended, .crashed, .closed: execution.hasGivenUp = givesUp(by: exit)
    default: break
    }
    if !execution.hasGivenUp { report(NodeEvent(failure: cause)) }
  }
}

// MARK: - Commands

extension TracedNode {
  func carryOut(_ command: NodeCommand, at now: Instant) {
    move(to: now)
    switch command.kind {
    case .order(.start): if !conditions.hasCompleted { start() }
    case .order(.kill):
      end(losingPower: execution.process != nil && setup.disks?.conditions.killsLosePower == true)
    case .order(.cutPower): end(losingPower: true)
    case .order(.pause):
      execution.isPaused = true
      execution.wasPausedAfterDiskError = hasRecentDiskError
      execution.parked += queue.removeAll()
      for process in execution.processes { kernel.interruptByStop(process) }
    case .order(.resume): resume()
    case .line: deliver(command.bytes)
    case .segment: deliver(segment: command.bytes)
    case .clock(let clock): kernel.clock.monotonic = clock
    case .clockJumps(let largest):
      conditions.clockJump = largest
      scheduleJump()
    case .processingDelay(let delay): conditions.processingDelay = delay
    case .diskFaults(let areAllowed): if areAllowed { disk?.beginFaults() } else { disk?.faults.end() }
    case .startSide(let purpose):
      var packet = Packet(command.bytes)
      start(SideProgram(purpose, packet.takeList { $0.takeText() }))
    case .killSide(let purpose): kill(purpose)
    }
  }

  private func start() {
    incarnation += 1
    execution.isPaused = false
    do {
      let program = try programOfNode()
      disk?.programStarts()
      // Only other nodes say when they have started, by their answer to `init`.
      if setup.stdout != .messages { disk?.faults.isStarting = false }
      let null = try Descriptor.null()
      var id: Int32 = -1
      execution.streams = try NodeStreams.open { ends in
        let input = setup.services == nil || program.keepsInputOpen ? ends.input.number : null.number
        id = try spawn(program, streams: (input, ends.output.number, ends.errors.number))
      }
      linkStreams(of: id)
      execution.process = addProgram(id: id)
      if setup.onExit == .report { report(NodeEvent(.started)) }
    } catch let error as ProgramLaunch.CannotStart {
      fail(.notStarted(reason: error.reason))
    } catch {
      fail(.notStarted(reason: "\(error)"))
    }
  }

  /// The node's own program, with the variables that lead to the file of events.
  func programOfNode() throws(ProgramLaunch.CannotStart) -> ServiceProgram {
    var program = try setup.program(of: number)
    if let eventFile { program.environment = eventFile.environment(added: program.environment) }
    return program
  }

  /// Adds the first process of a program that has just been started.
  func addProgram(id: Int32) -> VirtualProcess {
    var random = random.split()
    let process = kernel.addProgram(id: id, innerID: eddy_inner_id(id), random: random.split())
    execution.processes.append(process)
    threads[id] = process.threads[0]
    prepare(process)
    enqueue(process.threads[0])
    return process
  }

  /// Gives a process that executes a program its clock page and its random bytes.
  func prepare(_ process: VirtualProcess) {
    let page = kernel.clockPage(of: process, before: 0)
    var raw = eddy_clock_page(
      now: Int64(page.now), wall: Int64(page.wall), limit: Int64(page.limit), step: Int64(page.step))
    let shared = world?.takeClock()
    shared?.clock.page.pointee = page
    let random = [process.random.generator.next(), process.random.generator.next()]
    let result = random.withUnsafeBytes {
      eddy_trace_prepare(
        process.id, &raw, shared?.place ?? -1, $0.baseAddress!.assumingMemoryBound(to: UInt8.self))
    }
    process.hasClockPage = result > 0 && result != EDDY_CLOCK_MISSING.rawValue
    process.sharedClock = result == EDDY_CLOCK_SHARED.rawValue ? shared?.clock : nil
    process.clock = page
    let executable = "/proc/\(process.id)/exe"
    if let path = try? FileSystem.targetOfLink(executable) {
      report(NodeEvent(.executed(length: Int(FileStatus(executable, followsLink: true)?.size ?? 0)), path))
    }
  }

  /// Ends all programs at once.
  func kill() {
    kill(execution.processes)
    eventFile?.forgetUnfinishedLines()
    execution = Execution()
  }

  func kill(_ processes: [VirtualProcess]) {
    for process in processes where !process.threads.isEmpty { _ = eddy_trace_kill(process.id) }
    for process in processes where !process.threads.isEmpty { reap(process) }
    // The host stays up: others learn that the sockets are closed.
    kernel.carryData()
  }

  /// Waits for the end of a process's threads, the first one last. Returns how it ended.
  @discardableResult
  func reap(_ process: VirtualProcess) -> ChildProcess.Exit? {
    // A first thread that has ended before is held until the others have.
    if process.threads.first?.id != process.id { _ = eddy_trace_continue(process.id, 0) }
    for thread in process.threads where thread.id != process.id { _ = Tracer.reap(thread.id) }
    let exit = Tracer.reap(process.id)
    forget(process)
    return exit
  }

  /// Removes a process whose threads have ended.
  func forget(_ process: VirtualProcess) {
    for thread in process.threads { threads[thread.id] = nil }
    dequeue(process)
    kernel.processEnded(process)
    machine.forget(process)
    if let parent = vforkParents.removeValue(forKey: process.id), !parent.process.threads.isEmpty {
      enqueue(parent)
    }
  }

  /// Takes the threads of a process out of the queue.
  func dequeue(_ process: VirtualProcess) {
    queue.remove(process)
    execution.parked.removeAll { $0.process === process }
  }

  private func resume() {
    guard execution.isPaused else { return }
    execution.isPaused = false
    if execution.wasPausedAfterDiskError { disk?.lastError = now }
    let parked = execution.parked
    execution.parked = []
    for thread in parked { enqueue(thread) }
  }

  private func jump() {
    let most = conditions.clockJump.nanoseconds
    kernel.moveWallClock(by: random.below(2 * most + 1) - most, of: execution.processes)
    scheduleJump()
  }

  /// Schedules the next jump: on average, the wall clock jumps every four seconds.
  private func scheduleJump() {
    events.insert(.jump, at: now + .nanoseconds(1 + Int(random.unit() * 8e9)))
  }
}
