import EddyTiming

// MARK: - Times in memory

/// struct timespec and struct timeval: two words.
struct TimeValue {
  var seconds: Int
  var rest: Int

  /// The longest wait, 36 years in nanoseconds: sums do not overflow.
  static let longest = 1 << 60

  /// The latest time, in nanoseconds since 1970: in the year 2116.
  static let latest = 1 << 62

  /// Nanoseconds of a timespec, at most ``latest``; nil if it is not valid.
  var nanoseconds: Int? { nanoseconds(perUnit: 1) }

  /// Nanoseconds of a timeval, whose rest is in microseconds.
  var nanosecondsOfMicroseconds: Int? { nanoseconds(perUnit: 1000) }

  private func nanoseconds(perUnit: Int) -> Int? {
    guard seconds >= 0, (0..<1_000_000_000 / perUnit).contains(rest) else { return nil }
    guard seconds < Self.latest / 1_000_000_000 else { return Self.latest }
    return seconds * 1_000_000_000 + rest * perUnit
  }

  init(nanoseconds: Int) {
    seconds = nanoseconds / 1_000_000_000
    rest = nanoseconds % 1_000_000_000
  }

  init(microsecondsOf nanoseconds: Int) {
    seconds = nanoseconds / 1_000_000_000
    rest = nanoseconds % 1_000_000_000 / 1000
  }
}

/// The clocks of clock_gettime(2).
enum ClockID {
  case wall, monotonic, processor

  /// Nil if there is no clock of this number.
  init?(_ number: Int32) {
    switch number {
    // CLOCK_REALTIME, its coarse form, its alarm form, CLOCK_TAI.
    case 0, 5, 8, 11: self = .wall
    // CLOCK_MONOTONIC, its raw and its coarse form, CLOCK_BOOTTIME and its alarm form.
    case 1, 4, 6, 7, 9: self = .monotonic
    // The processor time of this process, this thread, or another one.
    case 2, 3, ..<0: self = .processor
    default: return nil
    }
  }
}

// MARK: - Reading clocks

extension Kernel {
  /// The page by the node's clock alone, which the process's own reads have not advanced.
  private func clockPage(of process: VirtualProcess) -> ClockPage {
    var page = ClockPage()
    page.now = clock.monotonic.local(now).nanoseconds
    page.limit = page.now + (isReadingInLoop(process) ? ClockPage.lead : ClockPage.patience)
    page.step = readingStep(of: process)
    page.wall = clock.wall
    return page
  }

  /// The page of a process's clock at this instant. A clock that is ahead stays where it is.
  ///
  /// - Parameter before: The reading that the process has had.
  package func clockPage(of process: VirtualProcess, before: Int) -> ClockPage {
    var page = clockPage(of: process)
    page.now = max(page.now, before)
    return page
  }

  /// The clock's reading in the process, which its own reads have advanced.
  func localNow(_ process: VirtualProcess) -> Int {
    max(reading(of: process), clock.monotonic.local(now).nanoseconds)
  }

  /// The last reading of the process's clock.
  private func reading(of process: VirtualProcess) -> Int {
    if let shared = process.sharedClock { return shared.page.pointee.now }
    guard process.hasClockPage else { return process.clock.now }
    return machine.load(Int.self, at: Self.clockPageAddress, of: process) ?? 0
  }

  /// Writes the time into the process's clock page, if it shows another.
  package func synchronizeClock(of process: VirtualProcess) {
    guard process.hasClockPage, process.synchronized != now else { return }
    process.synchronized = now
    let page = clockPage(of: process, before: reading(of: process))
    if let shared = process.sharedClock {
      shared.page.pointee = page
    } else {
      machine.store(page, at: Self.clockPageAddress, of: process)
    }
  }

  /// Address of the clock page in each process.
  package static let clockPageAddress: UInt64 = 0x6FFF_0000_0000

  /// Whether the process reads the clock in a loop at this instant.
  private func isReadingInLoop(_ process: VirtualProcess) -> Bool { process.times.loopingSince == now }

  /// The nanoseconds by which a read advances the process's clock.
  private func readingStep(of process: VirtualProcess) -> Int {
    isReadingInLoop(process) ? ClockPage.longStep : ClockPage.step
  }

