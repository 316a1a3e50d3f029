import EddyTiming

// MARK: - Interval timers

extension Kernel {
  /// Returns the number of expirations that are due, and arms the timer for its next expiration.
  private func takeExpirations(_ timer: inout IntervalTimer, _ event: Event, _ process: VirtualProcess)
    -> UInt64
  {
    guard let deadline = timer.deadline, deadline <= now else { return 0 }
    timer.event = nil
    guard timer.interval > .zero else {
      timer.deadline = nil
      return 1
    }
    let count = (now - deadline).nanoseconds / timer.interval.nanoseconds + 1
    let next = deadline + .nanoseconds(count * timer.interval.nanoseconds)
    timer.deadline = next
    timer.wallDeadline = timer.wallDeadline.map { $0 + count * timer.interval.nanoseconds }
    timer.event = events.insert(event, at: addSlack(to: next, process))
    return UInt64(count)
  }

  /// - Parameter deadline: Nil to disarm the timer.
  private func arm(
    _ timer: inout IntervalTimer, _ event: Event, at deadline: Instant?, wallDeadline: Int? = nil,
    interval: Int,
    _ process: VirtualProcess
  ) {
    if let old = timer.event.take() {
      events.remove(old)
      if case .alarm = event, deadline == nil, timer.interval == .zero { meet(.unexpiredTimer) }
    }
    timer.deadline = deadline
    timer.wallDeadline = wallDeadline
    timer.interval = .nanoseconds(interval)
    timer.event = deadline.map { events.insert(event, at: addSlack(to: $0, process)) }
  }

  /// The nanoseconds until a timer expires. 0 if the timer is disarmed.
  private func remaining(_ timer: IntervalTimer) -> Int {
    timer.deadline.map { max(1, ($0 - now).nanoseconds) } ?? 0
  }

  /// timer_settime(2) and timerfd_settime(2).
  private func setTime(
    _ timer: inout IntervalTimer, _ event: Event, _ arguments: TimerArguments, isWallClock: Bool,
    _ process: VirtualProcess
  ) throws(ErrorNumber) {
    guard let time = host.load(IntervalTimerValue.self, at: arguments.newValue, of: process) else {
      throw .EFAULT
    }
    guard let value = time.value.nanoseconds, let interval = time.interval.nanoseconds else { throw .EINVAL }
    if arguments.oldValue != 0 { storeTime(of: timer, at: arguments.oldValue, process) }
    let end =
      arguments.isAbsolute ? deadline(at: value, isWallClock: isWallClock) : deadline(in: value, process)
    let wallDeadline = arguments.isAbsolute && isWallClock ? value : nil
    arm(&timer, event, at: value == 0 ? nil : end, wallDeadline: wallDeadline, interval: interval, process)
  }

  private func storeTime(of timer: IntervalTimer, at address: UInt64, _ process: VirtualProcess) {
    let time = IntervalTimerValue(
      interval: TimeValue(nanoseconds: timer.interval.nanoseconds),
      value: TimeValue(nanoseconds: remaining(timer)))
    host.store(time, at: address, of: process)
  }

  /// Reschedules the timers that wait for a wall time, after the wall clock has jumped.
  func moveWallClockTimers(of process: VirtualProcess) {
    func move(_ timer: inout IntervalTimer) {
      guard let wallDeadline = timer.wallDeadline, let event = timer.event else { return }
      let deadline = deadline(at: wallDeadline, isWallClock: true)
      timer.deadline = deadline
      events.reschedule(event, at: addSlack(to: deadline, process))
    }
    for id in process.posixTimers.keys.sorted() { move(&process.posixTimers[id]!.timer) }
    for fd in process.timerfds.keys.sorted() { move(&process.timerfds[fd]!.timer) }
  }

  /// Disarms all timers of a process that has exited.
  func removeTimers(of process: VirtualProcess) {
    let signalTimers: [IntervalTimer] = [process.alarm] + process.posixTimers.values.map(\.timer)
    if signalTimers.contains(where: { $0.event != nil }) { meet(.unexpiredTimer) }
    if let event = process.alarm.event.take() { events.remove(event) }
    removePosixTimers(of: process)
    // Any order: each timer has a separate event.
    for timerfd in process.timerfds.values { if let event = timerfd.timer.event { events.remove(event) } }
    process.timerfds = [:]
  }
}

