import EddyTiming
import TesterSupport
import Testing

@testable import EddyVirtualKernel
@testable import VirtualKernelTests

extension ClockTests {
  @Suite(.long) struct Long {
    private let suite = ClockTests()

    /// Each pushes the clock on while the other waits, so that the other finds it ahead again when its time has come.
    @Test func severalThreadsMayReadTheClockInLoops() {
      let threads = [suite.fixture.main, suite.fixture.addThread(7)]
      func read(_ thread: VirtualThread) -> Decision {
        if thread.blocked != nil { return suite.fixture.again(thread) }
        return suite.fixture.call(.clock_gettime, 1, 0x2000, by: thread)
      }
      for thread in threads { while read(thread) != .block {} }
      for _ in 0..<100 {
        guard let next = suite.fixture.kernel.nextDeadline else { break }
        suite.fixture.kernel.advance(to: next)
        for (id, _) in suite.fixture.takeWoken() {
          let thread = threads.first { $0.id == id }!
          while read(thread) != .block {}
        }
        expectNil(suite.fixture.kernel.overdueThread(of: suite.fixture.process))
      }
      expectGreater(suite.fixture.kernel.now, .zero + .milliseconds(4))
    }
  }
}
