import EddyTiming
import TesterSupport
import Testing

@testable import EddyVirtualKernel

@Suite(.threaded) struct TimerTests {
  private let fixture = Fixture()

  /// Stores an itimerspec or an itimerval: interval and first expiration, in units of the call.
  private func setTimes(_ interval: (Int, Int), _ value: (Int, Int), at address: UInt64) {
    fixture.setTime(interval.0, interval.1, at: address)
    fixture.setTime(value.0, value.1, at: address + 16)
  }

  @Test func anAlarmRingsOnce() {
    expectEqual(fixture.call(.alarm, 3), .emulate(0))
    fixture.advance(to: 1_000)
    expectEqual(fixture.call(.alarm, 2), .emulate(2), "the seconds that were left")
    fixture.advance(to: 2_999)
    expectEmpty(fixture.machine.sent)
    fixture.advance(to: 9_000)
    expectEqual(fixture.machine.sent, [TimerSignal(number: 14)])
    expectEqual(fixture.call(.alarm, 0), .emulate(0))
  }

  @Test func anIntervalTimerRingsAgain() {
    setTimes((0, 20_000), (0, 10_000), at: 0x2000)
    expectEqual(fixture.call(.setitimer, 0, 0x2000), .emulate(0))
    for time in [9, 10, 29, 30, 50] { fixture.advance(to: time) }
    expectEqual(fixture.machine.sent.count, 3)
    expectEqual(fixture.call(.getitimer, 0, 0x3000), .emulate(0))
    expectEqual(fixture.get(Int.self, at: 0x3008), 20_000)
    expectEqual(fixture.get(Int.self, at: 0x3018), 20_000)
  }

  @Test func aTimerOfProcessorTimeNeverExpires() {
    setTimes((0, 1), (0, 1), at: 0x2000)
    expectEqual(fixture.call(.setitimer, 2, 0x2000), .emulate(0))
    expectEqual(fixture.kernel.nextDeadline, nil)
  }

  @Test func aPOSIXTimerSendsItsSignal() {
    fixture.set(UInt64(77), at: 0x2000)
    fixture.set(Int32(26), at: 0x2008)
    fixture.set(Int32(4), at: 0x200C)
    fixture.set(Int32(9), at: 0x2010)
    fixture.set(Int32(0), at: 0x2014)
    expectEqual(fixture.call(.timer_create, 1, 0x2000, 0x3000), .emulate(0))
    let id = UInt64(fixture.get(Int32.self, at: 0x3000)!)
    setTimes((0, 0), (0, 5_000_000), at: 0x4000)
    expectEqual(fixture.call(.timer_settime, id, 0, 0x4000), .emulate(0))
    fixture.advance(to: 3)
    expectEqual(fixture.call(.timer_gettime, id, 0x5000), .emulate(0))
    expectEqual(fixture.get(Int.self, at: 0x5018), 2_000_000)
    fixture.advance(to: 5)
    expectEqual(fixture.machine.sent, [TimerSignal(number: 26, value: 77, thread: 9)])
    expectEqual(fixture.call(.timer_getoverrun, id), .emulate(0))
    expectEqual(fixture.call(.timer_delete, id), .emulate(0))
    expectEqual(fixture.call(.timer_settime, id, 0, 0x4000), .emulate(-22))
  }

  @Test func aDeletedTimerDoesNotExpire() {
    expectEqual(fixture.call(.timer_create, 1, 0, 0x3000), .emulate(0))
    setTimes((0, 0), (0, 5_000_000), at: 0x4000)
    expectEqual(fixture.call(.timer_settime, 0, 0, 0x4000), .emulate(0))
    expectEqual(fixture.call(.timer_delete, 0), .emulate(0))
    expectEqual(fixture.kernel.nextDeadline, nil)
  }

  // MARK: Descriptors

  private func openTimer(_ descriptor: Int32, clock: UInt64 = 1) {
    fixture.machine.descriptors[descriptor] = .init(file: OpenFile(.timerfd))
    let call = Syscall(.timerfd_create, [clock, 0, 0, 0, 0, 0])
    expectEqual(fixture.kernel.decide(call, by: fixture.main), .observe)
    fixture.kernel.returned(call, Int(descriptor), by: fixture.main)
  }

