import EddyHistory
import EddyJudges
import EddyVerdicts
import EddyWire
import Expectations
import Skipping
import TestThreads
import Testing

/// A queue that can deliver a message again, tried in every order of the operations.
private struct QueueModel {
  var isOrdered = false
  var redelivers = true
  var hasAcks = false

  /// - Parameters:
  ///   - fresh: The messages that were never delivered, the oldest first.
  ///   - taken: The other messages.
  func allows(_ rest: [Op], fresh: [String] = [], taken: Set<String> = [], acked: Set<String> = []) -> Bool {
    let now = rest.map(\.deadline).min() ?? .max
    return now == .max
      || rest.indices.contains { place in
        var others = rest
        let op = others.remove(at: place)
        guard op.start < now else { return false }
        func delivers(_ message: String) -> Bool {
          (isOrdered ? fresh.first == message : fresh.contains(message))
            && allows(
              others, fresh: fresh.filter { $0 != message }, taken: taken.union([message]), acked: acked)
        }
        switch (op.function, op.result) {
        case ("enqueue", _): return allows(others, fresh: fresh + [op.argument!], taken: taken, acked: acked)
        case ("ack", _): return allows(others, fresh: fresh, taken: taken, acked: acked.union([op.argument!]))
        case _ where op.isUnknown: return fresh.contains(where: delivers)
        case (_, let message?):
          return delivers(message)
            || redelivers && taken.contains(message)
              && allows(others, fresh: fresh, taken: taken, acked: acked)
        default: return fresh.isEmpty && (!hasAcks || taken.isSubset(of: acked))
        }
      }
  }
}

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

  @Suite(.long) struct Long {
    /// Enqueues of different messages, dequeues of any of them, and a final dequeue that finds nothing.
    private func operations(_ random: inout SeededGenerator) -> [Op] {
      var ops = random.spans(4 + random.below(4))
      var (sent, waiting) = ([String](), [String]())
      for place in ops.indices {
        if waiting.isEmpty && (sent.isEmpty || random.chance(0.7)) || place < 2 || random.chance(0.15) {
          sent.append("\(place)")
          waiting.append("\(place)")
          ops[place].function = "enqueue"
          ops[place].argument = "\(place)"
        } else {
          ops[place].function = "dequeue"
          ops[place].result =
            waiting.isEmpty ? random.pick(sent) : waiting.remove(at: random.below(waiting.count))
        }
        if ops[place].outcome == .fail { ops[place].outcome = .info }
      }
      return ops + [Op(process: 99, function: "dequeue", start: 98, end: 99, isFinal: true)]
    }

    @Test(arguments: [QueueChecker.Guarantee.atLeastOnce, .exactlyOnce])
    func `FIFO order with timeouts gets the verdict of trying every order`(
      _ guarantee: QueueChecker.Guarantee
    ) {
      var random = SeededGenerator(seed: 5)
      var (reordered, valid) = (0, 0)
      for _ in 0..<2_500 {
        let ops = operations(&random)
        let result = QueueChecker(guarantee, demandsOrder: true).check(ops: ops)
        let isAllowed = QueueModel(isOrdered: true, redelivers: guarantee == .atLeastOnce).allows(ops)
        expectEqual(result.validity != .invalid, isAllowed, "\(ops)")
        if result.names == ["reordered"] { reordered += 1 }
        if result.validity == .valid { valid += 1 }
      }
      expectGreater(reordered, 30)
      expectGreater(valid, 30)
    }

    @Test func `acknowledgments get the verdict of trying every order`() {
      var random = SeededGenerator(seed: 6)
      var (lost, valid) = (0, 0)
      for _ in 0..<1_500 {
        var ops = operations(&random)
        let acks = ops.filter { $0.result != nil && $0.outcome == .ok }.enumerated().map { number, dequeue in
          Op(
            process: 50 + number, function: "ack", argument: dequeue.result, start: 50 + 2 * number,
            end: 51 + 2 * number,
            outcome: random.pick([.ok, .ok, .ok, .info, .fail]))
        }
        guard !acks.isEmpty, ops.count + acks.count < 10 else { continue }
        ops += acks
        let result = QueueChecker(.atLeastOnce).check(ops: ops)
        expectEqual(
          result.validity != .invalid, QueueModel(hasAcks: true).allows(ops.filter { $0.outcome != .fail }),
          "\(ops)")
        if result.names == ["lost"] { lost += 1 }
        if result.validity == .valid { valid += 1 }
      }
      expectGreater(lost, 30)
      expectGreater(valid, 30)
    }
  }
}
