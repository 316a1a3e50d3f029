import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyRun
import TesterSupport
import Testing

@testable import EddyDiagnosis

/// n0 copies the values 1 to 3 of key 9 to n1, which answers at 100 ms without the second.
@Suite(.threaded) struct KeyedTrailTests {
  private func text(_ workload: String, format: String, arrival: Int?) throws -> String {
    var trips = (1...3).map { value in
      var trip = message("n0", "n1", "copy", 10 * value, 10 * value + 5)
      trip.payload = format.replacing("V", with: "\(value)").replacing("O", with: "\(value - 1)")
      return trip
    }
    (trips[1].received, trips[1].dropped) = arrival.map { ([$0], []) } ?? ([], [(21, .partition)])
    let isKafka = workload == "kafka"
    let writes = (1...3).map { value in
      let time = 10 * value...10 * value + 1
      return isKafka
        ? op("send", #"[["send","9",\#(value)]]"#, result: #"[["send","9",[\#(value - 1),\#(value)]]]"#, time)
        : op("txn", #"[["append",9,\#(value)]]"#, time)
    }
    // The client of a poll goes on to commit its offsets.
    let read =
      isKafka
      ? op("poll", #"[["poll"]]"#, result: #"[["poll",{"9":[[0,1],[2,3]]}]]"#, 100...200, on: "n1")
      : op("txn", #"[["r",9,null]]"#, result: #"[["r",9,[1,3]]]"#, 100...101, on: "n1")
    trips = zip(0..., trips).flatMap { [message("c\($0)", "n0", "write", $1.sent, $1.sent), $1] }
    let function = isKafka ? "poll" : "txn"
    trips += [message("c3", "n1", function, 100, 100), message("n1", "c3", function + "_ok", 100, 101)]
    let recording = Recording(nodes: ["n0", "n1"], writes + [read], trips)
    let checker = try require(WorkloadRegistry.workload(TestOptions(workload: workload, nodes: ["n0"])))
      .checker
    return Results(history: recording.history, workload: checker).explained(by: recording).consoleText
  }

  @Test(
    arguments: ["kafka", "txn-list-append"],
    [#"{"key":"9","offset":O,"msg":V}"#, #"[["append",9,V]]"#, #"{"9":[[O,V]]}"#])
  func theLostOrOvertakenMessageIsNamed(workload: String, format: String) throws {
    try expectContains(
      text(workload, format: format, arrival: nil), "Likely cause: A lost message was not retried.")
    let late = try text(workload, format: format, arrival: 150)
    expectContains(late, "Likely cause: A message was overtaken.")
    expectContains(late, "2 of key 9 reached it at 0.150 s (message 3)")
    let timely = try text(workload, format: format, arrival: 25)
    expectLacks(timely, "Likely cause")
    expectLacks(timely, "network")
  }

  @Test func ofAnUnknownEncodingOnlyALossDuringTheWriteIsKnown() throws {
    try expectContains(
      self.text("kafka", format: #""9/V""#, arrival: nil), "During the write of record 2 of key 9, n0 sent")
    let text = try text("kafka", format: #""9/V""#, arrival: 25)
    expectContains(text, "Invalid")
    expectLacks(text, "message")
  }
}
