import EddyApplicationCheckers
import EddyHistory
import EddyVerdicts
import EddyWire
import TesterSupport
import Testing

@testable import ApplicationCheckersTests

extension QueueOrderTests {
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
