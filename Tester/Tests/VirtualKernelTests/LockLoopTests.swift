import TesterSupport
import Testing

@testable import EddyVirtualKernel

@Suite(.threaded) struct LockLoopTests {
  private func time(of rounds: Int, in loop: inout LockLoop, state: (Int) -> Int?) -> Duration {
    (0..<rounds).reduce(Duration.zero) { total, round in total + (loop.endRound { state(round) } ?? .zero) }
  }

  @Test(arguments: [true, false]) func aComputationIsSlowedDownOnlyAfterABillionLocks(hasState: Bool) {
    var loop = LockLoop()
    expectAtMost(time(of: 54_000, in: &loop) { hasState ? $0 : nil }, Duration.seconds(27))
    expectTrue(!loop.isSlowedDown)
    expectGreater(time(of: 2_000, in: &loop) { hasState ? $0 : nil }, Duration.seconds(60))
    expectTrue(loop.isSlowedDown)
  }

  @Test func aWaitIsSlowedDownUntilItEnds() {
    var loop = LockLoop()
    expectGreater(time(of: 1_600, in: &loop) { $0 % 3 }, Duration.seconds(60))
    expectTrue(!loop.isSlowedDown)
    expectLess(time(of: 1_000, in: &loop) { $0 + 3 }, Duration.seconds(4))
  }
}
