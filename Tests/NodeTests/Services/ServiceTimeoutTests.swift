import EddyNode
import EddyTiming
import TestSupport
import Testing

/// The timeouts of `KeyValueStore`.
@Suite(.threaded) struct ServiceTimeoutTests {
  /// The seconds between the requests of a read that gets no reply.
  private func pauses(_ store: KeyValueStore, attempts: Int, _ talk: Conversation) throws -> [Double] {
    store.read("k", attempts: attempts, on: talk.node) { _, _ in }
    var pauses: [Double] = []
    while let deadline = talk.node.nextDeadline {
      pauses.append(Double((deadline - talk.now).nanoseconds) / 1e9)
      talk.pass(deadline - talk.now)
    }
    talk.dropOutput()
    return pauses
  }

  /// Answers a read after so long, however late that is.
  private func answerRead(after delay: Duration, _ talk: Conversation) throws {
    KeyValueStore.linearizable.read("k", attempts: 1, on: talk.node) { _, _ in }
    let request = try talk.request()
    talk.pass(delay)
    try talk.answer(request, #"{"type":"read_ok","value":1}"#)
  }

  @Test func attemptsBackOffUntilAReplyComes() throws {
    let talk = try Conversation()
    try expectEqual(pauses(.linearizable, attempts: 5, talk), [1, 2, 4, 4, 4])
    try expectEqual(pauses(.sequential, attempts: 1, talk), [1], "each service has a separate timeout")
    try answerRead(after: .milliseconds(10), talk)
    try expectEqual(pauses(.linearizable, attempts: 1, talk), [1])
  }

  @Test func lateRepliesTeachTheClientALongRoundTrip() throws {
    let talk = try Conversation()
    for _ in 0..<4 { try answerRead(after: .seconds(6), talk) }
    try expectEqual(pauses(.linearizable, attempts: 2, talk), [12, 12])
  }

  @Test func aPauseDuringARequestWithALongTimeoutRaisesOtherTimeoutsOnlyALittle() throws {
    let talk = try Conversation()
    KeyValueStore("lin-kv", timeout: .seconds(60)).read("k", attempts: 1, on: talk.node) { _, _ in }
    let request = try talk.request()
    talk.pass(.seconds(30))
    try talk.answer(request, #"{"type":"read_ok","value":1}"#)
    try expectEqual(pauses(.linearizable, attempts: 1, talk), [4])
  }

  @Test func aTimeoutThatWasSetIsFixed() throws {
    var changed = KeyValueStore.linearizable
    changed.timeout = .seconds(3)
    try expectEqual(pauses(changed, attempts: 2, Conversation()), [3, 3])
    try expectEqual(
      pauses(KeyValueStore("lin-kv", timeout: .seconds(1)), attempts: 2, Conversation()), [1, 1])
  }
}
