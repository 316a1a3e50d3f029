import CEddyVirtualProcess
import EddyTiming
import EddyVirtualKernel

/// The state of an execution's calls that wait for its other threads.
struct LocalWaits {
  /// Whether a thread has run since those that wait have last tried.
  var hasRun = false
  /// Whether the event is scheduled at which they try again.
  var isRetryDue = false
  /// The threads that sleep in the real kernel until the other end of a named pipe is opened.
  var openers: [VirtualThread] = []
  /// The ids of processes whose standard output or error is another's to read.
  var redirected: Set<Int32> = []
  /// The writes of such a process in the present turn that did not count.
  var freeWrites = 0
}

// MARK: - Attempts

extension TracedNode {
  /// Makes a call that must not wait, in place of the thread's own.
  ///
  /// A thread that its tracer has asked to stop is like one with a signal: a call does what it can at once, and returns where
  /// it would sleep. The stop after the call meets the request.
  func attempt(_ call: Call, _ thread: VirtualThread) -> Step {
    guard let own = thread.hold?.call else { return run(thread) }
    Tracer.replaceCall(of: thread.id, with: call)
    // These two look for signals before they do anything. They are attempted only where there is room.
    if call.number != .sendfile, call.number != .splice { _ = eddy_trace_interrupt(thread.id) }
    _ = eddy_trace_step_call(thread.id)
    guard let stop = waitForStop(of: thread) else { return .rests }
    guard case .callDone = stop else { return handle(stop, of: thread, mayRest: false) }
    let result = Int(Int64(bitPattern: Tracer.registers(of: thread.id).rax))
    if result > 0 { execution.waits.hasRun = true }
    let decision = kernel.attempted(result, by: thread)
    if case .complete(let result) = decision {
      Tracer.finishCall(of: thread.id, own)
      return skipCall(thread, result)
    }
    return Tracer.repeatCall(of: thread.id, own) ? carryOut(decision, thread, mayRest: false) : .runs
  }

  /// The time after which threads try again though nothing has happened in their node: other nodes may hold a lock, too.
  private static let retryInterval = Duration.milliseconds(50)

  /// Lets the threads try again that others may have helped.
  func retryLocalWaits() {
    if execution.waits.hasRun { kernel.retryContenders(isUnprompted: false) }
    execution.waits.hasRun = false
    _ = wakeOpeners()
    guard !execution.waits.isRetryDue, kernel.hasContenders || !execution.waits.openers.isEmpty else {
      return
    }
    execution.waits.isRetryDue = true
    events.insert(.retry(incarnation: incarnation), at: now + Self.retryInterval)
  }

  func retryUnprompted() {
    execution.waits.isRetryDue = false
    kernel.retryContenders(isUnprompted: true)
    retryLocalWaits()
  }
}

// MARK: - Output that is redirected

extension TracedNode {
  /// The number of writes in a turn that do not count.
  private static let freeWriteLimit = 10_000

  /// Makes a new program stop at its output, if that may have to wait for another thread.
  func traceRedirectedOutput(of process: VirtualProcess) {
    guard !execution.waits.redirected.contains(process.id) else { return }
    _ = trace(1, of: process, thread: process.id) || trace(2, of: process, thread: process.id)
  }

  /// Makes a thread stop at its output, if a descriptor is another's to read. Returns whether it did.
  private func trace(_ descriptor: Int32, of process: VirtualProcess, thread: Int32) -> Bool {
    guard !setup.stopsAtOutput, process.hasClockPage, let streams = execution.streams,
      machine.with(descriptor, of: process, { streams.isOtherChannel($0, side: execution.sides[process.id]) })
        == true,
      eddy_trace_stop_at_output(thread) == 0
    else { return false }
    execution.waits.redirected.insert(process.id)
    return true
  }

  /// Hands the model the rest of an interrupted write, if a program has redirected its output after its start. Returns
  /// whether it did.
  func takeOverWrite(of thread: VirtualThread) -> Bool {
    let found = Tracer.registers(of: thread.id)
    guard let number = SystemCall(rawValue: Int32(truncatingIfNeeded: found.orig_rax)),
      SystemCall.output.contains(number), found.rdi <= 2,
      trace(Int32(found.rdi), of: thread.process, thread: thread.id)
    else { return false }
    // The filter that notifies would bring this thread's new one to the others.
    eddy_notifications_forgo(thread.id)
    let call = Call(number, [found.rdi, found.rsi, found.rdx, found.r10, found.r8, found.r9])
    guard Tracer.repeatCall(of: thread.id, call) else { return false }
    kernel.continueWriting(call, after: max(0, Int(Int64(bitPattern: found.rax))), by: thread)
    return true
  }

  /// Continues a thread that has stopped at such output and need not wait, as if it had not stopped. Returns whether it did.
  func passes(_ stop: Tracer.Stop, of thread: VirtualThread) -> Bool {
    guard case .call = stop, execution.waits.redirected.contains(thread.process.id),
      execution.waits.freeWrites < Self.freeWriteLimit, let call = Tracer.call(of: thread.id),
      SystemCall.output.contains(call.number), call.arguments[0] <= 2, kernel.writesAtOnce(call, by: thread)
    else { return false }
    execution.waits.freeWrites += 1
    _ = run(thread)
    return true
  }
}

// MARK: - Named pipes

extension TracedNode {
  /// Leaves a thread asleep in the call that opens a named pipe: the other end opens only while it is there. It stops after
  /// the call. Returns another stop that came first.
  func leaveOpening(_ thread: VirtualThread) -> Tracer.Stop? {
    if let other = stop(thread) { return other }
    // The call begins anew, with a stop before it.
    _ = eddy_trace_step_call(thread.id)
    let next = waitForStop(of: thread)
    guard case .callDone = next else { return next }
    _ = eddy_trace_step_call(thread.id)
    guard eddy_thread_is_asleep(thread.process.id, thread.id) else { return waitForStop(of: thread) }
    execution.waits.openers.append(thread)
    return nil
  }

  /// Resumes the threads whose pipe has opened, or that a signal has interrupted. Returns whether there were any.
  func wakeOpeners() -> Bool {
    guard !execution.waits.openers.isEmpty, !hasFailed else { return false }
    let openers = execution.waits.openers.filter { threads[$0.id] === $0 }
    let woken = openers.filter { !eddy_thread_is_asleep($0.process.id, $0.id) }
    execution.waits.openers = openers.filter { thread in !woken.contains { $0 === thread } }
    for thread in woken { enqueue(thread) }
    return !woken.isEmpty
  }
}
