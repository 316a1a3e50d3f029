import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddySimulatedRuns
import EddyStore
import EddyTiming
import EddyWorkloads
import TesterSupport
import Testing

@testable import EddyDiagnosis
@testable import EddyReport
@testable import ReportTests

extension TraceTests {
  @Suite(.long) struct Long {
    private let suite = TraceTests()

    /// A history that is too long to be drawn is drawn around what matters.
    @Test func aLongHistoryHasEventsWhereItMatters() {
      var entries: [Operation] = []
      for number in 0..<150_000 {
        for kind in [Operation.Kind.invoke, .ok] {
          entries.append(
            Operation(
              time: Instant.zero + .microseconds(number), process: .client(number % 100), kind: kind,
              function: "echo",
              node: "n0", client: "c\(number % 100)"))
        }
      }
      let recording = Recording(nodes: ["n0"], concurrency: 100, history: History(entries), messages: [])
      let trace = Trace(recording, around: [299_999, 120_000])
      expectEqual(trace.lanes.count, 101)
      expectContains((100_000...110_000), trace.events.count)
      for entry in [299_999, 299_998, 120_000, 160_000] { expectNotNil(trace.eventOfEntry[entry]) }
      expectEqual(trace.eventOfEntry[0], nil)
      expectNotNil(Trace(recording).eventOfEntry[0])
      expectEmpty(suite.clientsOutOfOrder(trace))
    }
  }
}
