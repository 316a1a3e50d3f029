package import EddyTiming

// MARK: - The clock page

extension Kernel {
  /// The node's monotonic clock, in nanoseconds.
  private var nodeTime: Int { clock.monotonic.local(now).nanoseconds }

  /// The content of a process's clock page at this instant.
  ///
  /// - Parameter lastReading: The process's last reading. A clock that is ahead of the node does not go back.
  package func clockPage(of process: VirtualProcess, lastReading: Int) -> ClockPage {
    var page = ClockPage()
    page.now = max(nodeTime, lastReading)
    page.limit = nodeTime + (isInClockLoop(process) ? ClockPage.maximumLead : ClockPage.loopThreshold)
    page.step = clockStep(of: process)
    page.wall = clock.wall
    page.countdowns = freshCountdowns
    return page
  }

  /// The number of locks varies with the time. Otherwise a loop with nested locks might always stop while it holds one.
  private var freshCountdowns: ClockPage.Countdowns {
    let multiplier: UInt64 = 0x9E37_79B9_7F4A_7C15
    var hash: UInt64 = UInt64(truncatingIfNeeded: now.nanoseconds) &* multiplier
    hash ^= hash >> 32
    hash &*= multiplier
    var countdowns = ClockPage.Countdowns()
    countdowns.locks += Int(hash >> 52)
    return countdowns
  }

  /// Writes the current time into the clock page of the process that runs next.
  package func updateClock(of process: VirtualProcess) {
    if process !== lastRunner { takeOverClock(for: process) }
    guard process.hasClockPage, process.clockUpdateTime != now else { return }
    process.clockUpdateTime = now
    let page = clockPage(of: process, lastReading: lastReading(of: process))
    if let shared = process.sharedClock {
      shared.page.pointee = page
    } else {
      host.store(page, at: ClockPage.address, of: process)
    }
  }

  /// A host has one clock, so a process must not read an earlier time than another one has.
  private func takeOverClock(for process: VirtualProcess) {
    noteLastReading()
    lastRunner = process
    if latestReading > max(nodeTime, lastReading(of: process)) { setLastReading(latestReading, process) }
  }

  /// After a reboot, the readings of the earlier clock mean nothing.
  package func setMonotonicClock(_ monotonic: SkewedClock) {
    (clock.monotonic, lastRunner, latestReading) = (monotonic, nil, 0)
  }

  /// Called before the last process that has run loses its clock page.
  func noteLastReading() {
    if let lastRunner = lastRunner.take() { latestReading = max(latestReading, lastReading(of: lastRunner)) }
  }

  /// The wall time for a change of a file, which takes long enough for the next change to be later.
  package func takeFileTime(for process: VirtualProcess) -> Int {
    let reading: Int = monotonicTime(of: process)
    setLastReading(reading + ClockPage.wallStep, process)
    return reading + clock.wall
  }

  package func resetCountdowns(of process: VirtualProcess) {
    if let shared = process.sharedClock {
      shared.page.pointee.countdowns = freshCountdowns
    } else if process.hasClockPage, let offset = MemoryLayout<ClockPage>.offset(of: \.countdowns) {
      host.store(freshCountdowns, at: ClockPage.address + UInt64(offset), of: process)
    }
  }

  /// Whether a process has taken so many locks without a system call that it may be polling under a lock.
  package func isInLockLoop(_ process: VirtualProcess) -> Bool {
    let page =
      process.sharedClock?.page.pointee ?? host.load(ClockPage.self, at: ClockPage.address, of: process)
    return page.map { $0.countdowns.locks <= 0 } ?? false
  }

  func monotonicTime(of process: VirtualProcess) -> Int { max(lastReading(of: process), nodeTime) }

  private func lastReading(of process: VirtualProcess) -> Int {
    if let shared = process.sharedClock { return shared.page.pointee.now }
    guard process.hasClockPage else { return process.clock.now }
    return host.load(Int.self, at: ClockPage.address, of: process) ?? 0
  }

