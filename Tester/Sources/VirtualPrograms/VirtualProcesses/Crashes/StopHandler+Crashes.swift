import CEddyVirtualProcess
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddySimulatedRuns
import EddyTiming
import EddyVirtualKernel

// Finds the signal with which the crash of a process began. This does not change a run.
//
// Runtimes such as the JVM survive SIGSEGV all the time, so a signal with a handler is only noted. Stacks are read when the
// process ends: a signal was fatal if its handler is still on a stack, or if it has come again at the same place.

/// What is known of the crash of a process.
struct CrashWatch {
  /// A thread as it was when it got a signal.
  struct Delivery {
    let signal: Int32
    let thread: Int32
    let origin: eddy_signal_origin
    let registers: Ptrace.Registers
    let time: Instant
    let log: OutputCollector.Position
  }

  /// The latest signals that had a handler.
  var handled: [Delivery] = []
  var crash: FatalSignal?
  /// Whether another process has sent the fatal signal.
  var isSent: Bool = false
  /// The crash of the last child that failed, with the exit code that a shell makes of it.
  var ofChild: (crash: FatalSignal, code: Int)?
}

extension StopHandler {
  private static let crashSignals: [Int32: String] = [
    4: "SIGILL", 5: "SIGTRAP", 6: "SIGABRT", 7: "SIGBUS", 8: "SIGFPE", 11: "SIGSEGV", 31: "SIGSYS",
  ]
  private static let abortSignal: Int32 = 6
  private static let handledLimit = 32

  /// Called before a signal is delivered.
  func watchForCrash(_ signal: Int32, of thread: VirtualThread) {
    let process: VirtualProcess = thread.process
    guard Self.crashSignals[signal] != nil, table.isUnderTest(process) else { return }
    var sets = eddy_signal_sets()
    guard eddy_signal_sets_of(process.id, thread.id, &sets) >= 0, sets.ignored & SignalSets.bit(signal) == 0
    else { return }
    let delivery = CrashWatch.Delivery(
      signal: signal, thread: thread.id, origin: eddy_origin_of_signal(thread.id),
      registers: Ptrace.registers(of: thread.id), time: scheduler.now, log: output.position())
    let handled: [CrashWatch.Delivery] = table.crashes[process.id]?.handled ?? []
    guard sets.caught & SignalSets.bit(signal) != 0 else {
      return noteCrash(unfinishedSignal(in: process) { _ in true } ?? delivery, of: process)
    }
    table.crashes[process.id, default: CrashWatch()].handled = handled.suffix(Self.handledLimit) + [delivery]
  }

  /// Called before a thread ends its process with exit(2).
  func watchForCrash(atExitOf thread: VirtualThread) {
    guard table.crashes[thread.process.id]?.handled.isEmpty == false,
      let call = Ptrace.call(of: thread.id), call.arguments[0] & 0xFF != 0,
      // A runnable thread may only have been preempted in a handler that it would survive.
      let first = unfinishedSignal(in: thread.process, where: { $0 === thread || $0.blocked != nil })
    else { return }
    noteCrash(first, of: thread.process)
  }

  /// Reports the crash of a process that has ended, or leaves that to its parent, which may be a script that ends with it.
  func reportCrash(of process: VirtualProcess, _ exit: ChildProcess.Exit?) {
    let session: ExecSession? = table.sessions[process.id]
    let isFirst: Bool = table.main === process || session?.process === process
    if !isFirst, case .signal(let signal)? = exit, let name = Self.crashSignals[Int32(signal.rawValue)],
      table.isUnderTest(process)
    {
      output.report(childSignal: name, of: session)
      if session == nil, isWorkerCrash(signal.rawValue, of: process) {
        output.report(workerSignal: signal.rawValue, table.crashes[process.id]?.crash)
      }
    }
    if !isFirst, session == nil, case .code(let code)? = exit, code != 0, table.isUnderTest(process) {
      output.reportFailedChild()
    }
    guard !table.crashes.isEmpty, let code = CommandRun.Ending(exit).exitCode, code != 0 else { return }
    var crash: FatalSignal? = table.crashes[process.id]?.crash
    if crash == nil, let child = table.crashes[process.id]?.ofChild, child.code == code,
      code > 128 || scheduler.now - child.crash.time <= OutputExcerpt.crashTime
    {
      crash = child.crash
    }
    if isFirst {
      if let crash { output.report(crash, of: session) }
    } else if let parent = process.parent, !parent.threads.isEmpty {
      table.crashes[parent.id, default: CrashWatch()].ofChild = crash.map { ($0, code) }
    }
  }

  /// SIGILL does not count, because libraries probe the CPU in a child. Nor does an abort that a watchdog sends, or with which a
  /// server answers a disk error.
  private func isWorkerCrash(_ signal: Int32, of process: VirtualProcess) -> Bool {
    guard signal == Self.abortSignal else { return WorkerCrash.signalNames[signal] != nil }
    return table.crashes[process.id]?.isSent != true && !node.hasRecentDiskError
  }

  /// The earliest signal whose handler has not returned.
  private func unfinishedSignal(in process: VirtualProcess, where counts: (VirtualThread) -> Bool)
    -> CrashWatch.Delivery?
  {
    let handled: [CrashWatch.Delivery] = table.crashes[process.id]?.handled ?? []
    var first: Int?
    for thread in process.threads where counts(thread) && handled.contains(where: { $0.thread == thread.id })
    {
      let stack = NativeStack(of: process, from: Ptrace.registers(of: thread.id))
      for frame in stack.frames.dropFirst() where frame.is_interrupted {
        let index: Int? = handled.lastIndex {
          $0.thread == thread.id && $0.registers.rip == frame.address && $0.registers.rsp == frame.stack
        }
        if let index { first = min(index, first ?? index) }
      }
    }
    return first.map { handled[$0] }
  }

  private func noteCrash(_ last: CrashWatch.Delivery, of process: VirtualProcess) {
    // A handler may return to the instruction that failed, or to abort(3), which then raises its signal again.
    let earlier: CrashWatch.Delivery? = table.crashes[process.id]?.handled.last { $0.thread == last.thread }
    var first: CrashWatch.Delivery = last
    if let earlier, last.time - earlier.time <= OutputExcerpt.crashTime {
      let isAtSamePlace: Bool =
        earlier.registers.rip == last.registers.rip && earlier.registers.rsp == last.registers.rsp
      let isSameAbort: Bool = earlier.signal == Self.abortSignal && last.signal == Self.abortSignal
      if isAtSamePlace || isSameAbort { first = earlier }
    }
    // Another program's signal finds the thread anywhere.
    guard !first.origin.is_sent || first.origin.sender == process.innerID else {
      table.crashes[process.id, default: CrashWatch()].isSent = true
      return
    }
    let stack = NativeStack(of: process, from: first.registers)
    let site = CrashSite(kind: Self.crashSignals[first.signal] ?? "", frames: stack.ownFrames(first.origin))
    table.crashes[process.id, default: CrashWatch()].crash = site.map {
      FatalSignal(site: $0, time: first.time, log: first.log)
    }
  }
}
