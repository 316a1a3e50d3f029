import EddyApplicationCheckers
import EddyHistory
import EddyVerdicts
import EddyWire
import TesterSupport
import Testing

@Suite(.threaded) struct QueueOrderTests {
  @Test func `a dequeue that timed out excuses one overtaken message`() {
    func result(timeouts: Int) -> CheckResult {
      QueueChecker(.atLeastOnce, demandsOrder: true).check { op in
        for number in 0..<timeouts { op(10 + number, "dequeue", nil, .info) }
        for message in 1...5 { op(0, "enqueue", "\(message)") }
        for message in [3, 1, 2, 4, 5] { op(1, "dequeue", returns: "\(message)") }
      }
    }
    expectEqual(result(timeouts: 1).names, ["reordered"])
    expectEqual(result(timeouts: 1).counts, [1])
    expectEqual(result(timeouts: 2).validity, .valid)
    expectEqual(result(timeouts: 2).coverage.last, "FIFO order compared for 60% of the messages")
  }

  @Test(arguments: [("[1,2,3]", Validity.valid), ("[3,2,1]", .unknown), ("[1,3,2]", .unknown)])
  func `a drain shows the order only if it lists the messages in order`(
    _ drained: String, _ validity: Validity
  ) {
    let result = QueueChecker(.exactlyOnce, demandsOrder: true).check { op in
      for message in 1...3 { op(0, "enqueue", "\(message)") }
      op(1, "drain", returns: drained)
    }
    expectEqual(result.validity, validity)
  }

  @Test func `an empty poll proves a loss only at the end of the test`() {
    func validity(_ rest: (inout Script) -> Void) -> Validity {
      QueueChecker(.atLeastOnce).check { op in
        for message in ["1", "2"] { op(0, "enqueue", message) }
        op(1, "dequeue", returns: "1")
        op(1, "dequeue")
        rest(&op)
      }.validity
    }
    expectEqual(validity { $0(2, "dequeue") }, .invalid)
    expectEqual(validity { $0(2, "drain", nil, .info) }, .unknown)
    expectEqual(validity { $0(2, "dequeue", nil, .info) }, .unknown)
    expectEqual(validity { $0(0, "enqueue", "3") }, .unknown)
    // Nobody knows what the drain took.
    expectEqual(
      validity { op in
        op(2, "drain", nil, .info)
        op(3, "drain", returns: "[]")
      }, .unknown)
  }

  @Test func `a final dequeue that timed out after an empty one leaves a loss open`() {
    let result = QueueChecker(.atLeastOnce).check(ops: [
      Op(process: 0, function: "enqueue", argument: "1", start: 0, end: 1),
      Op(process: 0, function: "enqueue", argument: "2", start: 2, end: 3),
      Op(process: 1, function: "dequeue", result: "1", start: 4, end: 5),
      Op(process: 1, function: "dequeue", start: 6, end: 7, isFinal: true),
      Op(process: 1, function: "dequeue", start: 8, end: 9, outcome: .info, isFinal: true),
    ])
    expectEqual(result.validity, .unknown)
  }

  @Test func `one timeout does not explain both a late message and a missing message`() {
    let enqueues = (0..<5).map {
      Op(process: 0, function: "enqueue", argument: "\($0)", start: 2 * $0, end: 2 * $0 + 1)
    }
    let deliveries = [0, 1, 3, 2].enumerated().map {
      Op(process: 1, function: "dequeue", result: "\($1)", start: 20 + 2 * $0, end: 21 + 2 * $0)
    }
    let others = [
      Op(process: 2, function: "dequeue", start: 12, end: 13, outcome: .info),
      Op(process: 1, function: "dequeue", start: 30, end: 31, isFinal: true),
      Op(process: 1, function: "dequeue", start: 32, end: 33, outcome: .info, isFinal: true),
    ]
    let checker = QueueChecker(.atLeastOnce, demandsOrder: true)
    expectEqual(checker.check(ops: enqueues + deliveries + others).validity, .unknown)
  }

  @Test func `a repeated drain that timed out may have received the rest`() {
    let result = QueueChecker(.atLeastOnce).check { op in
      for message in ["1", "2"] { op(0, "enqueue", message) }
      op(1, "drain", returns: "[1]")
      op(1, "drain", nil, .info)
    }
    expectEqual(result.validity, .unknown)
  }
}
