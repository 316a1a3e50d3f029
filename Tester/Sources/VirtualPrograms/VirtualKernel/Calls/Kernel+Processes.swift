import EddyTiming
package import EddyWire

// MARK: - Events that the tracer reports

extension Kernel {
  /// Adds a process that the tracer has started, with its first thread.
  package func addProgram(id: Int32, innerID: Int32, random: SeededGenerator) -> VirtualProcess {
    let process = VirtualProcess(
      id: id, innerID: innerID, parent: nil, addressSpace: newAddressSpace(), execTime: now, random: random)
    process.threads = [VirtualThread(id: id, process: process)]
    process.startTime = clock.monotonic.local(now).nanoseconds
    return process
  }

  /// Whether the clone(2) call that a thread is making creates a thread rather than a process.
  package func isCreatingThread(_ thread: VirtualThread) -> Bool { thread.cloning.flags & CLONE_THREAD != 0 }

  package func addThread(id: Int32, createdBy creator: VirtualThread) -> VirtualThread {
    let thread: VirtualThread = addThread(id: id, to: creator.process, createdBy: creator)
    creator.process.createdThreadCount += 1
    thread.number = creator.process.createdThreadCount + 1
    return thread
  }

  /// - Parameter isVFork: Whether the parent waits until the child calls exec or exits.
  package func addChild(id: Int32, innerID: Int32, createdBy creator: VirtualThread, isVFork: Bool)
    -> VirtualProcess
  {
    let parent = creator.process
    // vfork(2) has no flags, and always shares the parent's memory.
    let sharesMemory = creator.cloning.flags & CLONE_VM != 0 || (isVFork && creator.cloning.flags == 0)
    let child = VirtualProcess(
      id: id, innerID: innerID, parent: parent,
      addressSpace: sharesMemory ? parent.addressSpace : newAddressSpace(),
      execTime: parent.execTime, random: parent.random.generator.split())
    child.startTime = clock.monotonic.local(now).nanoseconds
    child.hasClockPage = parent.hasClockPage
    child.sharedClock = parent.sharedClock
    child.clockUpdateTime = parent.clockUpdateTime
    child.clock = parent.clock
    child.restartingSignals = parent.restartingSignals
    child.faultActions = parent.faultActions
    child.hasSignalfd = parent.hasSignalfd
    _ = addThread(id: id, to: child, createdBy: creator)
    parent.children.append(child)
    return child
  }

  private func addThread(id: Int32, to process: VirtualProcess, createdBy creator: VirtualThread)
    -> VirtualThread
  {
    let thread = VirtualThread(id: id, process: process)
    thread.clearChildTID = creator.cloning.clearChildTID
    creator.cloning = CloneArguments()
    process.threads.append(thread)
    return thread
  }

  /// A thread has called exec. Only that thread survives, and takes the ID of the thread-group leader. Returns the survivor.
  package func executed(_ process: VirtualProcess, by caller: VirtualThread) -> VirtualThread {
    process.addressSpace = newAddressSpace()
    process.execTime = now
    if lastRunner === process { noteLastReading() }
    process.hasClockPage = false
    process.sharedClock = nil
    process.restartingSignals = 0
    process.faultActions = process.faultActions.filter(\.value.isIgnored)
    process.cpuCount = 1
    for thread in process.threads { endCall(of: thread) }
    let leader = caller.id == process.id ? caller : VirtualThread(id: process.id, process: process)
    leader.clearChildTID = 0
    process.threads = [leader]
    removePosixTimers(of: process)
    return leader
  }

  /// Writes 0 to `clear_child_tid`, for a thread whose exit the tracer holds back.
  package func clearChildTID(of thread: VirtualThread) {
    if thread.clearChildTID != 0 { host.store(Int32(0), at: thread.clearChildTID, of: thread.process) }
  }

  /// The number of a process's zombie children. A process that ignores `SIGCHLD` has none.
  package func countZombies(of process: VirtualProcess) -> Int {
    guard let thread = process.threads.first, process.children.contains(where: \.isZombie) else { return 0 }
    if host.signals(of: thread).ignored & SignalSets.bit(SIGCHLD) != 0 {
      process.children.removeAll { $0.isZombie }
    }
    return process.children.count { $0.isZombie }
  }

  /// A thread has exited, but its process has not.
  package func threadExited(_ thread: VirtualThread) {
    endCall(of: thread)
    thread.process.drop(thread)
    wakeAbandonedFutexes()
    guard thread.clearChildTID != 0 else { return }
    wake(.private(addressSpace: thread.process.addressSpace, address: thread.clearChildTID), count: 1)
  }

  package func processExited(_ process: VirtualProcess) {
    if let pending = process.control, pending.exitCode == nil { didAbandonControl(pending.id) }
    for thread in process.threads {
      endCall(of: thread)
      // With CLONE_VM, another process may wait for the thread.
      guard thread.clearChildTID != 0 else { continue }
      let key = FutexKey.private(addressSpace: process.addressSpace, address: thread.clearChildTID)
      for waiter in futexes.wake(key, count: 1) where waiter.process !== process {
        resume(waiter, .emulate(0))
      }
    }
    if lastRunner === process { noteLastReading() }
    process.threads = []
    process.isZombie = true
    process.sharedClock = nil
    removeTimers(of: process)
    wakeAbandonedFutexes()
    stoppedProcesses.removeAll { $0 === process }
    wakeParent(of: process)
  }

  func wakeParent(of process: VirtualProcess) {
    for thread in process.parent?.threads ?? [] where thread.blocked?.cause == .child {
      resume(thread, .decide)
    }
  }

  private func newAddressSpace() -> Int {
    addressSpaceCount += 1
    return addressSpaceCount
  }
}

// MARK: - System calls

extension Kernel {
  func clone(_ call: Syscall, _ thread: VirtualThread) -> Decision {
    thread.cloning = CloneArguments(call, host, thread.process)
    return .passThrough
  }

  /// The call is observed, because the tracer finishes setting up a new program after it.
  func setTIDAddress(_ call: Syscall, _ thread: VirtualThread) -> Decision {
    thread.clearChildTID = call.tidAddress
    return .observe
  }

  /// wait4(2) and waitid(2). Linux runs the call once a child has a change to report.
  func waitForChild(_ call: Syscall, _ thread: VirtualThread) -> Decision {
    let arguments = WaitArguments(call)
    var candidates = thread.process.children
    switch arguments.children {
    case .process(let id): candidates.removeAll { $0.innerID != id }
    case .pidfd(let fd):
      guard let child = host.process(openAs: fd, by: thread), !child.isNonBlocking else {
        return .passThrough
      }
      candidates.removeAll { $0.id != child.id }
    case .any: break
    }
    let changes: Int32 = arguments.options & (WUNTRACED | WCONTINUED)
    if call.number == .waitid, changes != 0, arguments.options & WEXITED == 0 {
      candidates.removeAll { $0.isZombie }
    }
    func hasChanged(_ child: VirtualProcess) -> Bool {
      if child.isZombie { return true }
      return child.unreportedChange & changes != 0 && !isKilled(child)
    }
    guard let changed = candidates.first(where: hasChanged) else {
      return candidates.isEmpty || arguments.options & WNOHANG != 0
        ? .passThrough : block(call, thread, on: .child)
    }
    if arguments.options & WNOWAIT == 0 {
      changed.unreportedChange = 0
      thread.process.hasWaitedForChild = true
      if changed.isZombie { thread.process.children.removeAll { $0 === changed } }
    }
    // The resource usage differs from run to run, so it is replaced after the call.
    return arguments.rusage == 0 ? .passThrough : .observe
  }
}
