import CEddyVirtualProcess
import EddyEventLoop
import EddyProcess
import EddyRun
import EddyTiming
import EddyVirtualDisk
import EddyVirtualKernel

/// Handles the stops of a node's threads: asks the kernel model and the disk model for a decision, and applies the decision
/// to the real thread with ptrace.
final class StopHandler: SyscallHandler {
  typealias Step = Scheduler.Step

  /// The number of free calls in a turn. Further calls count against the time slice, so that other threads get to run.
  private static let freeCallLimit = 10_000

  unowned var node: (any NodeLifecycle)!
  let setup: NodeSetup
  let kernel: Kernel
  let host: TracedHost
  let scheduler: Scheduler
  let table: ProcessTable
  let output: OutputCollector
  let wakeUps: WakeUps
  let disk: ProgramDisk?
  let sharedHost: SharedHost
  private var freeCallCount = 0
  var points = FaultPoints()
  var busyWatch = BusyWatch()
  var hasExceededMemory: Bool = false
  /// Nil if the node has a root file system of its own.
  var hostWatch: HostWatch?
  /// Takes the description of a stack that CPython has been asked for.
  var awaitedStack: (([UInt8]) -> Void)?
  /// Whether the turn ends because a call of poll(2) or epoll_wait(2) has just blocked.
  private var isBlockedInPoll = false
  private var hasWarnedOfSlowdown = false
  /// Whether a program has written a file, on the simulated disk or elsewhere. Only a node with a disk tracks that.
  private(set) var hasWrittenState = false
  /// See ``DiskActivity/missedMount``.
  private(set) var missedMount: Int?
  /// Whether a call may have used up space on the host since the node last reset this flag.
  var mayHaveUsedSpace = false
  /// Set on the node whose failure is the run's breakpoint. Called with the thread, and with its signal or 0.
  var didHitBreakpoint: ((VirtualThread, Int32) -> Void)?

  init(
    _ setup: NodeSetup, _ kernel: Kernel, _ host: TracedHost, _ scheduler: Scheduler, _ table: ProcessTable,
    _ output: OutputCollector, _ wakeUps: WakeUps, _ disk: ProgramDisk?, _ sharedHost: SharedHost
  ) {
    self.sharedHost = sharedHost
    self.setup = setup
    self.kernel = kernel
    self.host = host
    self.scheduler = scheduler
    self.table = table
    self.output = output
    self.wakeUps = wakeUps
    self.disk = disk
    scheduler.handler = self
  }

  var mayRun: Bool { node.mayRun }
  var fileTimes: FileTimes { sharedHost.fileTimes }

  func beginTurn(of thread: VirtualThread) -> Step {
    if let end = thread.stallEnd.take(), end > scheduler.now {
      return scheduler.sleep(thread, thread.resumption, for: end - scheduler.now)
    }
    freeCallCount = 0
    kernel.updateClock(of: thread.process)
    switch thread.resumption.take() {
    case nil: return endDelay(of: thread) ?? continueSpinWait(of: thread) ?? run(thread)
    case .passThrough: return passThrough(thread)
    case .emulate(let result): return delayEndOfWait(of: thread, result: result) ?? emulate(result, thread)
    case .restart:
      thread.endedWait = nil
      _ = eddy_trace_restart_call(thread.id)
      return run(thread)
    case .decide:
      let wasPostponed = thread.blocked == nil
      guard let call = thread.blocked?.call ?? Ptrace.call(of: thread.id) else { return run(thread) }
      let step = wasPostponed ? decide(call, by: thread, isPreempted: false) : decideAgain(call, by: thread)
      // A signal may have arrived while the thread was not blocked.
      if wasPostponed, thread.blocked != nil { wakeUps.hasSignalled = true }
      return step
    }
  }

  /// Continues a call that has blocked.
  private func decideAgain(_ call: Syscall, by thread: VirtualThread) -> Step {
    let decision: Decision = kernel.decide(call, by: thread)
    defer { thread.endedWait = nil }
    if case .emulate(let result) = decision, let step = delayEndOfWait(of: thread, result: result) {
      return step
    }
    if decision == .passThrough, let step = delayEndOfWait(of: thread, result: nil) { return step }
    return apply(decision, to: thread, isPreempted: false)
  }