  private func setLastReading(_ reading: Int, _ process: VirtualProcess) {
    if let shared = process.sharedClock {
      shared.page.pointee.now = reading
    } else if process.hasClockPage {
      host.store(reading, at: ClockPage.address, of: process)
    } else {
      process.clock.now = reading
    }
  }

  private func isInClockLoop(_ process: VirtualProcess) -> Bool { process.clockLoopTime == now }

  /// The nanoseconds by which a read advances a process's clock.
  private func clockStep(of process: VirtualProcess) -> Int {
    isInClockLoop(process) ? ClockPage.loopStep : ClockPage.step
  }
}

// MARK: - Deadlines

extension Kernel {
  /// The default timer slack of Linux in nanoseconds (`PR_SET_TIMERSLACK`).
  private static let timerSlack = 50_000

  /// Rounds a deadline up to a multiple of the timer slack, counted from the process's exec.
  ///
  /// A program computes a deadline from a clock reading, and its earlier reads have advanced the clock by a few nanoseconds.
  /// Rounding hides the number of those reads, which depends on what else is installed.
  func addSlack(to deadline: Instant, _ process: VirtualProcess) -> Instant {
    guard deadline > now else { return now }
    let excess = (deadline - process.execTime).nanoseconds % Self.timerSlack
    return excess <= 0 ? deadline : deadline + .nanoseconds(Self.timerSlack - excess)
  }

  /// The virtual time at which a process's clock has advanced by `nanoseconds`.
  func deadline(in nanoseconds: Int, _ process: VirtualProcess) -> Instant {
    deadline(at: monotonicTime(of: process) + min(nanoseconds, TimeValue.longest), isWallClock: false)
  }

  /// The virtual time at which a clock of the node shows `reading`.
  func deadline(at reading: Int, isWallClock: Bool) -> Instant {
    let local = Instant(nanoseconds: isWallClock ? max(0, reading - clock.wall) : reading)
    // A drifting clock maps a distant reading to the last instant, to which nothing can be added.
    return min(clock.monotonic.virtual(local), Instant(nanoseconds: 2 * TimeValue.longest))
  }

  func nanoseconds(until deadline: Instant, _ process: VirtualProcess) -> Int {
    max(0, clock.monotonic.local(deadline).nanoseconds - monotonicTime(of: process))
  }

  /// Moves the wall clock. Calls and timers that wait for a wall time become due earlier or later.
  package func moveWallClock(by nanoseconds: Int, of processes: [VirtualProcess]) {
    clock.wall += nanoseconds
    for process in processes {
      process.clockUpdateTime = nil
      for thread in process.threads {
        guard let wallDeadline = thread.blocked?.wallDeadline, let timer = thread.blocked?.timer else {
          continue
        }
        let deadline = deadline(at: wallDeadline, isWallClock: true)
        thread.blocked?.deadline = deadline
        events.reschedule(timer, at: addSlack(to: deadline, process))
      }
      moveWallClockTimers(of: process)
    }
  }
}

// MARK: - Reading clocks

extension Kernel {
  /// clock_gettime(2), clock_getres(2), gettimeofday(2) and time(2).
  func readClock(_ call: Syscall, _ thread: VirtualThread) -> Decision {
    let process = thread.process
    let arguments = ClockArguments(call)
    guard let id = arguments.clock else { return .fail(.EINVAL) }
    if call.number == .clock_getres {
      if arguments.result != 0 { host.store(TimeValue(nanoseconds: 1), at: arguments.result, of: process) }
      return .emulate(0)
    }
    if id == .cpuTime {
      // A loop that reads only this clock must let other threads run too.
      let step: Int = thread.spinCount < Self.spinLimit ? 1_000 : Self.spinPause.nanoseconds
      let decision: Decision = store(queryCPUTime(of: process, step: step), for: call, process)
      return decision == .emulate(0) ? spin(call, thread, returning: 0) : decision
    }
    let reading = monotonicTime(of: process)
    let lead = reading - nodeTime
    // A thread that has slept gets its reading, even if another thread has used up the lead again.
    if lead >= ClockPage.maximumLead, !thread.isExpired {
      let end = max(now, deadline(at: reading, isWallClock: false))
      process.clockLoopTime = end
      spendCPUTime(ClockPage.maximumLead, in: process)
      return block(call, thread, on: .sleep, until: end, hasSlack: false)
    }
    if lead >= ClockPage.loopThreshold, !isInClockLoop(process) {
      process.clockLoopTime = now
      process.clockUpdateTime = nil
      updateClock(of: process)
    }
    let isPreciseDate: Bool = id == .realtime && call.number != .time
    setLastReading(reading + clockStep(of: process) + (isPreciseDate ? ClockPage.wallStep : 0), process)
    return store(id == .realtime ? reading + clock.wall : reading, for: call, process)
  }

