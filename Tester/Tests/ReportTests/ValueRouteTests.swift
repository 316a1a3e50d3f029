import EddyHistory
import EddyNetwork
import TesterSupport
import Testing

@testable import EddyDiagnosis
@testable import EddyReport

@Suite(.threaded) struct ValueRouteTests {
  /// The types of the messages that are drawn for the value 29, which n0 gets at 10 ms and sends to n1.
  private func drawn(with others: [Trip]) throws -> [String]? {
    let start: [Trip] = [
      message("c0", "n0", "broadcast", 10, 10, payload: "29"),
      message("n0", "n1", "first", 30, 40, payload: "[29]"),
    ]
    let recording = Recording(
      nodes: ["n0", "n1", "n2"],
      [op("broadcast", "29", 10...20), op("read", result: "[29]", 200...210, on: "n2")],
      (start + others).sorted { $0.sent < $1.sent })
    let trace = Trace(recording)
    return ValueRoute(try require(ValueSpread(recording)), trace).map { route in
      DiagramSelection(trace, route.filter).messages.map { recording.messages[$0].type }
    }
  }

  @Test func onlyTheFirstArrivalAtEachNodeIsDrawn() throws {
    let others: [Trip] = [
      message("n0", "n2", "other", 10, 20, payload: "[290]"),
      message("n0", "n2", "slow", 31, 90, payload: "[29]"),
      message("n1", "n2", "fast", 50, 60, payload: "[29]"),
      message("n1", "n0", "back", 51, 60, payload: "[29]"),
    ]
    try expectEqual(drawn(with: others), ["broadcast", "first", "fast"])
  }

  @Test func aRouteReachesAllNodes() throws { try expectEqual(drawn(with: []), nil) }

  @Test func aNumberWithAnotherMeaningIsNotFollowed() throws {
    let counts: [Trip] = [5, 50].map { message("n1", "n2", "counts", $0, $0 + 1, payload: "[29]") }
    try expectEqual(drawn(with: counts), nil)
  }
}
