import EddyCheckers
import EddyHistory
import EddyNode
import EddyTiming
import TesterSupport
import Testing

/// Histories in which polls and sends skip messages, or go back.
extension KafkaCheckerTests {
  @Test func aPollMustGoOnWhereTheLastOneEnded() {
    let result = pollSkip
    expectEqual(result.names, ["poll-skip"])
    expectEqual(result.countsOfAnomalies, [1])
    expectEqual(result.anomalies[0].operations, [13, 11, 3, 5])
  }

  /// A history that breaks one rule of order.
  struct Disorder: Sendable, CustomTestStringConvertible {
    var testDescription: String
    var anomaly: String
    var history: History

    init(_ rule: String, anomaly: String, _ build: (inout KafkaScript) -> Void) {
      (testDescription, self.anomaly, history) = (rule, anomaly, KafkaScript(build).history)
    }
  }

  static let disorders: [Disorder] = [
    Disorder("an assign does not excuse a skip in a key that is kept", anomaly: "poll-skip") {
      for message in 1...3 { $0.send(0, "a", message, at: message) }
      $0.assign(1, "a")
      $0.poll(1, "a", (1, 1))
      $0.assign(1, "b", "a")
      $0.poll(1, "a", (3, 3))
      $0.poll(2, "a", (1, 1), (2, 2), (3, 3))
    },
    Disorder("a poll must not repeat the last message", anomaly: "nonmonotonic-poll") {
      $0.send(0, "a", 1, at: 1)
      $0.poll(1, "a", (1, 1))
      $0.poll(1, "a", (1, 1))
    },
    Disorder("polls of one transaction must join", anomaly: "int-poll-skip") {
      for message in 1...3 { $0.send(0, "a", message, at: message) }
      $0.ok(1, "txn", #"[["poll"],["poll"]]"#, #"[["poll",{"a":[[1,1]]}],["poll",{"a":[[3,3]]}]]"#)
      $0.poll(2, "a", (1, 1), (2, 2), (3, 3))
    },
    Disorder("a poll must not repeat a message", anomaly: "int-nonmonotonic-poll") {
      $0.send(0, "a", 1, at: 1)
      $0.poll(1, "a", (1, 1), (1, 1))
    },
    Disorder("an indefinite send that was polled must stay in order too", anomaly: "nonmonotonic-send") {
      $0.send(0, "a", 1, at: 5)
      $0.send(0, "a", 2, .info)
      $0.poll(1, "a", (3, 2), (5, 1))
    },
  ]

  @Test(arguments: disorders) func aBrokenRuleOfOrderIsTheOnlyAnomaly(disorder: Disorder) {
    expectEqual(KafkaChecker().check(disorder.history).names, [disorder.anomaly])
  }

  @Test func aPollMustNotGoBack() {
    let result = pollGoesBack
    expectEqual(result.names, ["nonmonotonic-poll"])
    expectEqual(result.operationsOfExamples, [[11, 9]])
  }

  @Test func aPollMustNotSkipWithinItself() {
    let result = skipWithinPoll
    expectEqual(result.names, ["int-poll-skip"])
    expectEqual(result.operationsOfExamples, [[7, 3]])
  }

  @Test func aPollMustBeInOrder() {
    let result = pollOutOfOrder
    expectEqual(result.names, ["int-nonmonotonic-poll"])
    expectEqual(result.operationsOfExamples, [[5]])
  }

  @Test func aClientsMessagesMustStayInOrder() {
    let result = sendsOutOfOrder
    expectEqual(result.names, ["nonmonotonic-send"])
    expectEqual(result.operationsOfExamples, [[3, 1]])
  }

  /// A log that loses its tail gives the offsets out anew. Whoever was there first, the process's order is
  /// turned round.
  @Test(arguments: [0, 1])
  func anOffsetThatIsGivenOutAgainTurnsTheOrderRound(first: Int) {
    let result = check {
      $0.send(first, "a", 1, at: 0)
      $0.send(0, "a", 2, at: 1)
      $0.send(0, "a", 3, at: 0)
      $0.poll(2, "a", (0, 3), (1, 2))
    }
    expectEqual(result.names, ["inconsistent-offsets", "lost-write", "nonmonotonic-send", "unseen"])
  }

  /// A node that tells the offset after the true one makes two messages share an offset. That is wrong by
  /// itself; in what order clients see the two says nothing.
  @Test func messagesThatShareAnOffsetHaveNoOrder() {
    for isOnePoll in [true, false] {
      let result = check {
        $0.send(0, "a", 1, at: 1)
        $0.send(0, "a", 2, at: 1)
        if isOnePoll {
          $0.poll(1, "a", (0, 1), (1, 2))
        } else {
          $0.poll(1, "a", (0, 1))
          $0.poll(1, "a", (1, 2))
        }
      }
      expectEqual(result.names, ["inconsistent-offsets", "duplicate"])
    }
  }

  @Test(arguments: [[1, 0], [0, 2, 1]])
  func aTransactionsMessagesMustStayInOrder(offsets: [Int]) {
    let sends = offsets.indices.map { #"["send","a",\#($0)]"# }.joined(separator: ",")
    let results = offsets.enumerated().map { #"["send","a",[\#($1),\#($0)]]"# }.joined(separator: ",")
    let result = check {
      $0.ok(0, "txn", "[\(sends)]", "[\(results)]")
      for (message, offset) in offsets.enumerated().sorted(by: { $0.element < $1.element }) {
        $0.poll(1, "a", (offset, message))
      }
    }
    expectEqual(result.names, ["int-nonmonotonic-send"])
    expectEqual(result.details["int-nonmonotonic-send"]?["count"], 1)
  }
}
