import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

@testable import RunTests

extension KafkaRunTests {
  @Suite(.long) struct Long {
    private let suite = KafkaRunTests()

    @Test func offsetsFromLocalClocksAppearBehindTheReader() throws {
      // A record that travels for longer than another one is written behind what has been read. It
      // takes a reader at the wrong moment to see it, so not every run does.
      let seen = try (31...40 as ClosedRange<UInt64>).contains {
        let workload = try suite.run(.localClock, seed: $0).results.workload
        return workload.validity == .invalid && workload.names.contains("poll-skip")
      }
      expectTrue(seen)
    }

    @Test(
      arguments: [
        (.localClock, "poll-skip"), (.forgetful, "lost-write"),
        (.retrying, "duplicate"), (.refusing, "G1a"),
        (.newestOnly, "lost-write"),
      ] as [(ToyLog.Design, String)])
    func aWrongDesignIsTakenDownToAFewOperations(design: ToyLog.Design, symptom: String) throws {
      try suite.aWrongDesignIsTakenDownToAFewOperations(design: design, symptom: symptom)
    }

    @Test(arguments: wrongDesigns.dropLast(2))
    func aWrongDesignIsInvalid(mistake: String, design: ToyLog.Design, anomaly: String) throws {
      try suite.aWrongDesignIsInvalid(mistake: mistake, design: design, anomaly: anomaly)
    }
  }
}
