import EddyTiming

// Linux delivers signals. The model only ends the blocked calls that a signal interrupts.

extension Kernel {
  /// `SIGSETXID`, which glibc and Go send to every thread of a process whose user changes.
  private static let setxidSignal: Int32 = 33

  /// kill(2) and its variants. The call is observed if it may stop a process, or end a stop.
  func sendSignal(_ call: Syscall) -> Decision {
    didSignal()
    let signal: Int32 = call.sentSignal ?? 0
    let mayEndStop = !stoppedProcesses.isEmpty && (signal == SIGCONT || signal == SIGKILL)
    return mayEndStop || SignalSets.stopSignals.contains(signal) ? .observe : .passThrough
  }

  /// Records whether a handler has `SA_RESTART`, and the actions for `SIGSEGV` and `SIGTRAP`.
  func sigaction(_ call: Syscall, _ process: VirtualProcess) -> Decision {
    let (signal, address) = call.sigaction
    guard address != 0, (1...64).contains(signal),
      let action = host.load(SignalAction.self, at: address, of: process)
    else { return .passThrough }
    if signal == SIGSEGV || signal == SIGTRAP { process.faultActions[signal] = action }
    if action.flags & SA_RESTART != 0 {
      process.restartingSignals |= SignalSets.bit(signal)
    } else {
      process.restartingSignals &= ~SignalSets.bit(signal)
    }
    return .passThrough
  }

  /// pause(2) and sigsuspend(2). Linux runs the call once a signal is pending.
  func sigsuspend(_ call: Syscall, _ thread: VirtualThread) -> Decision {
    let given =
      call.number == .pause ? nil : host.load(UInt64.self, at: call.signalWait.set, of: thread.process)
    let signals = host.signals(of: thread)
    let mask = given ?? signals.blocked
    return signals.interrupts(blocked: mask) ? .passThrough : block(call, thread, on: .signal(mask: mask))
  }

  func sigtimedwait(_ call: Syscall, _ thread: VirtualThread) -> Decision {
    let wanted = host.load(UInt64.self, at: call.signalWait.set, of: thread.process) ?? 0
    if host.signals(of: thread).pending & wanted != 0 { return .passThrough }
    if thread.isExpired { return .fail(.EAGAIN) }
    let timeout = nanoseconds(of: .timespec(call.signalWait.timeout), thread.process)
    return timeout == 0 ? .passThrough : block(call, thread, on: .signal(mask: ~wanted), timeout: timeout)
  }

  /// Whether a process would get a signal if it were PID 1: it has a handler, or blocks the signal in order to wait for it.
  package func handles(_ signal: Int32, in process: VirtualProcess) -> Bool {
    guard let thread = process.threads.first else { return false }
    let signals = host.signals(of: thread)
    let handled: UInt64 = signals.caught | signals.blocked
    return handled & SignalSets.bit(signal) != 0
  }

  /// Sends a stop signal from outside the node; SIGTERM if it is nil.
  package func terminate(_ process: VirtualProcess, with signal: Int32?) {
    host.send(TimerSignal(number: signal ?? SIGTERM), to: process)
    didSignal()
    deliverSignals(to: process)
  }

  /// Resumes the blocked threads that a pending signal interrupts. The first thread that does not block a signal handles it.
  package func deliverSignals(to process: VirtualProcess) {
    guard !process.isStopped else { return }
    // Only one thread handles a signal that was sent to the process.
    var claimed: UInt64 = 0
    for thread in process.threads {
      guard let blocked = thread.blocked else { continue }
      let signals = host.signals(of: thread)
      if case .signal(let mask) = blocked.cause {
        // sigtimedwait(2) accepts signals that have no handler.
        let isAccepted = blocked.call.number == .rt_sigtimedwait && signals.pending & ~mask != 0
        if isAccepted || signals.interrupts(blocked: mask) { resume(thread, .passThrough) }
        continue
      }
      let mask = blocked.signalMask ?? signals.blocked
      if signals.hasDefaultAction(blocked: mask) {
        return resume(
          thread, blocked.transferredCount > 0 ? .emulate(blocked.transferredCount) : .passThrough)
      }
      guard let signal = signals.caughtSignal(blocked: mask | claimed) else { continue }
      if signal != Self.setxidSignal { claimed |= SignalSets.bit(signal) }
      // If the call has a signal mask, only Linux can install the mask and run the handler.
      resume(thread, blocked.signalMask != nil ? .passThrough : interrupt(thread, blocked, by: signal))
    }
    if process.hasSignalfd { recheck([process]) }
  }

  /// The signal mask that a call installs while it waits.
  func signalMask(of call: Syscall, _ process: VirtualProcess) -> UInt64? {
    let address: UInt64? =
      switch PollArguments(call)?.signalMask {
      case .at(let address): address
      case .behind(let pair): pair == 0 ? nil : host.load(UInt64.self, at: pair, of: process)
      case .some(.none), nil: nil
      }
    guard let address, address != 0 else { return nil }
    return host.load(UInt64.self, at: address, of: process)
  }

  /// Whether the signal mask of a call unblocks a pending signal. Linux then fails the call without blocking.
  func unblocksPendingSignal(_ call: Syscall, _ thread: VirtualThread) -> Bool {
    let mask = thread.blocked == nil ? signalMask(of: call, thread.process) : thread.blocked?.signalMask
    return mask.map { host.signals(of: thread).interrupts(blocked: $0) } ?? false
  }

  /// How a blocked call ends when a signal handler runs.
  private func interrupt(_ thread: VirtualThread, _ blocked: BlockedCall, by signal: Int32) -> Resumption {
    if blocked.transferredCount > 0 { return .emulate(blocked.transferredCount) }
    if case .spinning(let result) = blocked.cause { return .emulate(result) }
    switch blocked.call.number.traits.interruption {
    case .transparent: return .restart
    case .restartable:
      // A timeout prevents the restart, except for the absolute timeout of a message queue.
      let mayRestart = blocked.deadline == nil || blocked.cause == .retry && blocked.wallDeadline != nil
      if mayRestart, thread.process.restartingSignals & SignalSets.bit(signal) != 0 { return .restart }
    case .fails where blocked.cause == .sleep: storeRemainingSleep(of: blocked, thread.process)
    case .fails: storeRemainingTimeout(thread)
    }
    return .emulate(ErrorNumber.EINTR.result)
  }

  /// Ends the blocked calls that fail when their process is stopped and continued, as listed in signal(7). A call that has
  /// transferred some bytes returns their number.
  package func interruptByStop(_ process: VirtualProcess) {
    for thread in process.threads where !thread.isQueued {
      guard let blocked = thread.blocked else { continue }
      if case .spinning = blocked.cause { continue }
      let hasSocketTimeout = blocked.deadline != nil
      let fails =
        switch blocked.call.number {
        case .epoll_wait, .epoll_pwait, .epoll_pwait2, .rt_sigtimedwait, .semop, .semtimedop: true
        case .connect, .sendmmsg: hasSocketTimeout
        default: blocked.call.number.traits.consumesReadiness && hasSocketTimeout
        }
      if blocked.transferredCount > 0 {
        resume(thread, .emulate(blocked.transferredCount))
      } else if fails {
        resume(thread, .emulate(ErrorNumber.EINTR.result))
      }
    }
  }
}