  func nextStop(of thread: VirtualThread) -> Ptrace.Stop? {
    while true {
      wakeUps.noteProgress()
      guard let stop = waitForStop(of: thread) else { return nil }
      if answersCPUID(at: stop, of: thread) { continue }
      if case .signal(Ptrace.trap) = stop { freeCallCount += chargeCachedCalls(to: thread) }
      if let step = handleBreakpoint(stop, of: thread) {
        guard step == .runs, mayRun else { return nil }
        continue
      }
      var call: Syscall?
      if case .call = stop { call = Ptrace.call(of: thread.id) }
      if let call, answersCacheMiss(call, of: thread) || notesSignalSource(call, of: thread) { continue }
      if let call, takesStack(from: call, of: thread) { continue }
      if let call, let step = answerPython(call, of: thread) ?? protectHost(from: call, of: thread) {
        guard step == .runs else { return nil }
        continue
      }
      freeCallCount += chargeCachedCalls(to: thread)
      if kernel.net.expectsSegment, case .call = stop, holdsAsSender(thread) { return nil }
      if setup.trapsCalls, case .call = stop, holdsAtCall(thread) { return nil }
      guard let call, freeCallCount < Self.freeCallLimit, let step = handleFreeCall(call, of: thread)
      else {
        wakeUps.checkAfterWrite()
        return stop
      }
      freeCallCount += 1
      guard step == .runs, mayRun else { return nil }
    }
  }

  /// Handles a call at which threads do not switch, so that an added log line or stat(2) does not change the schedule. Nil for
  /// other calls.
  private func handleFreeCall(_ call: Syscall, of thread: VirtualThread) -> Step? {
    if call.number.isFree(hasDisk: disk != nil) {
      return delayIfBusy(call, thread)
        ?? applyToFreeCall(kernel.decideFreeCall(call, by: thread), call, thread)
    }
    guard call.number.isOutput, (0...2).contains(call.fd) else { return nil }
    let process = thread.process
    let isLog = host.withDuplicate(of: call.fd, in: process) {
      output.streams?.isLog($0, includesOutput: setup.stdout == .log, session: table.sessions[process.id])
        == true
    }
    // Log lines are charged after the turn, unless the node is busy already.
    if isLog == true { return (scheduler.busyCall == nil ? nil : delayIfBusy(call, thread)) ?? run(thread) }
    guard table.redirected.contains(process.id), kernel.writesAtOnce(call, by: thread) else { return nil }
    return delayIfBusy(call, thread) ?? passThrough(call, of: thread)
  }

  /// Charges a call to the node's CPU. If the node is busy, the thread sleeps and then makes the call again.
  private func delayIfBusy(_ call: Syscall, _ thread: VirtualThread) -> Step? {
    guard
      let delay = scheduler.charge(call.number, to: thread)
        ?? table.delays?.pauseBeforeCall(at: scheduler.now)
    else { return nil }
    if scheduler.slowdown > 1, !hasWarnedOfSlowdown {
      hasWarnedOfSlowdown = true
      kernel.warn(
        """
        \(node.name) made system calls such as \(call.number) for 2 s without a pause. Eddy slowed it down, by up to \
        \(CPUBudget.maximumSlowdown) times, so that the run can finish
        """, about: "slowdown \(node.name)")
    }
    thread.repeatsCall = true
    return scheduler.sleep(thread, .restart, for: delay)
  }

  func handle(_ stop: Ptrace.Stop, of thread: VirtualThread, isPreempted: Bool) -> Step {
    switch stop {
    case .call:
      guard let call = Ptrace.call(of: thread.id) else { return run(thread) }
      thread.hostSleepCount = 0
      if let delay = thread.logBudget.delay(at: scheduler.now) {
        thread.repeatsCall = true
        return scheduler.sleep(thread, .restart, for: delay)
      }
      if let lock = LockCall(call) { return reached(lock, by: thread, isPreempted: isPreempted) }
      if let step = delayIfBusy(call, thread) { return step }
      table.delays?.instructions?.countCall(by: thread)
      // Other threads must be able to overtake the effect of the call, such as a listen(2) or an exit.
      if isPreempted, setup.order != .fair, thread.blocked == nil {
        return scheduler.requeue(thread, .decide)
      }
      return decide(call, by: thread, isPreempted: isPreempted)
    case .cloned(let id) where kernel.isCreatingThread(thread):
      scheduler.charge(CPUBudget.threadCost)
      hookLocks(of: thread.process)
      if thread.process.threads.count == 1 { eddy_hide_counter_from_java(thread.process.id) }
      start(table.addThread(id: id, createdBy: thread), createdBy: thread)
      return run(thread)
    case .cloned(let id): return forked(id, by: thread, isVFork: false)
    case .forked(let id, let isVFork): return forked(id, by: thread, isVFork: isVFork)
    case .executed: return executed(thread)
    case .signal(let signal): return deliver(signal, to: thread)
    case .exited(let exit): return exited(thread, exit)
    case .interrupted, .callReturned: return run(thread)
    }
  }

