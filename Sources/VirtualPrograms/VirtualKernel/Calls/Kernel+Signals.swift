import EddyTiming

extension Kernel {
  /// The signal that glibc and Go send to each thread of a process whose user changes.
  private static let changeOfUser = 33

  func signalCall(_ call: Call, _ thread: VirtualThread) -> Decision {
    switch call.number {
    case .rt_sigaction:
      rememberHandler(call, thread.process)
      return .make
    case .pause: return waitForSignal(call, thread, blocked: nil)
    case .rt_sigsuspend:
      let mask = machine.load(UInt64.self, at: call.arguments[0], of: thread.process)
      return waitForSignal(call, thread, blocked: mask)
    case .rt_sigtimedwait: return takeSignal(call, thread)
    default:
      signalled()
      return .make
    }
  }

  /// Records whether a signal's handler restarts calls (SA_RESTART), and the action at SIGSEGV.
  private func rememberHandler(_ call: Call, _ process: VirtualProcess) {
    let signal = call.int(0)
    // The kernel's struct sigaction: the handler, then the flags.
    guard call.arguments[1] != 0, (1...64).contains(signal),
      let action = machine.load(SignalAction.self, at: call.arguments[1], of: process)
    else { return }
    if signal == SignalAction.fault { process.faultAction = action }
    let restarts: UInt64 = 0x1000_0000
    let bit: UInt64 = 1 << UInt64(signal - 1)
    if action.flags & restarts != 0 {
      process.restartingSignals |= bit
    } else {
      process.restartingSignals &= ~bit
    }
  }

  /// pause(2) and sigsuspend(2): the real kernel answers once a signal waits.
  private func waitForSignal(_ call: Call, _ thread: VirtualThread, blocked: UInt64?) -> Decision {
    let sets = machine.signals(of: thread)
    let blocked = blocked ?? sets.blocked
    if sets.caughtSignal(blocked: blocked) != nil || sets.hasDefaultAction(blocked: blocked) { return .make }
    return hold(call, thread, .signal(blocked: blocked))
  }

  /// rt_sigtimedwait(2).
  private func takeSignal(_ call: Call, _ thread: VirtualThread) -> Decision {
    let wanted = machine.load(UInt64.self, at: call.arguments[0], of: thread.process) ?? 0
    if machine.signals(of: thread).pending & wanted != 0 { return .make }
    if isOver(thread) { return failure(.tryAgain) }
    let timeout = timespec(call.arguments[2], thread.process)
    if timeout == 0 { return .make }
    return hold(
      call, thread, .signal(blocked: ~wanted), until: timeout.map { deadline(in: $0, thread.process) })
  }

  /// Resumes the threads that a signal interrupts. The first thread that does not block it runs its handler.
  ///
  /// For a process that may have got a signal while its threads were held.
  package func deliverSignals(to process: VirtualProcess) {
    // A signal of the process is taken by one thread.
    var taken: UInt64 = 0
    for thread in process.threads {
      guard let hold = thread.hold else { continue }
      let sets = machine.signals(of: thread)
      if case .signal(let blocked) = hold.cause {
        // sigtimedwait takes blocked signals, which need no handler.
        let isTaken = hold.call.number == .rt_sigtimedwait && sets.pending & ~(blocked ?? 0) != 0
        let mask = blocked ?? sets.blocked
        if isTaken || sets.caughtSignal(blocked: mask) != nil || sets.hasDefaultAction(blocked: mask) {
          resume(thread, .make)
        }
        continue
      }
      let blocked = hold.signalMask ?? sets.blocked
      if sets.hasDefaultAction(blocked: blocked) {
        return resume(thread, hold.movedCount > 0 ? .complete(hold.movedCount) : .make)
      }
      guard let signal = sets.caughtSignal(blocked: blocked | taken) else { continue }
      if signal != Self.changeOfUser { taken |= 1 << UInt64(signal - 1) }
      // The real kernel exchanges the masks, and runs the handler.
      if hold.signalMask != nil { resume(thread, .make) } else { interrupt(thread, hold, by: signal) }
    }
    // A thread may wait for a descriptor of blocked signals.
    if process.hasSignalDescriptors { recheck(process) }
  }