  @Test func aTimerDescriptorCountsItsExpirations() {
    openTimer(6)
    setTimes((0, 10_000_000), (0, 10_000_000), at: 0x4000)
    expectEqual(fixture.call(.timerfd_settime, 6, 0, 0x4000, 0), .emulate(0))
    expectEqual(fixture.call(.read, 6, 0x2000, 8), .block)
    fixture.advance(to: 35)
    expectEqual(fixture.takeWoken().map(\.resumption), [.decide])
    expectEqual(fixture.again(), .emulate(8))
    expectEqual(fixture.get(UInt64.self, at: 0x2000), 3)
    expectEmpty(fixture.machine.dueTimers)
    expectEqual(fixture.kernel.nextDeadline, .zero + .milliseconds(40))
  }

  @Test func aTimerDescriptorMayHaveAnAbsoluteTime() {
    fixture.advance(to: 20)
    openTimer(6)
    setTimes((0, 0), (0, 50_000_000), at: 0x4000)
    expectEqual(fixture.call(.timerfd_settime, 6, 1, 0x4000, 0x5000), .emulate(0))
    expectEqual(fixture.kernel.nextDeadline, .zero + .milliseconds(50))
    setTimes((0, 0), (0, 60_000_000), at: 0x4000)
    expectEqual(fixture.call(.timerfd_settime, 6, 1, 0x4000, 0x5000), .emulate(0))
    expectEqual(fixture.kernel.nextDeadline, .zero + .milliseconds(60))
    expectEqual(fixture.get(Int.self, at: 0x5018), 30_000_000)
    openTimer(7, clock: 0)
    setTimes((0, 0), (NodeClock.defaultDate / 1_000_000_000, 40_000_000), at: 0x4000)
    expectEqual(fixture.call(.timerfd_settime, 7, 1, 0x4000, 0), .emulate(0))
    expectEqual(fixture.kernel.nextDeadline, .zero + .milliseconds(40))
  }

  @Test func aTimerOfTheWallClockMovesWithItsJumps() {
    openTimer(7, clock: 0)
    setTimes((0, 100_000_000), (NodeClock.defaultDate / 1_000_000_000, 200_000_000), at: 0x4000)
    expectEqual(fixture.call(.timerfd_settime, 7, 1, 0x4000, 0), .emulate(0))
    fixture.kernel.moveWallClock(by: 50_000_000, of: [fixture.process])
    expectEqual(fixture.kernel.nextDeadline, .zero + .milliseconds(150))
    fixture.advance(to: 150)
    expectEqual(fixture.kernel.nextDeadline, .zero + .milliseconds(250))
    fixture.kernel.moveWallClock(by: -50_000_000, of: [fixture.process])
    expectEqual(fixture.kernel.nextDeadline, .zero + .milliseconds(300))
  }

  @Test func aNewTimerDescriptorKnowsNothingOfAClosedOne() {
    openTimer(6)
    setTimes((0, 10_000_000), (0, 10_000_000), at: 0x4000)
    expectEqual(fixture.call(.timerfd_settime, 6, 0, 0x4000, 0), .emulate(0))
    fixture.advance(to: 10)
    openTimer(6)
    expectEqual(fixture.kernel.nextDeadline, nil)
    expectEqual(fixture.call(.read, 6, 0x2000, 8), .block)
  }

  @Test func aTimerDescriptorThatIsSetAnewForgetsWhatItCounted() {
    openTimer(6)
    setTimes((0, 0), (0, 1), at: 0x4000)
    expectEqual(fixture.call(.timerfd_settime, 6, 0, 0x4000, 0), .emulate(0))
    fixture.advance(to: 1)
    expectEqual(fixture.machine.dueTimers, [6])
    setTimes((0, 0), (0, 0), at: 0x4000)
    expectEqual(fixture.call(.timerfd_settime, 6, 0, 0x4000, 0), .emulate(0))
    expectEmpty(fixture.machine.dueTimers)
    expectEqual(fixture.call(.read, 6, 0x2000, 8), .block)
    expectEqual(fixture.call(.timerfd_settime, 7, 0, 0x4000, 0), .passThrough)
  }
}
