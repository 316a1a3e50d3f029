import EddyTiming
import TesterSupport
import Testing

@testable import EddyVirtualKernel

@Suite(.threaded) struct ClockTests {
  let fixture = Fixture()

  private func time(_ clock: UInt64) -> Int? {
    guard fixture.call(.clock_gettime, clock, 0x2000) == .emulate(0) else { return nil }
    return fixture.get(Int.self, at: 0x2000)! * 1_000_000_000 + fixture.get(Int.self, at: 0x2008)!
  }

  @Test func clocksShowVirtualTime() {
    fixture.advance(to: 1500)
    expectEqual(time(1), 1_500_000_000)
    expectEqual(time(0)! / 1_000_000_000, NodeClock.defaultDate / 1_000_000_000 + 1)
  }

  @Test func aReadOfTheClockTakesAMoment() {
    let first = time(1)!
    expectEqual(time(1), first + ClockPage.step)
  }

  @Test func twoDatesDifferInMicroseconds() {
    let first = time(0)!
    expectGreater(time(0)! / 1_000, first / 1_000)
  }

  @Test func aLoopThatReadsTheClockWaitsForTheOthers() {
    var last = 0
    var reads = 0
    while let reading = time(1) { (last, reads) = (reading, reads + 1) }
    let longReads =
      (ClockPage.maximumLead - ClockPage.loopThreshold + ClockPage.loopStep - 1) / ClockPage.loopStep
    expectEqual(reads, ClockPage.loopThreshold / ClockPage.step + longReads)
    expectEqual(fixture.kernel.nextDeadline, Instant(nanoseconds: last + ClockPage.loopStep))
    // It goes on with long reads, so that it comes to its end soon.
    fixture.kernel.advance(to: Instant(nanoseconds: last + ClockPage.loopStep))
    expectEqual(fixture.takeWoken().map(\.resumption), [.decide])
    expectEqual(fixture.again(), .emulate(0))
    let first = time(1)!
    expectEqual(time(1), first + ClockPage.loopStep)
    // After a wait for something else, reads are short again.
    fixture.advance(to: 5)
    expectEqual(time(1), 5_000_000)
    expectEqual(time(1), 5_000_000 + ClockPage.step)
  }

  /// Python's start reads the clock some hundred times, and more often if more packages are installed.
  @Test(arguments: [(0, 1), (1, 900), (200, 7_000)])
  func howOftenAProgramHasReadTheClockDoesNotMoveWhatItWaitsFor(_ few: Int, _ many: Int) {
    let ends = [few, many].map { reads -> [Instant?] in
      let fixture = Fixture()
      func read() -> Int {
        _ = fixture.call(.clock_gettime, 1, 0x2000)
        return fixture.get(Int.self, at: 0x2008)!
      }
      fixture.advance(to: 3)
      let thread = fixture.addThread(7)
      for _ in 0..<reads { _ = read() }
      // A deadline, and a length of time.
      fixture.setTime(0, read() + 20_000_000, at: 0x3000)
      expectEqual(fixture.call(.clock_nanosleep, 1, 1, 0x3000), .block)
      let first = fixture.kernel.nextDeadline
      fixture.setTime(0, 10_000_000, at: 0x3000)
      expectEqual(fixture.call(.nanosleep, 0x3000, by: thread), .block)
      return [first, fixture.kernel.nextDeadline]
    }
    if few > 0 { expectEqual(ends[0], ends[1]) }
    let expected: [Instant?] = [Instant(nanoseconds: 23_050_000), Instant(nanoseconds: 13_050_000)]
    expectEqual(ends[1], expected)
  }

  @Test(arguments: [-100, 100]) func aWaitUntilTheEndOfTimeBlocksUnderClockDrift(drift: Int) {
    fixture.kernel.clock.monotonic.drift = drift
    fixture.setTime(.max, 0, at: 0x3000)
    expectEqual(fixture.call(.clock_nanosleep, 1, 1, 0x3000), .block)
    expectEqual(fixture.call(.clock_nanosleep, 0, 1, 0x3000, by: fixture.addThread(1)), .block)
    fixture.advance(to: 1_000_000)
    expectEmpty(fixture.takeWoken())
  }

  /// POSIX: an absolute time of the wall clock is one that this clock shows, and a relative one does not change.
  @Test func aJumpOfTheWallClockMovesWhatWaitsForIt() {
    fixture.setTime(NodeClock.defaultDate / 1_000_000_000, 300_000_000, at: 0x3000)
    fixture.setTime(0, 400_000_000, at: 0x3100)
    fixture.set(UInt32(0), at: 0x2000)
    let threads = (1...3).map { fixture.addThread($0) }
    expectEqual(fixture.call(.clock_nanosleep, 0, 1, 0x3000, by: threads[0]), .block)
    // FUTEX_WAIT_BITSET with FUTEX_CLOCK_REALTIME.
    expectEqual(fixture.call(.futex, 0x2000, 9 | 256, 0, 0x3000, 0, 1, by: threads[1]), .block)
    expectEqual(fixture.call(.clock_nanosleep, 0, 0, 0x3100, by: threads[2]), .block)
    fixture.kernel.moveWallClock(by: 200_000_000, of: [fixture.process])
    fixture.advance(to: 99)
    expectEmpty(fixture.takeWoken())
    fixture.advance(to: 100)
    expectEqual(fixture.takeWoken().map(\.thread), [1, 2])
    expectEqual(fixture.again(threads[0]), .emulate(0))
    fixture.kernel.moveWallClock(by: -100_000_000, of: [fixture.process])
    fixture.advance(to: 399)
    expectEmpty(fixture.takeWoken())
    fixture.advance(to: 400)
    expectEqual(fixture.takeWoken().map(\.thread), [3])
  }

