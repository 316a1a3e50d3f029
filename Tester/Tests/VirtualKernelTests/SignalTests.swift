import EddyTiming
import TesterSupport
import Testing

@testable import EddyVirtualKernel

@Suite(.threaded) struct SignalTests {
  private let fixture = Fixture()
  private let signal: UInt64 = 10

  /// A signal waits for a thread, with a handler.
  private func raise(caught: Bool = true, blocked: Bool = false, for thread: VirtualThread? = nil) {
    var sets = SignalSets()
    let bit: UInt64 = 1 << (signal - 1)
    sets.pending = bit
    if caught { sets.caught = bit }
    if blocked { sets.blocked = bit }
    fixture.machine.signals[(thread ?? fixture.main).id] = sets
    fixture.kernel.deliverSignals(to: fixture.process)
  }

  /// The program installs a handler.
  private func install(restarts: Bool) {
    fixture.set(UInt64(0xBEEF), at: 0x5000)
    fixture.set((UInt64(restarts ? 0x1000_0000 : 0), UInt64(0), UInt64(0)), at: 0x5008)
    expectEqual(fixture.call(.rt_sigaction, signal, 0x5000), .passThrough)
  }

  @Test(arguments: [false, true]) func aSleepIsInterrupted(_ restarts: Bool) {
    install(restarts: restarts)
    fixture.setTime(1, 0, at: 0x3000)
    expectEqual(fixture.call(.nanosleep, 0x3000, 0x4000), .block)
    fixture.advance(to: 300)
    raise()
    expectEqual(fixture.takeWoken().map(\.resumption), [.emulate(-4)])
    expectEqual(fixture.get(Int.self, at: 0x4008), 700_000_000)
    expectEqual(fixture.kernel.nextDeadline, nil)
  }

  @Test(arguments: [false, true]) func aReadGoesOnIfTheHandlerSaysSo(_ restarts: Bool) {
    install(restarts: restarts)
    fixture.machine.descriptors[0] = .init(file: OpenFile(.stream))
    expectEqual(fixture.call(.read, 0, 0x2000, 1), .block)
    raise()
    expectEqual(fixture.takeWoken().map(\.resumption), [restarts ? .restart : .emulate(-4)])
  }

  @Test func aPollNeverGoesOn() {
    install(restarts: true)
    expectEqual(fixture.call(.poll, 0, 0, UInt64(bitPattern: -1)), .block)
    raise()
    expectEqual(fixture.takeWoken().map(\.resumption), [.emulate(-4)])
  }

  @Test func aBlockedSignalInterruptsNothing() {
    expectEqual(fixture.call(.poll, 0, 0, UInt64(bitPattern: -1)), .block)
    raise(blocked: true)
    expectEmpty(fixture.takeWoken())
  }

  @Test func aSignalOfTheProcessIsTakenByOneThread() {
    let other = fixture.addThread(7)
    expectEqual(fixture.call(.poll, 0, 0, UInt64(bitPattern: -1)), .block)
    expectEqual(fixture.call(.poll, 0, 0, UInt64(bitPattern: -1), by: other), .block)
    raise(blocked: true)
    raise(for: other)
    expectEqual(fixture.takeWoken().map(\.thread), [7])
  }

  @Test func pauseWaitsForASignal() {
    expectEqual(fixture.call(.pause), .block)
    raise()
    expectEqual(fixture.takeWoken().map(\.resumption), [.passThrough])
  }

  @Test func aSuspensionWaitsForWhatItsMaskLetsThrough() {
    fixture.set(UInt64(1) << (signal - 1), at: 0x3000)
    expectEqual(fixture.call(.rt_sigsuspend, 0x3000), .block)
    raise()
    expectEmpty(fixture.takeWoken())
    fixture.set(UInt64(0), at: 0x3000)
    expectEqual(fixture.call(.rt_sigsuspend, 0x3000, by: fixture.addThread(7)), .block)
  }

  @Test func sigtimedwaitTakesABlockedSignal() {
    fixture.set(UInt64(1) << (signal - 1), at: 0x3000)
    fixture.setTime(0, 5_000_000, at: 0x4000)
    expectEqual(fixture.call(.rt_sigtimedwait, 0x3000, 0, 0x4000), .block)
    raise(caught: false, blocked: true)
    expectEqual(fixture.takeWoken().map(\.resumption), [.passThrough])
    fixture.machine.signals = [:]
    expectEqual(fixture.call(.rt_sigtimedwait, 0x3000, 0, 0x4000), .block)
    fixture.advance(to: 5)
    expectEqual(fixture.again(), .emulate(-11))
  }

  @Test func aFatalSignalLetsTheThreadMeetIt() {
    expectEqual(fixture.call(.poll, 0, 0, UInt64(bitPattern: -1)), .block)
    raise(caught: false)
    expectEqual(fixture.takeWoken().map(\.resumption), [.passThrough])
  }

  /// ppoll(2), pselect(2), epoll_pwait(2).
  @Test func aCallMayLetABlockedSignalInWhileItWaits() {
    fixture.set(UInt64(0), at: 0x6000)
    expectEqual(fixture.call(.ppoll, 0, 0, 0, 0x6000, 8), .block)
    raise(blocked: true)
    expectEqual(fixture.takeWoken().map(\.resumption), [.passThrough], "the real kernel runs the handler")
    expectEqual(fixture.call(.ppoll, 0, 0, 0, 0x6000, 8), .passThrough, "the signal waits already")
    expectEqual(fixture.call(.ppoll, 0, 0, 0, 0), .block)
  }

  @Test func aCallMayKeepASignalOutWhileItWaits() {
    fixture.set(UInt64(1) << (signal - 1), at: 0x6000)
    fixture.setTime(1, 0, at: 0x3000)
    expectEqual(fixture.call(.ppoll, 0, 0, 0x3000, 0x6000, 8), .block)
    raise()
    expectEmpty(fixture.takeWoken())
    fixture.advance(to: 1000)
    expectEqual(fixture.again(), .emulate(0))
    expectEqual(fixture.get(Int.self, at: 0x3000), 0, "nothing is left of the timeout")
  }
}
