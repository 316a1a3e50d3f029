import EddyCheckers
import Expectations
import TestThreads
import Testing

@testable import EddySweeps

/// The findings of `eddy simulate --seeds`: their order, and what is shown when.
@Suite(.threaded) struct FindingQueueTests {
  private func failing(_ seed: UInt64) -> SweepFinding {
    SweepFinding(seed: seed, kind: .failing, text: "lost")
  }
  private func doubtful(_ seed: UInt64) -> SweepFinding {
    SweepFinding(seed: seed, kind: .doubtful, text: "why")
  }
  private func undecided(_ seed: UInt64) -> SweepFinding {
    SweepFinding(seed: seed, kind: .undecided, text: "")
  }

  @Test func aSeedThatRunsFirstDoesNotWaitForLowerOnes() {
    var findings = FindingQueue(from: 1)
    findings.order = [157, 1, 2]
    findings.add(failing(1), of: 1...1)
    findings.add(failing(157), of: 157...157)
    expectEqual(findings.take(), [failing(157)])
    findings.end(157...157)
    expectEqual(findings.take(), [failing(1)])
  }

  @Test func findingsAreShownInTheOrderOfTheSeedsAndAsEarlyAsThatAllows() {
    var findings = FindingQueue(from: 1)
    findings.add(failing(7), of: 6...10)
    expectEqual(findings.take(), [], "seeds before it still run")
    findings.add(failing(2), of: 1...5)
    expectEqual(findings.take(), [failing(2)], "its batch still runs")
    findings.end(6...10)
    findings.add(doubtful(12), of: 11...15)
    expectEqual(findings.take(), [])
    findings.end(1...5)
    expectEqual(findings.take(), [failing(7), doubtful(12)])
  }

  @Test func anInterruptedSweepShowsAllThatWasFound() {
    var findings = FindingQueue(from: 1)
    findings.add(failing(12), of: 11...15)
    findings.add(doubtful(7), of: 6...10)
    findings.add(failing(8), of: 6...10)
    expectEqual(findings.take(), [])
    expectEqual(findings.takeRest(), [doubtful(7), failing(8), failing(12)])
    expectEqual(findings.takeRest(), [])
  }

  /// The verdict of a sweep is that of its worst seed, as that of a run is that of its worst checker.
  @Test func undecidedSeedsAreCountedAndNoSuccess() {
    var tally = SweepTally()
    tally.add(.finding(doubtful(1)))
    expectEqual(tally.verdict(on: 2, areDrawn: false), .valid, "the verdict on the run is valid")
    tally.add(.finding(undecided(2)))
    expectEqual(tally.verdict(on: 2, areDrawn: false), .unknown)
    expectEqual(tally.summary, "0 failing, 1 unknown, 1 not reproducible")
    expectEqual(tally.verdict(on: 2, areDrawn: true), .valid, "a drawn plan may be too small")
    expectEqual(tally.verdict(on: 1, areDrawn: true), .unknown, "nothing was tested")
    tally.add(.finding(failing(3)))
    expectEqual(tally.verdict(on: 3, areDrawn: true), .invalid)
  }

  @Test func theLastSeedMayBeTheLargestNumber() {
    let last = UInt64.max - 1...UInt64.max
    var findings = FindingQueue(from: last.lowerBound)
    findings.add(failing(.max), of: last)
    findings.end(last)
    expectEqual(findings.take().count, 1)
  }
}
