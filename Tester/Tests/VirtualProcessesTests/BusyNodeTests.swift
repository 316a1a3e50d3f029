import EddyTiming
import EddyVirtualKernel
import TesterSupport
import Testing

@testable import EddyVirtualProcesses

/// A busy node runs about as fast as on Linux, and a node that never waits does not keep a run from ending.
@Suite(.threaded) struct BusyNodeTests {
  private let end = Instant.zero + .seconds(26)

  /// Makes calls of 1 µs until `count` calls are made or the run is over. Returns the number of calls.
  private func spin(_ budget: inout CPUBudget, from now: inout Instant, count: Int = .max) -> Int {
    var calls = 0
    while calls < count, now < end {
      budget.charge(100_000, at: now)
      calls += 100
      now = now + (budget.takeDelay(at: now) ?? .zero)
    }
    return calls
  }

  @Test func aShortBurstTakesNoTimeAndALongBurstTakesItsCost() {
    var budget = CPUBudget()
    var now = Instant.zero
    _ = spin(&budget, from: &now, count: 200_000)
    expectEqual(now, .zero)
    expectTrue(!budget.isBusy(at: now))
    _ = spin(&budget, from: &now, count: 800_000)
    expectWithin(now - .zero, Duration.milliseconds(799)...Duration.milliseconds(801))
    expectTrue(budget.isBusy(at: now))
  }

  @Test func anEndlessLoopIsSlowedDownUntilItRests() {
    var budget = CPUBudget()
    var now = Instant.zero
    expectContains((4_000_000...5_500_000), spin(&budget, from: &now))
    expectGreater(budget.slowdown(at: now), 20)
    budget.charge(1_000, at: now + .seconds(1))
    expectEqual(budget.slowdown(at: now + .seconds(1)), 1)
  }

  @Test func aNodeThatComputesWithoutEndComputesLittleInTheEnd() {
    var backoff = PreemptionBackoff()
    var (now, computed) = (Instant.zero, Duration.zero)
    while now < end {
      computed = computed + backoff.computationLimit(at: now)
      now = now + backoff.countComputation(at: now)
    }
    expectLess(computed, .seconds(4))
    expectEqual(backoff.computationLimit(at: now + .seconds(2)), .milliseconds(500))
  }
}
