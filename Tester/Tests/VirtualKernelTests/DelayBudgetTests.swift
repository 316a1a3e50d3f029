import EddyTiming
import EddyVirtualKernel
import TesterSupport
import Testing

@Suite(.threaded) struct DelayBudgetTests {
  @Test func delaysRangeFromAMicrosecondToATimeSlice() {
    let lengths = (0..<UInt64(100)).map { scale in
      var budget = DelayBudget()
      return budget.takeDelay(scale: scale, jitter: scale < 50 ? 0 : .max, at: .zero).nanoseconds / 1_000
    }
    expectEqual(lengths.min(), 1)
    expectEqual(lengths.max(), 4_194)
  }

  @Test func aThreadLosesAboutATwentiethOfItsTime() {
    var budget = DelayBudget()
    var now = Instant.zero
    for visit in 0..<UInt64(1_000) {
      now = now + budget.takeDelay(scale: visit, jitter: 0, at: now) + .milliseconds(1)
    }
    expectContains((1_040...1_060), now.nanoseconds / 1_000_000)
  }

  @Test func longDelaysRangeFrom1To128Milliseconds() {
    let lengths = [(0, 0), (6, 64_000)].map { DelayBudget.longDelay(scale: $0, jitter: $1) }
    expectEqual(lengths, [.milliseconds(1), .milliseconds(128)])
  }

  @Test(arguments: [(128, 0.4, 5), (1_000, 0.0, 128), (1_000, 0.4, 1_000), (1_000, 0.5, 5)])
  func onlyARaisedLimitLengthensSomeDelays(limit: Int, draw: Double, expected: Int) {
    let budget = DelayBudget(limit: .milliseconds(limit))
    expectEqual(budget.lengthen(.milliseconds(5), share: 0.5, draw: draw), .milliseconds(expected))
  }

  @Test func longDelaysTakeAnEighthOfTheTimeAfterAnAllowance() {
    var budget = DelayBudget()
    let count = (0..<8_000).count { budget.admitLongDelay(.milliseconds(1), at: .zero + .milliseconds($0)) }
    expectContains(1_250...1_260, count)
  }

  @Test func onlyCallsEarnMoreWork() {
    var budget = DelayBudget()
    while budget.hasCredit { budget.spend(on: .step) }
    for _ in 0..<15 { budget.countCall() }
    expectTrue(!budget.hasCredit)
    budget.countCall()
    expectTrue(budget.hasCredit)
  }
}
