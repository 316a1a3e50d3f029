import EddyApplicationCheckers
import EddyHistory
import EddyVerdicts
import EddyWire
import TesterSupport
import Testing

struct Broker: System {
  enum Mistake: String, CaseIterable { case lost, duplicated, unexpected }

  var mistake: Mistake?
  /// Whether a message comes again unless it is acknowledged.
  var hasAcks = false
  var ready: [String] = []
  var taken: [(message: String, client: Int)] = []
  var working: [Int: String] = [:]
  var count = 0
  /// The message that the mistake hits.
  static let victim = "10"

  mutating func request(of client: Int, _ random: inout SeededGenerator) -> (String, String?) {
    if let message = working.removeValue(forKey: client), random.chance(0.8) { return ("ack", message) }
    guard random.chance(0.45) else { return ("dequeue", nil) }
    count += 1
    return ("enqueue", "\(count)")
  }

  mutating func apply(_ op: Op, at now: Int, _ random: inout SeededGenerator) -> String? {
    if !taken.isEmpty, random.chance(0.15) { ready.append(taken.removeFirst().message) }
    switch op.function {
    case "enqueue":
      let slip = op.argument == Self.victim ? mistake : nil
      ready += Array(repeating: op.argument!, count: slip == .lost ? 0 : slip == .duplicated ? 2 : 1)
      return slip == .unexpected ? nil : op.argument
    case "ack":
      let place = taken.firstIndex { $0 == (op.argument!, op.process) }
      return place.map { taken.remove(at: $0).message }
    case "drain": return "[" + (ready + taken.map(\.message)).joined(separator: ",") + "]"
    default:
      guard !ready.isEmpty else { return random.chance(0.5) ? "null" : nil }
      if hasAcks { taken.append((ready[0], op.process)) }
      return ready.removeFirst()
    }
  }

  mutating func ended(_ op: Op) {
    if hasAcks, op.function == "dequeue", op.outcome == .ok, op.result != "null" {
      working[op.process] = op.result
    }
  }
}

@Suite(.threaded) struct QueueTests {
  @Test(arguments: [false, true]) func aRightBrokerIsValidWithTimeouts(hasAcks: Bool) {
    for seed in 0..<30 {
      var broker = Broker(hasAcks: hasAcks)
      var ops = broker.run(seed: seed, count: 150)
      expectNotEqual(QueueChecker(.exactlyOnce).check(ops: ops).validity, .invalid, "seed \(seed)")
      broker.finish(&ops, with: "drain")
      expectEqual(
        QueueChecker(.exactlyOnce, demandsOrder: true).check(ops: ops).validity, .valid, "seed \(seed)")
    }
  }

  @Test(arguments: Broker.Mistake.allCases) func aMistakeIsFoundIfTheGuaranteeForbidsIt(
    _ mistake: Broker.Mistake
  ) {
    var broker = Broker(mistake: mistake)
    var ops = broker.run(seed: 1, count: 100, timeouts: 0)
    broker.finish(&ops, with: "drain")
    let history = History(ops: ops)
    let result = QueueChecker(.exactlyOnce).check(history)
    expectEqual(result.names, [mistake.rawValue])
    expectEqual(result.cited.last.map { history[$0].value }, json(Broker.victim))
    expectEqual(
      QueueChecker(.atLeastOnce).check(history).validity, mistake == .duplicated ? .valid : .invalid)
    expectEqual(QueueChecker(.atMostOnce).check(history).validity, mistake == .lost ? .valid : .invalid)
  }

  @Test(
    arguments: [(nil, .invalid), ("empty", .invalid), ("connection-refused", .unknown)]
      as [(String?, Validity)])
  func aMessageIsLostOnlyIfTheQueueWasSeenEmpty(_ error: String?, _ validity: Validity) {
    let result = QueueChecker(.atLeastOnce).check { op in
      op(0, "enqueue", "1")
      op(0, "enqueue", #"{"b":1,"a":2}"#)
      op(1, "dequeue", returns: #"{"a": 2, "b": 1}"#)
      op(1, "dequeue", nil, .fail, error: error)
    }
    expectEqual(result.validity, validity)
    expectEqual(result.cited, validity == .invalid ? [7, 1] : [])
  }

  @Test func theOrderCountsOnlyIfItIsDemanded() {
    let ops = Script { op in
      for message in ["1", "2"] { op(0, "enqueue", message) }
      op(2, "dequeue", nil, .info)
      for message in ["2", "1"] { op(1, "dequeue", returns: message) }
    }.ops
    expectEqual(QueueChecker(.exactlyOnce).check(ops: ops).validity, .valid)
    let result = QueueChecker(.exactlyOnce, demandsOrder: true).check(ops: ops)
    expectEqual(result.names, ["reordered"])
    expectEqual(result.cited, [7, 9, 1, 3])
    // The dequeue of unknown outcome may have had the first message, which then came again. That leaves nothing to compare.
    expectEqual(QueueChecker(.atLeastOnce, demandsOrder: true).check(ops: ops).validity, .unknown)
  }

  @Test func anEmptyDequeueBeforeAnOlderMessageProvesNothing() {
    let result = Cases.emptyDequeueBeforeOlderMessage
    expectEqual(result.validity, .unknown)
    expectContains(result.account, "(operation 5)")
    expectContains(result.account, "(operation 7)")
  }

  @Test func aJobThatIsTakenAndNotAcknowledgedMustComeAgain() {
    func result(_ rest: (inout Script) -> Void) -> CheckResult {
      QueueChecker(.exactlyOnce).check { op in
        for job in ["1", "2"] {
          op(0, "enqueue", job)
          op(1, "dequeue", returns: job)
        }
        op(1, "ack", "1")
        rest(&op)
      }
    }
    expectEqual(result { $0(2, "drain", returns: "[2]") }.validity, .valid)
    expectEqual(result { $0(2, "dequeue") }.validity, .unknown)
    let lost = result { $0(2, "dequeue", isFinal: true) }
    expectEqual(lost.names, ["lost"])
    expectEqual(lost.cited, [11, 5, 7])
    let again = result { $0(2, "drain", returns: "[2,1]") }
    expectEqual(again.names, ["duplicated"])
    expectEqual(again.cited, [11, 9, 1])
    let twice = result { op in
      op(2, "dequeue", returns: "2")
      op(1, "ack", "2")
      op(2, "ack", "2")
    }
    expectEqual(twice.names, ["duplicated"])
    expectEqual(twice.cited, [15, 13, 7, 11, 5])
  }
}