  private func setLocalNow(_ reading: Int, _ process: VirtualProcess) {
    if let shared = process.sharedClock {
      shared.page.pointee.now = reading
    } else if process.hasClockPage {
      machine.store(reading, at: Self.clockPageAddress, of: process)
    } else {
      process.clock.now = reading
    }
  }

  /// The time stamp counter, which counts the nanoseconds of the monotonic clock.
  package func readCounter(of process: VirtualProcess) -> Int {
    // Each costs a signal, so a loop of such reads must end after few.
    let reading = localNow(process) + ClockPage.longStep
    setLocalNow(reading, process)
    return reading
  }

  /// The instant at which a wait for a deadline ends: up to ``slack`` later, at a multiple of it since the process
  /// executed its program.
  ///
  /// Programs compute deadlines from readings of the clock, which their own reads have advanced by some nanoseconds. So the
  /// number of reads at a program's start, which depends on what else is installed, does not matter.
  func end(ofWaitUntil deadline: Instant, _ process: VirtualProcess) -> Instant {
    guard deadline > now else { return now }
    let excess = (deadline - process.times.start).nanoseconds % Self.slack
    return excess <= 0 ? deadline : deadline + .nanoseconds(Self.slack - excess)
  }

  /// Nanoseconds by which waits may end late: as in Linux, unless a program asks for less (PR_SET_TIMERSLACK).
  private static let slack = 50_000

  /// The virtual time at which the node's monotonic clock shows `reading`.
  func virtual(_ reading: Int, of process: VirtualProcess) -> Instant {
    clock.monotonic.virtual(Instant(nanoseconds: reading))
  }

  /// The virtual time that is this many nanoseconds after what the process's clock shows.
  func deadline(in nanoseconds: Int, _ process: VirtualProcess) -> Instant {
    virtual(localNow(process) + min(nanoseconds, TimeValue.longest), of: process)
  }

  /// The virtual time at which a clock of the process shows `reading`.
  func deadline(at reading: Int, isWallClock: Bool, _ process: VirtualProcess) -> Instant {
    virtual(isWallClock ? max(0, reading - clock.wall) : reading, of: process)
  }

  /// Moves the wall clock. Threads and timers that wait for a wall time become due earlier or later.
  package func moveWallClock(by nanoseconds: Int, of processes: [VirtualProcess]) {
    clock.wall += nanoseconds
    for process in processes {
      // The page shows the old time.
      process.synchronized = nil
      for thread in process.threads {
        guard let reading = thread.hold?.wallReading, let timer = thread.hold?.timer else { continue }
        let deadline = deadline(at: reading, isWallClock: true, process)
        thread.hold?.deadline = deadline
        events.reschedule(timer, at: end(ofWaitUntil: deadline, process))
      }
      moveTimers(of: process)
    }
  }

  func readClock(_ call: Call, _ thread: VirtualThread) -> Decision {
    let process = thread.process
    let isNumbered = call.number == .clock_gettime || call.number == .clock_getres
    guard let id = isNumbered ? ClockID(call.int(0)) : .wall else { return failure(.invalid) }
    if call.number == .clock_getres { return resolution(call, process) }
    if id == .processor { return processorTime(call, process) }
    let reading = localNow(process)
    let ahead = reading - clock.monotonic.local(now).nanoseconds
    if ahead >= ClockPage.lead {
      // The process has looked at the clock all the time: it waits until the others have come as far.
      let end = max(now, virtual(reading, of: process))
      process.times.loopingSince = end
      return hold(call, thread, .sleep, until: end, isPunctual: true)
    }
    if ahead >= ClockPage.patience, !isReadingInLoop(process) {
      process.times.loopingSince = now
      process.synchronized = nil
      synchronizeClock(of: process)
    }
    setLocalNow(reading + readingStep(of: process), process)
    let shown = id == .wall ? reading + clock.wall : reading
    return store(shown, for: call, process)
  }