  @Test func aNodesClockHasAnOffsetAndADrift() {
    fixture.kernel.clock.monotonic = SkewedClock(offset: .seconds(2), drift: 1000)
    fixture.advance(to: 1000)
    expectEqual(time(1), 3_001_000_000)
    fixture.setTime(1, 0, at: 0x3000)
    expectEqual(fixture.call(.nanosleep, 0x3000), .block)
    // A fast clock's second is shorter.
    let end = fixture.kernel.nextDeadline!
    expectGreater(end, .zero + .milliseconds(1998))
    expectLess(end, .zero + .milliseconds(2000))
  }

  @Test func theWallClockMayBeAhead() {
    fixture.kernel.clock.wall = 5_000_000_000
    expectEqual(fixture.call(.time, 0), .emulate(5))
    expectEqual(fixture.call(.gettimeofday, 0x3000), .emulate(0))
    expectEqual(fixture.get(Int.self, at: 0x3000), 5)
    expectEqual(fixture.get(Int.self, at: 0x3008), 0)
    expectEqual(fixture.call(.clock_settime, 0, 0x3000), .emulate(-1))
  }

  @Test func aSharedClockIsReadAndSetWithoutTheMachine() {
    let page = UnsafeMutablePointer<ClockPage>.allocate(capacity: 1)
    defer { page.deallocate() }
    page.initialize(to: ClockPage())
    var isFree = false
    fixture.process.hasClockPage = true
    fixture.process.sharedClock = SharedClock(page) { isFree = true }
    fixture.advance(to: 1500)
    fixture.kernel.updateClock(of: fixture.process)
    expectEqual(page.pointee.now, 1_500_000_000)
    // The program reads it itself.
    page.pointee.now += 700
    expectEqual(time(1), 1_500_000_700)
    expectEqual(page.pointee.now, 1_500_000_700 + ClockPage.step)
    expectEqual(page.pointee.step, ClockPage.step)
    expectEqual(fixture.get(Int.self, at: ClockPage.address), nil)
    let child = fixture.kernel.addChild(id: 200, innerID: 3, createdBy: fixture.main, isVFork: false)
    #expect(child.sharedClock === fixture.process.sharedClock, "a child has its parent's memory of the clock")
    _ = fixture.kernel.executed(fixture.process, by: fixture.main)
    expectTrue(!isFree)
    fixture.kernel.processExited(child)
    expectTrue(isFree)
  }

  @Test func aClockThatIsNoneIsAnError() {
    expectEqual(fixture.call(.clock_gettime, 99, 0x2000), .emulate(-22))
    expectEqual(fixture.call(.clock_getres, 99, 0x2000), .emulate(-22))
    expectEqual(fixture.call(.clock_getres, 1, 0x2000), .emulate(0))
  }

  @Test func processorTimeIsInvented() {
    let first = time(2)!
    expectGreater(time(3)!, first)
  }

  @Test func aSleepEndsInTime() {
    fixture.setTime(0, 250_000_000, at: 0x3000)
    expectEqual(fixture.call(.nanosleep, 0x3000), .block)
    fixture.advance(to: 249)
    expectEmpty(fixture.takeWoken())
    fixture.advance(to: 250)
    expectEqual(fixture.takeWoken().map(\.resumption), [.decide])
    expectEqual(fixture.again(), .emulate(0))
    expectEqual(fixture.kernel.nextDeadline, nil)
  }

  /// Go's monitor looks for work each 20 µs.
  @Test func aShortSleepLastsATick() {
    fixture.setTime(0, 20_000, at: 0x3000)
    expectEqual(fixture.call(.nanosleep, 0x3000), .block)
    expectEqual(fixture.kernel.nextDeadline, .zero + .milliseconds(1))
  }

  @Test(arguments: [(UInt64(1), 300), (0, 300)]) func aSleepMayEndAtATime(_ clock: UInt64, _ end: Int) {
    fixture.advance(to: 100)
    let wall = clock == 0 ? NodeClock.defaultDate / 1_000_000_000 : 0
    fixture.setTime(wall, 300_000_000, at: 0x3000)
    expectEqual(fixture.call(.clock_nanosleep, clock, 1, 0x3000), .block)
    expectEqual(fixture.kernel.nextDeadline, .zero + .milliseconds(end))
  }

  @Test func aSleepOfNothingLetsOthersRun() {
    fixture.setTime(0, 0, at: 0x3000)
    expectEqual(fixture.call(.nanosleep, 0x3000), .yield(0))
    fixture.setTime(0, 1_000_000_000, at: 0x3000)
    expectEqual(fixture.call(.nanosleep, 0x3000), .emulate(-22))
    expectEqual(fixture.call(.nanosleep, 0x10), .emulate(-14))
  }

  @Test func aSleepWithoutEndIsNotTooLong() {
    fixture.setTime(.max, 0, at: 0x3000)
    expectEqual(fixture.call(.nanosleep, 0x3000), .block)
    fixture.advance(to: 1_000_000)
    expectEmpty(fixture.takeWoken())
  }

  @Test func yieldingForEverLetsTimeGoOn() {
    var yields = 0
    while fixture.call(.sched_yield) == .yield(0) { yields += 1 }
    expectEqual(yields, 50)
    expectEqual(fixture.kernel.nextDeadline, .zero + .milliseconds(1))
    fixture.advance(to: 1)
    expectEqual(fixture.takeWoken().map(\.resumption), [.emulate(0)])
    expectEqual(fixture.call(.getcpu), .emulate(0))
    expectEqual(fixture.call(.sched_yield), .yield(0))
  }
}
