import EddyReport
import TesterSupport
import Testing

/// Nodes that send each other the same messages without end.
@Suite(.threaded) struct MessageStormTests {
  /// Two nodes that send `count` messages in a second, with the text that `payload` gives each.
  private func storm(_ count: Int, _ payload: (Int) -> String) -> String? {
    let trips = (0..<count).map { number in
      let (one, other) = number % 3 == 0 ? ("n1", "n0") : ("n0", "n1")
      let time = 1000 * number / count
      return message(one, other, "broadcast", time, time + 1, payload: payload(number))
    }
    return Recording(nodes: ["n0", "n1"], [op("broadcast", "5", 0...1)], trips).storm
  }

  @Test func whoSendsWhatHowOftenIsSaid() {
    expectEqual(
      storm(900) { _ in "5" },
      """
      Nodes keep sending each other the same messages: n0 sent `broadcast` with 5 to n1 600 times, n1 sent \
      `broadcast` with 5 to n0 300 times. Of 900 messages between nodes, only 2 are distinct.
      """)
  }

  @Test func manyDifferentMessagesAndAFewEqualOnesAreNone() {
    expectEqual(storm(900) { "\($0)" }, nil)
    expectEqual(storm(90) { _ in "5" }, nil, "heartbeats")
  }
}
