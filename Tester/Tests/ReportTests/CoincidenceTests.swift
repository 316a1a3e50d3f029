import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyRun
import TesterSupport
import Testing

@testable import EddyDiagnosis
@testable import EddyReport

/// A number in a message that equals a value is not taken for it.
@Suite(.threaded) struct CoincidenceTests {
  /// n0 sends the values 0 to 7 to n1, which returns all but 3. In a format, `V` is the value, and `S` is the value before
  /// it, which n0 knows. So the message after that of value 3 has a 3 too. `…` is a second pair in some messages.
  private func recording(_ format: String, isLost: Bool, more: [Trip] = []) -> Recording {
    var (spans, trips): ([Span], [Trip]) = ([], more)
    for value in 0..<8 {
      let time: Int = 10 + 10 * value
      spans.append(op("broadcast", "\(value)", time...time + 1))
      if value != 3 { spans.append(read("\((0...value).filter { $0 != 3 })", time + 5...time + 6, on: "n1")) }
      var trip: Trip = message("n0", "n1", "gossip", time + 1, time + 2)
      if value == 3, isLost { (trip.received, trip.dropped) = ([], [(time + 2, .loss)]) }
      trip.payload = format.replacing("…", with: value % 2 == 1 ? "" : ",S,V").replacing(
        "V", with: "\(value)"
      )
      .replacing("S", with: "\(max(0, value - 1))")
      trips.append(trip)
    }
    spans.append(finalRead("[0,1,2,4,5,6,7]", 200...210, on: "n1"))
    return Recording(nodes: ["n0", "n1"], spans, trips.sorted { $0.sent < $1.sent })
  }

  private func text(_ recording: Recording) -> String {
    Results(history: recording.history, workload: SetFullChecker(add: "broadcast")).explained(by: recording)
      .consoleText
  }

  /// What the report's table says about value 3 on n1.
  private func cell(_ recording: Recording) -> String? {
    ValueSpread(recording)?.losses?.rows[1].cells[0]?.text
  }

  @Test(arguments: [
    #"{"seq":S,"value":V}"#, #"[{"seq":S,"value":V}]"#, "[[S,V]]", "[V,S]", "[S,[V]]", #"{"V":S}"#,
    #"{"S":V}"#,
    #"["S","V"]"#, #"{"values":[V],"clock":[S,0]}"#,
  ])
  func theValueIsToldFromANumberBesideIt(format: String) {
    let (lost, ignored) = (recording(format, isLost: true), recording(format, isLost: false))
    expectContains(text(lost), "Likely cause: A lost message was not retried.")
    expectLacks(text(lost), "n1 got")
    expectEqual(cell(lost), "never")
    expectContains(text(ignored), "Likely cause: n1 had value 3 at 0.042 s, but did not return it.")
    expectEqual(cell(ignored), "lost")
  }

  /// The second and the third may also be values that n1 ignores.
  @Test(arguments: [
    #"[S,"vV"]"#, #"{"values":[V],"acked":[S]}"#, #"[["add",V],["seq",S]]"#, #""vV""#,
  ])
  func withAnotherReadingThereIsNoCause(format: String) {
    let lost: Recording = recording(format, isLost: true)
    expectContains(text(lost), "Invalid: 1 lost value")
    expectLacks(text(lost), "Likely cause")
    expectLacks(text(lost), "n1 got")
    expectEqual(cell(lost), "never")
  }

  @Test func aFlatListOfPairsIsNoListOfValues() {
    let lost: Recording = recording("[S,V…]", isLost: true)
    expectLacks(text(lost), "n1 had value")
    expectEqual(cell(lost), "never")
  }

  @Test func aListWithANumberThatItsSenderCannotKnowHasNoValues() {
    let acks: [Trip] = [5, 100].map { message("n0", "n1", "ack", $0, $0 + 1, payload: "[3]") }
    expectContains(text(recording("[V]", isLost: true, more: acks)), "A lost message was not retried.")
  }

  @Test func aFieldWithTheLatestValueDoesNotDeliverIt() {
    let beats: [Trip] = (0..<8).map {
      message("n0", "n1", "beat", 13 + 10 * $0, 18 + 10 * $0, payload: "\($0)")
    }
    expectLacks(text(recording("[V]", isLost: true, more: beats)), "n1 had value")
  }

  /// During each add, n0 sends two requests, and the first one is answered late. `D` is the amount.
  @Test(arguments: [(#""term":1"#, false), (#""term":1,"delta":D"#, true), (#""deltas":[[1,D]]"#, true)])
  func aRequestIsRepeatedOnlyIfItHasTheAmount(fields: String, isRepeated: Bool) {
    var (spans, trips): ([Span], [Trip]) = ([], [])
    for (index, amount) in [2, 3, 1].enumerated() {
      let time: Int = 100 * index
      spans.append(op("add", "\(amount)", time...time + 90))
      for start in [time + 10, time + 20] {
        var request: Trip = message("n0", "n1", "push", start, start + 1)
        request.body = #"{"type":"push","msg_id":\#(start),\#(fields.replacing("D", with: "\(amount)"))}"#
        var reply: Trip = message("n1", "n0", "push_ok", start + 1, start + 30)
        reply.body = #"{"type":"push_ok","in_reply_to":\#(start)}"#
        trips += [request, reply]
      }
    }
    let recording = Recording(nodes: ["n0", "n1"], spans, trips)
    let account = MistakenTimeouts(recording, RemoteCalls(recording)).repetition(among: [5])
    expectEqual(!account.isEmpty, isRepeated, "\(account.sentences)")
  }
}