// MARK: - alarm and setitimer

extension Kernel {
  func expireAlarm(of process: VirtualProcess) {
    guard takeExpirations(&process.alarm, .alarm(process), process) > 0 else { return }
    host.send(TimerSignal(number: SIGALRM), to: process)
    deliverSignals(to: process)
  }

  func alarm(_ call: Syscall, _ process: VirtualProcess) -> Decision {
    // Linux rounds the remaining time to the nearest second, but never to zero.
    let nanoseconds = remaining(process.alarm)
    let seconds = nanoseconds == 0 ? 0 : max(1, (nanoseconds + 500_000_000) / 1_000_000_000)
    let end = call.alarmSeconds == 0 ? nil : deadline(in: call.alarmSeconds * 1_000_000_000, process)
    arm(&process.alarm, .alarm(process), at: end, interval: 0, process)
    return .emulate(seconds)
  }

  /// setitimer(2) and getitimer(2).
  func intervalTimer(_ call: Syscall, _ process: VirtualProcess) -> Decision {
    let arguments = TimerArguments(call)
    guard (ITIMER_REAL...ITIMER_PROF).contains(arguments.timer) else { return .fail(.EINVAL) }
    let signal: Int32? =
      arguments.timer == ITIMER_REAL ? nil : arguments.timer == ITIMER_PROF ? SIGPROF : SIGVTALRM
    // A program may compute until the timer has run out.
    if let signal, process.cpuTimers[signal] != nil { spendCPUTime(Self.spinPause.nanoseconds, in: process) }
    if arguments.oldValue != 0 {
      let timer: CPUTimer? = signal.flatMap { process.cpuTimers[$0] }
      let (interval, value): (Int, Int) =
        signal == nil
        ? (process.alarm.interval.nanoseconds, remaining(process.alarm))
        : (timer?.interval ?? 0, timer.map { $0.deadline - process.cpuTime } ?? 0)
      let old = IntervalTimerValue(
        interval: TimeValue(timevalOf: interval), value: TimeValue(timevalOf: value))
      guard host.store(old, at: arguments.oldValue, of: process) else { return .fail(.EFAULT) }
    }
    guard call.number == .setitimer else { return .emulate(0) }
    guard let new = host.load(IntervalTimerValue.self, at: arguments.newValue, of: process) else {
      return .fail(.EFAULT)
    }
    guard let value = new.value.timevalNanoseconds, let interval = new.interval.timevalNanoseconds else {
      return .fail(.EINVAL)
    }
    if let signal {
      if value > 0 { meet(.cpuTime) }
      process.cpuTimers[signal] =
        value == 0 ? nil : CPUTimer(deadline: process.cpuTime + value, interval: interval)
      return .emulate(0)
    }
    arm(
      &process.alarm, .alarm(process), at: value == 0 ? nil : deadline(in: value, process),
      interval: interval, process)
    return .emulate(0)
  }
}

// MARK: - POSIX timers

extension Kernel {
  func createPosixTimer(_ call: Syscall, _ process: VirtualProcess) -> Decision {
    let arguments = TimerCreationArguments(call)
    let id = process.nextPosixTimer
    var signal: TimerSignal? = TimerSignal(number: SIGALRM, value: UInt64(id))
    if arguments.sevp != 0 {
      guard let event = host.load(TimerCreationArguments.SignalEvent.self, at: arguments.sevp, of: process)
      else {
        return .fail(.EFAULT)
      }
      switch event.notify {
      case SIGEV_NONE: signal = nil
      case SIGEV_SIGNAL: signal = TimerSignal(number: event.signal, value: event.value)
      case SIGEV_THREAD_ID:
        signal = TimerSignal(number: event.signal, value: event.value, thread: event.thread)
      default: return .fail(.EINVAL)
      }
    }
    // No CPU time passes, so a CPU-time timer never fires.
    if arguments.clock == .cpuTime { signal = nil }
    guard host.store(id, at: arguments.timerid, of: process) else { return .fail(.EFAULT) }
    process.nextPosixTimer += 1
    process.posixTimers[id] = PosixTimer(signal: signal, isWallClock: arguments.clock == .realtime)
    return .emulate(0)
  }