  private func store(_ reading: Int, for call: Syscall, _ process: VirtualProcess) -> Decision {
    let arguments = ClockArguments(call)
    switch call.number {
    case .time:
      let seconds = reading / 1_000_000_000
      return arguments.result == 0 || host.store(seconds, at: arguments.result, of: process)
        ? .emulate(seconds) : .fail(.EFAULT)
    case .gettimeofday:
      if arguments.timezone != 0 { host.store(0, at: arguments.timezone, of: process) }
      if arguments.result == 0 { return .emulate(0) }
      return host.returning(TimeValue(timevalOf: reading), at: arguments.result, of: process)
    default: return host.returning(TimeValue(nanoseconds: reading), at: arguments.result, of: process)
    }
  }

  /// The result of `rdtsc`, and how long the thread must sleep first. The counter counts the nanoseconds of the monotonic clock.
  ///
  /// Each read costs a signal in real time. So in a thread that spins on the counter, a read takes longer and longer, up to
  /// about that real cost.
  package func readTimeStampCounter(by thread: VirtualThread) -> (value: Int, delay: Duration?) {
    let spinThreshold = 1_000
    let longestStep = 20_000
    thread.counterReadCount += 1
    let excess = max(0, thread.counterReadCount - spinThreshold)
    let reading = monotonicTime(of: thread.process) + min(longestStep, ClockPage.loopStep * (1 + excess))
    setLastReading(reading, thread.process)
    let isFarAhead = excess > 0 && reading - nodeTime >= Self.shortestSleep
    return (reading, isFarAhead ? deadline(at: reading, isWallClock: false) - now : nil)
  }
}

// MARK: - Sleeping

extension Kernel {
  /// The shortest relative sleep in nanoseconds, as on a kernel without high-resolution timers. Go's runtime monitor sleeps
  /// for 20 µs at a time, and each sleep costs a stop.
  private static let shortestSleep = 1_000_000

  /// nanosleep(2) and clock_nanosleep(2).
  func sleep(_ call: Syscall, _ thread: VirtualThread) -> Decision {
    if thread.isExpired { return .emulate(0) }
    let arguments = SleepArguments(call)
    return .catching { () throws(ErrorNumber) in
      let time = try host.timespec(at: arguments.request, of: thread.process)
      if thread.process.isParallelGo, time == GoRuntime.stealDelay { return yield(thread) }
      let isWallClock = arguments.isAbsolute && arguments.clock == .realtime
      let end =
        arguments.isAbsolute
        ? deadline(at: time, isWallClock: isWallClock)
        : deadline(in: time == 0 ? 0 : max(time, Self.shortestSleep), thread.process)
      if end <= now, arguments.isAbsolute || time == 0 { return yield(thread) }
      return block(call, thread, on: .sleep, until: end, wallDeadline: isWallClock ? time : nil)
    }
  }

  /// Stores the remaining time of a sleep that a signal interrupts.
  func storeRemainingSleep(of blocked: BlockedCall, _ process: VirtualProcess) {
    let arguments = SleepArguments(blocked.call)
    guard arguments.remain != 0, !arguments.isAbsolute, let deadline = blocked.deadline else { return }
    host.store(
      TimeValue(nanoseconds: nanoseconds(until: deadline, process)), at: arguments.remain, of: process)
  }
}
