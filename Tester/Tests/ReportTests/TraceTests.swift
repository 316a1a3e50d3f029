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

/// The order of a run's events.
@Suite(.threaded) struct TraceTests {
  /// The clients whose entries in the history are not in the order of their events.
  func clientsOutOfOrder(_ trace: Trace) -> [String] {
    trace.lanes.indices.filter { lane in
      let events = trace.events.filter { $0.lane == lane && ($0.kind == .invoke || $0.kind == .complete) }
      return zip(events, events.dropFirst()).contains { $0.subject > $1.subject }
    }.map { trace.lanes[$0].name }
  }

  /// As Kafka's `assign`, which only the client knows of.
  @Test func operationsThatSendNothingAndTakeNoTimeBeginBeforeTheyEnd() {
    let recording = Recording(
      nodes: ["n0"], [op("assign", "[1]", 10...10), op("assign", "[2]", 10...10)],
      [message("c0", "n0", "earlier", 5, 6), message("n0", "c0", "earlier_ok", 8, 10)])
    expectEmpty(clientsOutOfOrder(Trace(recording)))
  }

  /// Without latency many events share an instant.
  @Test(arguments: [0, 10]) func aClientsEventsAreInTheOrderOfItsHistory(latency: Double) {
    let options = TestOptions(
      workload: "kafka", nodes: TestOptions.nodeNames(2), concurrency: 4, timeLimit: .seconds(3),
      rate: 200, latency: Latency(mean: latency), faults: [.partition], nemesisInterval: .seconds(1), seed: 7)
    let run = TestRun(options, workload: KafkaWorkload(options))
    let cluster = SimulatedRun(run) { _ in Kafka() }
    cluster.runToEnd()
    expectAny(run.history) { $0.function == "assign" }
    expectEmpty(clientsOutOfOrder(Trace(Recording(run, log: cluster.log))))
  }
}
