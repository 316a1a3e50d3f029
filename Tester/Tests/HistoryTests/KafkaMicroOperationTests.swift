import EddyHistory
import EddyNode
import TesterSupport
import Testing

@Suite(.threaded) struct KafkaMicroOperationTests {
  /// Jepsen's own clients use numbers as keys, and a poll names them in a map.
  @Test(arguments: ["5", #""5""#]) func aKeyIsTheSameInASendAndInAPoll(key: String) throws {
    let value = try RawJSON(parsing: #"[["send", \#(key), [0, 7]], ["poll", {"5": [[0, 7]]}]]"#)
    let operations = KafkaMicroOperation.list(value)
    expectEqual(KafkaMicroOperation.highestOffsets(operations, where: \.isSend), ["5": 0])
    expectEqual(KafkaMicroOperation.highestOffsets(operations), ["5": 0])
  }
}
