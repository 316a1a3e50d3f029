import EddyNetwork
import EddyNode
import EddyReport
import EddyTiming
import Foundation
import TesterSupport
import Testing

@Suite(.threaded) struct TraceEventFileTests {
  /// The events, read by another reader of JSON.
  private func events(_ recording: Recording, _ filter: DiagramFilter = DiagramFilter()) throws -> [[String:
    Any]]
  {
    let file = TraceEventFile(recording, filter: filter)
    let object = try require(try JSONSerialization.jsonObject(with: Data(file.json)) as? [String: Any])
    expectEqual(object["displayTimeUnit"] as? String, "ms")
    return try require(object["traceEvents"] as? [[String: Any]])
  }

  private func number(_ event: [String: Any], _ key: String) -> Double? {
    (event[key] as? NSNumber)?.doubleValue
  }

  private let recording = Recording(
    nodes: ["n0", "n1"], [op("write", "7", 10...40)],
    [
      message("c0", "n0", "write", 10, 10), message("n0", "n1", "gossip", 12, 30, 35),
      lost("n1", "n0", "gossip", 22, at: 25, .partition),
    ],
    nemesis: [
      .nemesis("start-partition", 21, #"{"kind":"one","isolated":{"n0":["n1"],"n1":["n0"]}}"#),
      .nemesis("stop-partition", 28),
    ])

  @Test func anOperationIsASliceOfItsClient() throws {
    let events = try events(recording)
    let names = events.filter { $0["name"] as? String == "thread_name" }.compactMap { event in
      (event["args"] as? [String: Any])?["name"] as? String
    }
    expectEqual(names.sorted(), ["c0", "n0", "n1"])
    let slice = try require(events.first { $0["cat"] as? String == "operation" })
    expectEqual(slice["ph"] as? String, "X")
    expectEqual(slice["name"] as? String, "write 7")
    expectEqual(number(slice, "ts"), 10_000)
    expectEqual(number(slice, "dur"), 30_000)
  }

  @Test func aMessageIsAFlowBetweenTwoSlices() throws {
    let events = try events(recording)
    let begins = events.filter { $0["ph"] as? String == "s" }
    let ends = events.filter { $0["ph"] as? String == "f" }
    expectEqual(begins.count, 3)
    expectEqual(ends.count, 3)
    expectEqual(Set(begins.compactMap { number($0, "id") }).count, 3)
    expectEqual(
      begins.compactMap { number($0, "id") }.sorted(), ends.compactMap { number($0, "id") }.sorted())
    expectEqual(ends.compactMap { number($0, "ts") }.sorted(), [10_000, 30_000, 35_000])
    for flow in begins + ends {
      // A flow belongs to a slice of the same thread that is open at its time.
      expectAny(
        events
      ) {
        $0["ph"] as? String == "X" && number($0, "tid") == number(flow, "tid")
          && number($0, "ts") == number(flow, "ts")
      }
      expectEqual(flow["bp"] as? String, "e")
    }
    let loss = try require(events.first { $0["ph"] as? String == "i" })
    expectEqual(loss["name"] as? String, "lost gossip: partition")
    expectEqual(number(loss, "ts"), 25_000)
  }

  @Test func aFaultIsAnAsynchronousSlice() throws {
    let faults = try events(recording).filter { $0["cat"] as? String == "fault" }
    expectEqual(faults.compactMap { $0["ph"] as? String }, ["b", "e"])
    expectEqual(faults.compactMap { number($0, "ts") }, [21_000, 28_000])
    expectEach(faults) { $0["name"] as? String == "partition (one)" && number($0, "id") == 0 }
  }

  @Test func timesAreExactToTheNanosecondAndNeverNegative() throws {
    let line =
      #"{"id":0,"sent":-1500,"received":[2501],"src":"n0","dest":"n1","type":"x","message":{"src":"n0","dest":"n1","body":{"type":"x"}}}"#
    var recording = recording
    recording.messages = [try MessageRecord(parsing: Array(line.utf8))]
    let events = try events(recording, DiagramFilter(from: Instant(nanoseconds: -10_000)))
    expectEach(events) { (number($0, "ts") ?? 0) >= 0 }
    let (send, receive) = (
      events.first { ($0["name"] as? String) == "send x" },
      events.first { ($0["name"] as? String) == "receive x" }
    )
    let times = try (require(send), require(receive))
    let distance = try require(number(times.1, "ts")) - require(number(times.0, "ts"))
    expectLess(abs(distance - 4.001), 1e-9)
  }

  @Test(arguments: MermaidDiagramTests.hostile) func whatNodesWriteIsText(text: String) throws {
    let recording = Recording(
      nodes: ["n0", "n1"], [op("write", RawJSON(string: text).description, 1...9)],
      [Trip(source: "n0", destination: "n1", type: text, sent: 2, received: [3])])
    let events = try events(recording)
    let sent = try require(events.first { ($0["name"] as? String)?.hasPrefix("send ") == true })
    let name = try require(sent["name"] as? String)
    expectNone(name.unicodeScalars) { [.control, .format].contains($0.properties.generalCategory) }
    expectLess(name.count, 500)
    let json = TraceEventFile(recording).json
    expectNone(json) { $0 < 0x20 }
    expectLess(json.count, 60_000)
  }
}