  /// timer_settime(2), timer_gettime(2), timer_getoverrun(2) and timer_delete(2).
  func posixTimer(_ call: Syscall, _ process: VirtualProcess) -> Decision {
    let arguments = TimerArguments(call)
    let id = arguments.timer
    guard var posix = process.posixTimers[id] else { return .fail(.EINVAL) }
    return .catching { () throws(ErrorNumber) in
      switch call.number {
      case .timer_delete: removePosixTimer(id, of: process)
      case .timer_gettime: storeTime(of: posix.timer, at: arguments.oldValue, process)
      case .timer_settime:
        try setTime(
          &posix.timer, .posixTimer(process, id), arguments, isWallClock: posix.isWallClock, process)
        process.posixTimers[id] = posix
      // A timer has no overruns, because each expiration is delivered at once.
      default: break
      }
      return .emulate(0)
    }
  }

  func removePosixTimers(of process: VirtualProcess) {
    for id in process.posixTimers.keys.sorted() { removePosixTimer(id, of: process) }
  }

  private func removePosixTimer(_ id: Int32, of process: VirtualProcess) {
    if let event = process.posixTimers.removeValue(forKey: id)?.timer.event { events.remove(event) }
  }

  func expirePosixTimer(_ id: Int32, of process: VirtualProcess) {
    guard var posix = process.posixTimers[id] else { return }
    let count = takeExpirations(&posix.timer, .posixTimer(process, id), process)
    process.posixTimers[id] = posix
    guard count > 0, let signal = posix.signal else { return }
    host.send(signal, to: process)
    deliverSignals(to: process)
  }
}

// MARK: - timerfd

// The real timerfd only shows readiness to poll(2) and epoll(7). The model keeps the time and counts the expirations.
extension Kernel {
  func createdTimerfd(_ fd: Int32, _ call: Syscall, _ process: VirtualProcess) {
    // An earlier timerfd with the same number has been closed.
    if let event = process.timerfds[fd]?.timer.event { events.remove(event) }
    process.timerfds[fd] = Timerfd(isWallClock: TimerCreationArguments(call).clock == .realtime)
  }

  /// timerfd_settime(2) and timerfd_gettime(2).
  func timerfd(_ call: Syscall, _ thread: VirtualThread) -> Decision {
    let process = thread.process
    let arguments = TimerArguments(call)
    guard host.inspect(call.fd, forWriting: false, by: thread)?.kind == .timerfd else { return .passThrough }
    var timerfd = process.timerfds[call.fd] ?? Timerfd()
    if call.number == .timerfd_gettime {
      storeTime(of: timerfd.timer, at: arguments.oldValue, process)
      return .emulate(0)
    }
    return .catching { () throws(ErrorNumber) in
      try setTime(
        &timerfd.timer, .timerfd(process, call.fd), arguments, isWallClock: timerfd.isWallClock, process)
      if timerfd.expirations > 0 { host.setTimer(call.fd, of: process, isDue: false) }
      timerfd.expirations = 0
      process.timerfds[call.fd] = timerfd
      return .emulate(0)
    }
  }

  func expireTimerfd(_ fd: Int32, of process: VirtualProcess) {
    guard var timerfd = process.timerfds[fd] else { return }
    let count = takeExpirations(&timerfd.timer, .timerfd(process, fd), process)
    if timerfd.expirations == 0, count > 0 { host.setTimer(fd, of: process, isDue: true) }
    timerfd.expirations += count
    process.timerfds[fd] = timerfd
    recheck([process])
  }

  /// Reads the number of expirations. Nil if there are none, or if the timer was set through a duplicate of the descriptor.
  func readTimerfd(_ call: Syscall, _ process: VirtualProcess) -> Decision? {
    guard call.number == .read, let count = process.timerfds[call.fd]?.expirations, count > 0 else {
      return nil
    }
    let size = MemoryLayout.size(ofValue: count)
    guard call.io.count >= size else { return .fail(.EINVAL) }
    guard host.store(count, at: call.io.address, of: process) else { return .fail(.EFAULT) }
    process.timerfds[call.fd]?.expirations = 0
    host.setTimer(call.fd, of: process, isDue: false)
    return .emulate(size)
  }
}