  /// Stores a clock's reading where the call wants it.
  private func store(_ reading: Int, for call: Call, _ process: VirtualProcess) -> Decision {
    switch call.number {
    case .time:
      let seconds = reading / 1_000_000_000
      if call.arguments[0] != 0, !machine.store(seconds, at: call.arguments[0], of: process) {
        return failure(.badAddress)
      }
      return .complete(seconds)
    case .gettimeofday:
      if call.arguments[1] != 0 { machine.store(0, at: call.arguments[1], of: process) }
      if call.arguments[0] == 0 { return .complete(0) }
      let value = TimeValue(microsecondsOf: reading)
      return machine.store(value, at: call.arguments[0], of: process) ? .complete(0) : failure(.badAddress)
    default:
      let value = TimeValue(nanoseconds: reading)
      return machine.store(value, at: call.arguments[1], of: process) ? .complete(0) : failure(.badAddress)
    }
  }

  private func resolution(_ call: Call, _ process: VirtualProcess) -> Decision {
    if call.arguments[1] != 0 { machine.store(TimeValue(nanoseconds: 1), at: call.arguments[1], of: process) }
    return .complete(0)
  }

  private func processorTime(_ call: Call, _ process: VirtualProcess) -> Decision {
    process.times.processor += 1000
    let value = TimeValue(nanoseconds: process.times.processor)
    return machine.store(value, at: call.arguments[1], of: process) ? .complete(0) : failure(.badAddress)
  }
}

// MARK: - Sleeping

extension Kernel {
  /// The least length of a relative sleep, in nanoseconds: a tick of a kernel without high-resolution timers.
  ///
  /// Go's monitor sleeps for 20 µs at a time. Each sleep costs a stop.
  private static let shortestSleep = 1_000_000

  func sleep(_ call: Call, _ thread: VirtualThread) -> Decision {
    if isOver(thread) { return .complete(0) }
    let isClockSleep = call.number == .clock_nanosleep
    let address = call.arguments[isClockSleep ? 2 : 0]
    guard let time = machine.load(TimeValue.self, at: address, of: thread.process) else {
      return failure(.badAddress)
    }
    guard let nanoseconds = time.nanoseconds else { return failure(.invalid) }
    let isAbsolute = isClockSleep && call.int(1) & 1 != 0
    let isWallClock = isClockSleep && ClockID(call.int(0)) == .wall
    let deadline =
      isAbsolute
      ? deadline(at: nanoseconds, isWallClock: isWallClock, thread.process)
      : deadline(in: nanoseconds == 0 ? 0 : max(nanoseconds, Self.shortestSleep), thread.process)
    if deadline <= now, isAbsolute || nanoseconds == 0 { return yield(thread) == .hold ? .hold : .yield(0) }
    return hold(
      call, thread, .sleep, until: deadline, wallReading: isAbsolute && isWallClock ? nanoseconds : nil)
  }

  /// Stores the time left of a sleep that a signal interrupts.
  func storeRest(of hold: Hold, _ thread: VirtualThread) {
    let isClockSleep = hold.call.number == .clock_nanosleep
    let address = hold.call.arguments[isClockSleep ? 3 : 1]
    guard address != 0, !(isClockSleep && hold.call.int(1) & 1 != 0), let deadline = hold.deadline else {
      return
    }
    machine.store(TimeValue(nanoseconds: timeLeft(until: deadline, thread)), at: address, of: thread.process)
  }

  /// Stores the time left of a call's timeout when the call ends, as Linux does for select, pselect6 and ppoll.
  func storeTimeoutLeft(_ thread: VirtualThread) {
    guard let hold = thread.hold, hold.cause == .descriptors, let deadline = hold.deadline else { return }
    let left = timeLeft(until: deadline, thread)
    switch hold.call.number {
    case .select:
      machine.store(TimeValue(microsecondsOf: left), at: hold.call.arguments[4], of: thread.process)
    case .pselect6:
      machine.store(TimeValue(nanoseconds: left), at: hold.call.arguments[4], of: thread.process)
    case .ppoll: machine.store(TimeValue(nanoseconds: left), at: hold.call.arguments[2], of: thread.process)
    default: break
    }
  }

  private func timeLeft(until deadline: Instant, _ thread: VirtualThread) -> Int {
    max(0, clock.monotonic.local(deadline).nanoseconds - localNow(thread.process))
  }
}
