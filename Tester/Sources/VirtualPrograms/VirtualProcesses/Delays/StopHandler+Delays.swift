import CEddyVirtualProcess
import EddyHistory
import EddyVirtualKernel

// Carries out what ``ThreadDelays`` decides. A stop at a breakpoint does not count against the time slice.

extension StopHandler {
  /// The CPU time after which a thread is taken to wait for a delayed thread, in a loop that changes its state.
  static let spinOnDelayLimit: Duration = .seconds(2)

  /// Whether a computing thread may be spinning on one that is delayed. With only `--nemesis stall`, it is preempted instead.
  var hasDelayedThread: Bool {
    table.delays?.instructions != nil && table.delays?.isDelaying(at: scheduler.now) == true
  }

  /// Ends the run, which starts over without delays. A preemption would make it irreproducible.
  func giveUpDelays(_ thread: VirtualThread) -> Ptrace.Stop? {
    if let other = Ptrace.stop(thread.id) { return other }
    let place: String = function(of: thread).visible(limit: 160)
    abandonDelays(
      "a thread ran in \(place) without a system call, and may have been waiting for a delayed thread")
    return nil
  }

  private func abandonDelays(_ reason: String) {
    points.report(NodeEvent(.abandonedDelays, reason))
    node.halt()
  }

  /// Ends a thread's turn.
  ///
  /// - Parameter clause: Describes the delay, if the run asks for that.
  private func hold(
    _ thread: VirtualThread, _ delay: ThreadDelays.Delay, _ resumption: Resumption?,
    clause: @escaping (Caller) -> String
  ) -> Step {
    let rest: Resumption? = delay.isDescribed ? describeDelay(by: thread, resumption, clause) : resumption
    return scheduler.sleep(thread, rest, for: delay.length)
  }

  private func describeDelay(
    by thread: VirtualThread, _ resumption: Resumption?, _ clause: @escaping (Caller) -> String
  )
    -> Resumption?
  {
    describe(thread, resuming: resumption) { [report = points.report] in
      report(NodeEvent(.describedDelay, clause($0)))
    }
  }
}

// MARK: - Calls, starts and waits

extension StopHandler {
  /// Takes a thread that is about to make a call. Returns whether its turn is over.
  func delays(_ thread: VirtualThread, before point: FaultPoint, key: UInt64, _ resumption: Resumption)
    -> Bool
  {
    guard let delay = table.delays?.visit(.call, point: key, at: scheduler.now) else { return false }
    let call: String = point.text.visible(limit: 120)
    _ = hold(thread, delay, resumption) { "\($0.thread) is delayed before `\(call)`\($0.place)" }
    return true
  }

  /// Takes a thread that has not run yet, and the stopped thread that has created it.
  func start(_ thread: VirtualThread, createdBy creator: VirtualThread) {
    guard table.isUnderTest(thread.process),
      let delay = table.delays?.visit(.start, point: 0, at: scheduler.now)
    else {
      guard table.delays?.python?.mayEscapeHooks(thread) == true else { return scheduler.enqueue(thread) }
      scheduler.sleep(thread, nil, for: .nanoseconds(1))
      return
    }
    scheduler.sleep(thread, nil, for: delay.length)
    guard delay.isDescribed else { return }
    let name: String = Caller.name(of: thread)
    let function: String = Caller.startFunction(of: thread).map { " in `\($0)`" } ?? ""
    _ = describeDelay(by: creator, nil) { caller in
      "\(caller.startedThread ?? name) starts late\(function)\(caller.frames.isEmpty ? "" : " after its creation")\(caller.place)"
    }
  }

  /// Takes a thread whose wait is over, as a call that returns `result` or that Linux has yet to run. Nil unless it is delayed.
  func delayEndOfWait(of thread: VirtualThread, result: Int?) -> Step? {
    guard let wait = thread.endedWait.take(), let delays = table.delays, table.isUnderTest(thread.process),
      result != nil || !wait.call.number.usesFileTimes
    else { return nil }
    let point = UInt64(wait.call.number.rawValue)
    guard let delay = delays.visit(wait.isTimeout ? .timeout : .wakeup, point: point, at: scheduler.now)
    else { return nil }
    if wait.isTimeout { points.report(NodeEvent(.varied)) }
    let clause: (Caller) -> String = { "\($0.thread) wakes up late from `\(wait.call.number)`\($0.place)" }
    if let result { return hold(thread, delay, .emulate(result), clause: clause) }
    // Meanwhile, another thread could take what the call has waited for.
    return step(thread, through: wait.call, as: nil) { _ in hold(thread, delay, nil, clause: clause) }
  }
}

// MARK: - Python

extension StopHandler {
  /// Answers a call of the hooks in CPython, which the models do not see. Nil for any other call.
  func answerPython(_ call: Syscall, of thread: VirtualThread) -> Step? {
    guard let python = table.delays?.python else { return nil }
    if call.number == .read, call.fd == PythonSites.channel {
      guard let delay = python.takeDelay(of: thread) else { return emulate(0, thread) }
      return hold(thread, delay, .emulate(0)) { "\($0.thread) is delayed\($0.place)" }
    }
    guard let cpus = python.answer(call, of: thread, at: scheduler.now) else { return nil }
    _ = withUnsafeBytes(of: cpus) { host.write(thread.process, at: call.arguments[2], $0) }
    return emulate(MemoryLayout.size(ofValue: cpus), thread)
  }
}

// MARK: - Breakpoints

extension StopHandler {
  /// Nil for any other stop.
  func handleBreakpoint(_ stop: Ptrace.Stop, of thread: VirtualThread) -> Step? {
    guard let sites = table.delays?.instructions, case .signal(Ptrace.trap) = stop else { return nil }
    return sites.trapped(thread, at: scheduler.now).map { carryOut($0, thread) }
  }

  /// Nil unless the thread was delayed at a breakpoint.
  func endDelay(of thread: VirtualThread) -> Step? {
    guard let address = thread.delayedAt.take(), let sites = table.delays?.instructions else { return nil }
    return carryOut(sites.proceed(thread, from: address, at: scheduler.now), thread)
  }

  private func carryOut(_ action: InstructionSites.Action, _ thread: VirtualThread) -> Step {
    if case .deliver(let signal) = action { return deliver(signal, to: thread) }
    if case .stuck = action {
      abandonDelays("Eddy could not remove a breakpoint from the program's memory")
      return .waits
    }
    // Go has a handler, but never runs the program's code while it blocks the signal.
    if !thread.process.isParallelGo { restoreAction(for: Ptrace.trap, of: thread) }
    guard case .sleep(let delay, let address) = action else { return run(thread) }
    if delay.isDescribed {
      var caller = Caller(thread)
      var text = [UInt8](repeating: 0, count: 256)
      eddy_sites_describe(thread.process.id, address, &text, text.count)
      caller.frames = [String(decoding: text.prefix { $0 != 0 }, as: UTF8.self)]
      points.report(NodeEvent(.describedDelay, "\(caller.thread) is delayed\(caller.place)"))
    }
    return scheduler.sleep(thread, nil, for: delay.length)
  }
}
