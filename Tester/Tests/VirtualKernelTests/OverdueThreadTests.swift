import EddyTiming
import TesterSupport
import Testing

@testable import EddyVirtualKernel

@Suite(.threaded) struct OverdueThreadTests {
  private let fixture = Fixture()

  /// No call leads there. A mistake in the model would, and the run would never end.
  @Test func aThreadWhoseTimerIsLostIsFoundAndWoken() {
    fixture.setTime(0, 250_000_000, at: 0x3000)
    expectEqual(fixture.call(.nanosleep, 0x3000), .block)
    fixture.kernel.events.remove(fixture.main.blocked!.timer!)
    fixture.main.blocked?.timer = nil
    fixture.advance(to: 249)
    expectNil(fixture.kernel.overdueThread(of: fixture.process))
    fixture.advance(to: 250)
    expectEmpty(fixture.takeWoken())
    #expect(fixture.kernel.overdueThread(of: fixture.process) === fixture.main)
    fixture.kernel.timeOut(fixture.main)
    expectEqual(fixture.takeWoken().map(\.resumption), [.decide])
    expectEqual(fixture.again(), .emulate(0))
    expectNil(fixture.kernel.overdueThread(of: fixture.process))
  }
}
