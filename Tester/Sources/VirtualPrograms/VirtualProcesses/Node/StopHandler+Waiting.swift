import CEddyVirtualProcess
import EddyEventLoop
import EddyNetwork
import EddyProcess
import EddyRun
import EddySimulatedRuns
import EddyTiming
import EddyVirtualKernel

// Waiting for a thread's next stop. A thread that does not stop is computing, or sleeps in Linux for a reason that the model
// does not know. Unless it is in a spin wait, real time then decides what happens, and the run is not reproducible.

extension StopHandler {
  /// The number of ticks that a thread may sleep in Linux before it is interrupted for the first time.
  private static let hostSleepTicks = 3

  /// Nil if the thread was preempted or interrupted instead.
  func waitForStop(of thread: VirtualThread) -> Ptrace.Stop? {
    defer { host.didRun(thread) }
    countRealTime(BusyWatch.stopTime)
    var ticks = 0
    var computation: Computation?
    var knownCallCount = 0
    while true {
      if host.hasLostAccess {
        points.report(NodeEvent(.lostAccess))
        node.halt()
        return nil
      }
      switch Ptrace.wait(for: thread.id) {
      case .stopped(let stop):
        // It does not end a computation, just as on a machine that cannot trap it.
        if answersCPUID(at: stop, of: thread) { continue }
        return stop
      case .gone: return waitForExec(by: thread)
      case .tick: countRealTime(BusyWatch.tickTime)
      }
      // A call without a stop ends a computation too.
      if cachedCallCount != knownCallCount { (knownCallCount, computation) = (cachedCallCount, nil) }
      let hasOutput = output.drain()
      if hasOutput { ticks = 0 }
      if output.isLoggingTooMuch { return preempt(thread) }
      guard mayRun else {
        _ = Ptrace.stop(thread.id)
        return nil
      }
      var activity = eddy_thread_activity()
      guard eddy_thread_activity_of(thread.process.id, thread.id, &activity) >= 0 else { continue }
      // The states of proc(5).
      switch UInt8(bitPattern: activity.state) {
      case UInt8(ascii: "R"):
        let memory = System.residentMemory(of: thread.process.id)
        guard memory <= setup.limits.nodeMemory else {
          node.fail(.memory(bytes: memory, limit: setup.limits.nodeMemory), exit: nil)
          return nil
        }
        checkMemoryLimit()
        if computation == nil { computation = Computation(of: thread.process, memory: memory) }
        let limit: Duration = hasDelayedThread ? Self.spinOnDelayLimit : computationLimit
        // A probe would cut a long write short.
        switch computation?.check(memory: memory, limit: limit, mayProbe: !hasOutput) {
        case .preempt: return hasDelayedThread ? giveUpDelays(thread) : preempt(thread)
        case .probe(let steps):
          guard let stop = Ptrace.stopUnnoticed(thread.id) else { continue }
          guard case .interrupted = stop else { return stop }
          checkForShortWrite(by: thread)
          switch probe(thread, steps: steps) {
          case .spins: return nil
          case .signal(let signal): return .signal(signal)
          case .computes:
            computation?.noteFailedProbe()
            Ptrace.resume(thread.id)
          }
        case nil: break
        }
      case UInt8(ascii: "Z"):
        // A signal has terminated the process. Linux reports the leader only after the other threads.
        for other in thread.process.threads where other !== thread {
          Ptrace.reap(other.id)
          thread.process.drop(other)
        }
      case UInt8(ascii: "S"):
        if eddy_thread_opens_pipe(thread.process.id, thread.id) { return leaveOpeningFIFO(thread) }
        ticks += 1
        if ticks > Self.hostSleepTicks || thread.hostSleepCount > 0 {
          return interrupt(thread, in: activity.call)
        }
      case UInt8(ascii: "D"):
        // exec waits until the other threads have been reaped.
        for other in thread.process.threads where other !== thread && other.id != thread.process.id {
          _ = Ptrace.wait(for: other.id, blocks: false)
        }
      default: continue
      }
    }
  }

  func countRealTime(_ microseconds: Int) {
    guard busyWatch.add(microseconds), let observer = BusyWatch.observer else { return }
    observer(node.name, output.streams?.lastLineRead())
  }

  /// A thread whose ID has disappeared has called exec and now has the leader's ID, or it was killed.
  private func waitForExec(by thread: VirtualThread) -> Ptrace.Stop {
    guard thread.id != thread.process.id else { return .exited(.signal(.kill)) }
    while true {
      switch Ptrace.wait(for: thread.process.id) {
      case .stopped(.executed): return .executed
      case .stopped(.exited(let exit)): return .exited(exit)
      case .stopped: Ptrace.resume(thread.process.id)
      case .gone: return .exited(.signal(.kill))
      case .tick: continue
      }
    }
  }

  /// Stops a thread that sleeps in Linux. The thread restarts its call a little later.
  private func interrupt(_ thread: VirtualThread, in call: Int32) -> Ptrace.Stop? {
    if let other = Ptrace.stop(thread.id) { return other }
    if takeOverWrite(of: thread) { return nil }
    // Whether a pipe is full depends on what was written and read, not on real time.
    if ![.write, .writev, .sendfile, .splice, .tee].contains(SyscallNumber(rawValue: call)) {
      kernel.didFindNondeterminism("system call \(call) of thread \(thread.id) blocked in the real kernel")
    }
    scheduler.sleep(thread, nil, for: PreemptionBackoff.pause(afterWaits: thread.hostSleepCount))
    thread.hostSleepCount += 1
    return nil
  }

  /// Hands the rest of an interrupted write to the model, if the program has redirected a standard stream since its exec.
  private func takeOverWrite(of thread: VirtualThread) -> Bool {
    let registers = Ptrace.registers(of: thread.id)
    guard let call = Syscall(registers), call.number.isOutput, (0...2).contains(call.fd),
      stopAtOutput(call.fd, of: thread)
    else { return false }
    // Installing the notification filter would give this thread's new filter to the other threads.
    eddy_notifications_forgo(thread.id)
    guard Ptrace.repeatCall(of: thread.id, call) else { return false }
    kernel.continueWriting(call, after: max(0, Int(Int64(bitPattern: registers.rax))), by: thread)
    return true
  }

  /// Leaves a thread asleep in the open(2) of a FIFO, because the other end can be opened only while the thread is there.
  /// The thread stops when the call returns. Returns any other stop that comes first.
  private func leaveOpeningFIFO(_ thread: VirtualThread) -> Ptrace.Stop? {
    if let other = Ptrace.stop(thread.id) { return other }
    // The call is restarted, with a stop at its entry.
    Ptrace.runToCallEnd(thread.id)
    let entry = waitForStop(of: thread)
    guard case .callReturned = entry else { return entry }
    Ptrace.runToCallEnd(thread.id)
    guard eddy_thread_is_asleep(thread.process.id, thread.id) else { return waitForStop(of: thread) }
    wakeUps.fifoOpeners.append(thread)
    return nil
  }
}
