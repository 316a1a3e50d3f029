import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyReport
import EddyRun
import TesterSupport
import Testing

/// What is told of a counter that is kept in a service.
@Suite(.threaded) struct StoreCausesTests {
  /// A request of a node to seq-kv, which takes it after 1 ms and answers within another.
  private func call(
    _ node: String, _ type: String, _ number: Int, _ start: Int, _ body: String = "", error: Int? = nil,
    value: Int? = nil, isOld: Bool = false
  ) -> [Trip] {
    var request = message(node, "seq-kv", type, start, start + 1)
    request.body = #"{"type":"\#(type)","msg_id":\#(number),"key":"sum"\#(body)}"#
    let kind = error == nil ? "\(type)_ok" : "error"
    var answer = message("seq-kv", node, kind, start + 1, start + 2)
    answer.body =
      #"{"type":"\#(kind)","in_reply_to":\#(number)"# + (error.map { #","code":\#($0)"# } ?? "")
      + (value.map { #","value":\#($0)"# } ?? "") + "}"
    answer.isOld = isOld
    return [request, answer]
  }

  private func swap(_ node: String, _ number: Int, _ start: Int, _ from: Int, _ to: Int, error: Int? = nil)
    -> [Trip]
  {
    call(
      node, "cas", number, start, #","from":\#(from),"to":\#(to),"create_if_not_exists":true"#, error: error)
  }

  /// The circumstances of the first wrong sum.
  private func circumstances(_ spans: [Span], _ calls: [Trip]) -> [String] {
    let clients = spans.enumerated().flatMap { client, span in
      [
        message(
          "c\(client)", span.node, span.function, span.milliseconds.lowerBound, span.milliseconds.lowerBound),
        message(
          span.node, "c\(client)", span.function + "_ok", span.milliseconds.upperBound,
          span.milliseconds.upperBound),
      ]
    }
    let inOrder = (clients + calls).enumerated().sorted {
      ($0.element.sent, $0.offset) < ($1.element.sent, $1.offset)
    }
    let recording = Recording(nodes: ["n0", "n1"], spans, inOrder.map(\.element))
    let results = Results(
      history: recording.history, network: NetworkStatistics(), workload: CounterChecker()
    )
    .explained(by: recording)
    return results.anomalies.first?.examples.first?.circumstances ?? []
  }

  @Test func aReadThatTheServiceAnsweredFromAnOlderStateIsNamed() {
    let adds = swap("n0", 1, 11, 0, 3) + swap("n0", 2, 31, 3, 5)
    let spans = [add("3", 10...20), add("2", 30...40), finalRead("3", 50...60, on: "n1")]
    expectEqual(
      circumstances(spans, adds + call("n1", "read", 1, 51, value: 3, isOld: true)),
      [
        """
        seq-kv answered n1's read of \"sum\" at 0.052 s (message 10) with 3. That is a stale read, \
        which a sequentially consistent store allows. The latest value was 5, written by n0 at 0.031 s \
        (message 5).
        """,
        "To read the latest value, have n1 write a new value before the read.",
      ])
  }

  @Test func anAddThatWasAcknowledgedThoughItsSwapWasRefusedIsNamed() {
    let spans = [add("3", 10...20), add("2", 30...40), finalRead("3", 50...60, on: "n1")]
    let read = call("n1", "read", 1, 51, value: 3)
    expectEqual(
      circumstances(spans, swap("n0", 1, 11, 0, 3) + swap("n0", 2, 31, 0, 2, error: 22) + read),
      [
        """
        seq-kv rejected n0's compare-and-set of \"sum\" from 0 to 2 at 0.031 s (message 5). n0 still \
        acknowledged the add (operation 2).
        """
      ])
  }

  /// Two clients read on a node at the same time, and the service answers them differently.
  @Test func theReadOfAnotherOperationIsNotTakenForItsOwn() {
    let spans = [add("3", 10...20), finalRead("0", 50...60, on: "n1"), finalRead("3", 50...61, on: "n1")]
    let reads =
      call("n1", "read", 1, 51, error: 20, isOld: true) + call("n1", "read", 2, 52, value: 3)
    let circumstances = circumstances(spans, swap("n0", 1, 11, 0, 3) + reads)
    expectContains(circumstances.first, "with \"key does not exist\". That is a stale read")
  }

  /// Of two adds of 2 at a time one needs a second attempt. What is missing is not theirs.
  @Test func anAddThatTriedAgainIsNotBlamed() {
    let spans = [
      add("2", 10...40), add("2", 11...41), add("1", 42...45, on: "n1"), finalRead("4", 50...60, on: "n1"),
    ]
    let calls =
      swap("n0", 1, 12, 0, 2) + swap("n0", 2, 15, 0, 2, error: 22) + swap("n0", 3, 20, 2, 4)
      + call("n1", "read", 1, 51, value: 4)
    expectEqual(circumstances(spans, calls), [])
  }
}