  private func decide(_ call: Syscall, by thread: VirtualThread, isPreempted: Bool) -> Step {
    expectSignal(of: call, by: thread)
    let decision = kernel.decide(call, by: thread)
    if isPreempted, kernel.postpone(decision, of: thread) { return scheduler.requeue(thread, .decide) }
    if call.number == .futex, case .emulate(let woken) = decision, woken > 0,
      scheduler.switchesAfterWakeup(by: thread)
    {
      return scheduler.requeue(thread, .emulate(woken))
    }
    if setup.order != .fair, call.number.isOutput || call.number == .sendto || call.number == .sendmsg {
      wakeUps.noteWrite()
    }
    isBlockedInPoll = decision == .block && [.poll, .epoll_wait, .epoll_pwait].contains(call.number)
    return apply(decision, to: thread, isPreempted: isPreempted)
  }

  /// Collects what the program has written, and wakes the threads that wait for it.
  func endTurn() {
    disk?.concludeWrite()
    output.finishTurn()
    // The network was flushed when such a call was decided, and nothing has run since.
    if !isBlockedInPoll { kernel.net.flush() }
    isBlockedInPoll = false
    if mayRun, setup.stdout == .messages, output.streams?.isOutputClosed == true,
      table.main?.threads.isEmpty == false
    {
      node.fail(.closed(stream: "standard output"), exit: nil)
    }
    wakeUps.countTurn(mayRun: mayRun)
  }
}

// MARK: - Applying decisions

extension StopHandler {
  func run(_ thread: VirtualThread, signal: Int32 = 0) -> Step {
    Ptrace.resume(thread.id, signal: signal)
    return .runs
  }

  func emulate(_ result: Int, _ thread: VirtualThread) -> Step {
    _ = eddy_trace_skip_call(thread.id, Int64(result))
    return run(thread)
  }

  private func apply(_ decision: Decision, to thread: VirtualThread, isPreempted: Bool) -> Step {
    switch decision {
    case .emulate(let result):
      isPreempted ? scheduler.requeue(thread, .emulate(result)) : emulate(result, thread)
    case .yield(let result): scheduler.yield(thread, .emulate(result))
    case .delay(let time, let result):
      time > .zero ? scheduler.sleep(thread, .emulate(result), for: time) : emulate(result, thread)
    case .passThrough: isPreempted ? scheduler.requeue(thread, .passThrough) : passThrough(thread)
    case .accessFile:
      !scheduler.exemptFileAccess() && isPreempted
        ? scheduler.requeue(thread, .passThrough) : passThrough(thread)
    case .observe: observe(thread, as: nil)
    case .rewrite(let call): observe(thread, as: call)
    case .tryNonBlocking(let call): attempt(call, thread)
    case .block: .waits
    case .exit: exit(thread)
    }
  }

  private func applyToFreeCall(_ decision: Decision, _ call: Syscall, _ thread: VirtualThread) -> Step {
    decision == .accessFile
      ? passThrough(call, of: thread, isFree: true) : apply(decision, to: thread, isPreempted: false)
  }

  private func passThrough(_ thread: VirtualThread) -> Step {
    guard thread.currentCall?.usesFileTimes == true, let call = Ptrace.call(of: thread.id) else {
      return run(thread)
    }
    return passThrough(call, of: thread)
  }

  /// Lets Linux run a call that may concern files, unless the disk decides otherwise.
  private func passThrough(_ call: Syscall, of thread: VirtualThread, isFree: Bool = false) -> Step {
    if let fd = call.duplicationTarget { return redirect(fd, by: call, thread) }
    if breaks(at: call, of: thread) { return .waits }
    let disk = call.number.traits.usesDisk ? disk : nil
    defer { disk?.endCall() }
    if call.number.traits.usesDisk { mayHaveUsedSpace = true }
    if disk != nil, !hasWrittenState { hasWrittenState = host.writesState(call, by: thread) }
    if let disk, missedMount == nil { missedMount = mount(writtenBy: call, of: thread, beside: disk) }
    let decision = disk?.decide(call, by: thread, on: host) ?? .passThrough
    var replacement: Syscall?
    switch decision {
    case .passThrough, .observe: break
    case .rewrite(let shorter): replacement = shorter
    default: return apply(decision, to: thread, isPreempted: false)
    }
    let updateTimes = fileTimes.willRun(call, by: thread, on: host) { [kernel] takesTime in
      takesTime ? kernel.takeFileTime(for: thread.process) : kernel.wallTime(of: thread.process)
    }
    guard updateTimes != nil || decision != .passThrough else { return run(thread) }
    return step(thread, through: call, as: replacement) { given in
      let result: Int = given == ErrorNumber.EXDEV.result ? retryRename(call, thread) ?? given : given
      if result != given { Ptrace.setResult(result, of: thread.id) }
      updateTimes?(result)
      // Otherwise the thread may have waited, and a signal may be pending.
      if isFree { redirectStatusIfFrequent(call, thread) }
      // A file that is opened after close(1) takes the place of standard output.
      if [.open, .openat, .creat].contains(call.number), (1...2).contains(result),
        !table.redirected.contains(thread.process.id)
      {
        _ = stopAtOutput(Int32(result), of: thread)
      }
      guard decision != .passThrough, case .delay(let time, let finalResult) = disk?.returned(result) else {
        return run(thread)
      }
      if finalResult != result { Ptrace.setResult(finalResult, of: thread.id) }
      guard time > .zero else { return run(thread) }
      noteSynchronousWrite(by: thread)
      return scheduler.sleep(thread, nil, for: time)
    }
  }