  /// The signals that a call blocks while it waits, if it names them.
  func signalMask(of call: Call, _ process: VirtualProcess) -> UInt64? {
    var address: UInt64 = 0
    switch call.number {
    case .ppoll: address = call.arguments[3]
    case .epoll_pwait, .epoll_pwait2: address = call.arguments[4]
    case .pselect6:
      // The address and the size of the set.
      if call.arguments[5] != 0 { address = machine.words(2, at: call.arguments[5], of: process)?[0] ?? 0 }
    default: return nil
    }
    return address == 0 ? nil : machine.load(UInt64.self, at: address, of: process)
  }

  /// Whether the mask of a call unblocks a pending signal. The real kernel then makes the call, which does not wait.
  func isInterrupted(_ call: Call, _ thread: VirtualThread) -> Bool {
    guard let mask = thread.hold == nil ? signalMask(of: call, thread.process) : thread.hold?.signalMask
    else {
      return false
    }
    let sets = machine.signals(of: thread)
    return sets.caughtSignal(blocked: mask) != nil || sets.hasDefaultAction(blocked: mask)
  }

  /// Ends a held call because of a signal, as signal(7) says for each call.
  private func interrupt(_ thread: VirtualThread, _ hold: Hold, by signal: Int) {
    let restarts = thread.process.restartingSignals >> UInt64(signal - 1) & 1 != 0
    if hold.movedCount > 0 { return resume(thread, .complete(hold.movedCount)) }
    if case .fruitless(let result) = hold.cause { return resume(thread, .complete(result)) }
    switch hold.call.number {
    case .nanosleep, .clock_nanosleep:
      storeRest(of: hold, thread)
      resume(thread, .complete(-ErrorNumber.interrupted.rawValue))
    case .read, .readv, .write, .writev, .accept, .accept4, .recvfrom, .recvmsg, .sendto, .sendmsg, .connect,
      .wait4,
      .waitid, .splice, .tee, .sendfile, .futex, .sendmmsg, .recvmmsg, .flock, .fcntl,
      .mq_timedsend,
      .mq_timedreceive:
      let canRestart = restarts && (hold.deadline == nil || hold.cause == .others && hold.wallReading != nil)
      resume(thread, canRestart ? .restart : .complete(-ErrorNumber.interrupted.rawValue))
    case .poll, .ppoll, .select, .pselect6, .epoll_wait, .epoll_pwait, .epoll_pwait2, .semop, .semtimedop,
      .msgsnd, .msgrcv:
      storeTimeoutLeft(thread)
      resume(thread, .complete(-ErrorNumber.interrupted.rawValue))
    default: resume(thread, .restart)
    }
  }

  /// Ends the held calls that do not survive when their process is stopped and continued, as signal(7) lists them. A call
  /// that has moved some of its bytes returns their number.
  package func interruptByStop(_ process: VirtualProcess) {
    for thread in process.threads where !thread.isQueued {
      guard let hold = thread.hold else { continue }
      if case .fruitless = hold.cause { continue }
      let fails =
        switch hold.call.number {
        case .epoll_wait, .epoll_pwait, .epoll_pwait2, .rt_sigtimedwait, .semop, .semtimedop: true
        // Those of a socket with a timeout.
        case .connect, .sendmmsg: hold.deadline != nil
        default: hold.call.number.waitsForDescriptor && hold.deadline != nil
        }
      if hold.movedCount > 0 {
        resume(thread, .complete(hold.movedCount))
      } else if fails {
        resume(thread, .complete(-ErrorNumber.interrupted.rawValue))
      }
    }
  }
}