  /// Runs a dup2(2) onto a standard stream. If the stream then leads to a file or to another process, its writes must stop.
  private func redirect(_ fd: Int32, by call: Syscall, _ thread: VirtualThread) -> Step {
    guard !setup.stopsAtOutput, !table.redirected.contains(thread.process.id) else { return run(thread) }
    return step(thread, through: call, as: nil) { result in
      if result >= 0 { _ = stopAtOutput(fd, of: thread) }
      return run(thread)
    }
  }

  /// Lets Linux run a thread's call or its replacement, and passes the result to the kernel model.
  private func observe(_ thread: VirtualThread, as replacement: Syscall?) -> Step {
    guard let call = Ptrace.call(of: thread.id) else { return run(thread) }
    if call.sentSignal != nil { return sendJobSignal(call, by: thread) }
    if call.listingBuffer != nil {
      scheduler.exemptListing()
      let mounts: [MountEntry] = kernel.serviceMounts ?? []
      let result: Int? = fileTimes.listings.answer(call, mounts: mounts, on: host, thread.process)
      return result.map { emulate($0, thread) } ?? run(thread)
    }
    return step(thread, through: call, as: replacement) { result in
      kernel.returned(call, result, by: thread)
      if call.number == .set_tid_address {
        hideRandomInstructions(from: thread)
        expectStatusCalls(of: thread.process)
      }
      return run(thread)
    }
  }

  /// Runs a thread to the end of its call. `finish` gets the result, unless another stop comes first.
  func step(
    _ thread: VirtualThread, through call: Syscall, as replacement: Syscall?, then finish: (Int) -> Step
  ) -> Step {
    if let replacement { Ptrace.replaceCall(of: thread.id, with: replacement) }
    Ptrace.runToCallEnd(thread.id)
    guard let stop = waitForStop(of: thread) else { return .waits }
    if replacement != nil { Ptrace.restoreArguments(of: thread.id, call) }
    guard case .callReturned = stop else { return handle(stop, of: thread, isPreempted: false) }
    return finish(Ptrace.result(of: thread.id))
  }

  /// Runs a call in place of the thread's blocked call, without letting it block.
  ///
  /// To Linux, a pending `PTRACE_INTERRUPT` is like a pending signal: a call does what it can at once, and returns where it
  /// would sleep. The stop at the end of the call consumes the interrupt.
  private func attempt(_ call: Syscall, _ thread: VirtualThread) -> Step {
    guard let original = thread.blocked?.call else { return run(thread) }
    Ptrace.replaceCall(of: thread.id, with: call)
    // sendfile(2) and splice(2) check for signals before they do anything. They are attempted only if the output has room.
    let isTerminal: Bool = thread.blocked?.writesToTerminal == true
    if !isTerminal, call.number != .sendfile, call.number != .splice { Ptrace.interrupt(thread.id) }
    func runCall() -> Ptrace.Stop? {
      Ptrace.runToCallEnd(thread.id)
      return waitForStop(of: thread)
    }
    func runWithoutBlocking(_ file: Int32) -> Ptrace.Stop? {
      guard var terminal = try? Descriptor(duplicating: file) else { return runCall() }
      try? terminal.makeNonBlocking()
      let stop: Ptrace.Stop? = runCall()
      // This restores the mode.
      _ = consume terminal
      return stop
    }
    let onTerminal: Ptrace.Stop?? =
      isTerminal ? host.withDuplicate(of: call.fd, in: thread.process, runWithoutBlocking) : nil
    guard let stop = onTerminal ?? runCall() else { return .waits }
    guard case .callReturned = stop else { return handle(stop, of: thread, isPreempted: false) }
    let result = Ptrace.result(of: thread.id)
    if result > 0 { wakeUps.noteProgress() }
    let decision = kernel.attempted(result, by: thread)
    if case .emulate(let result) = decision {
      Ptrace.restoreArguments(of: thread.id, original)
      return emulate(result, thread)
    }
    return Ptrace.repeatCall(of: thread.id, original)
      ? apply(decision, to: thread, isPreempted: false) : .runs
  }
}
