import EddyHistory
import EddyTiming
import EddyVerdicts
import EddyWire

/// An operation as a test writes it. Values are JSON, and times are milliseconds.
struct Op {
  var process: Int
  var function: String
  var argument: String?
  var result: String?
  var start: Int
  var end: Int
  /// Nil if it never completed.
  var outcome: Operation.Kind? = .ok
  var isFinal = false
  var error: String?

  var isUnknown: Bool { outcome != .ok && outcome != .fail }
  /// The time by which it has taken effect.
  var deadline: Int { isUnknown ? .max : end }
}

/// Operations that follow each other: each takes 1 ms, and the next begins 9 ms later.
struct Script {
  private(set) var ops: [Op] = []
  var now = 0

  init(_ build: (inout Script) -> Void) { build(&self) }

  /// Its completion has the index 2n + 1 if it is the nth operation, from 0.
  mutating func callAsFunction(
    _ process: Int, _ function: String, _ argument: String? = nil, _ outcome: Operation.Kind = .ok,
    returns result: String? = nil, isFinal: Bool = false, error: String? = nil
  ) {
    now += 10
    ops.append(
      Op(
        process: process, function: function, argument: argument, result: result, start: now, end: now + 1,
        outcome: outcome, isFinal: isFinal, error: error))
  }
}

func json(_ text: String) -> RawJSON {
  guard let value = try? RawJSON(parsing: text) else { preconditionFailure("no JSON: \(text)") }
  return value
}

extension History {
  init(ops: [Op]) {
    var entries: [Operation] = []
    for op in ops {
      var entry = Operation(
        time: Instant(nanoseconds: op.start * 1_000_000), process: .client(op.process), kind: .invoke,
        function: op.function, value: op.argument.map(json), isFinal: op.isFinal)
      entries.append(entry)
      guard let outcome = op.outcome else { continue }
      (entry.time, entry.kind) = (Instant(nanoseconds: op.end * 1_000_000), outcome)
      entry.error = op.error.map { OperationError(name: $0) }
      if outcome == .ok, let result = op.result { entry.value = json(result) }
      entries.append(entry)
    }
    self.init(entries.sorted { $0.time.nanoseconds < $1.time.nanoseconds })
  }
}

extension Checker {
  func check(ops: [Op]) -> CheckResult { check(History(ops: ops)) }
  func check(_ build: (inout Script) -> Void) -> CheckResult { check(ops: Script(build).ops) }
}

extension CheckResult {
  var counts: [Int] { anomalies.map(\.count) }
  /// The first example in words.
  var account: String { anomalies.first?.examples[0].explanation ?? reason ?? "" }
  var cited: [Int] { anomalies.first?.operations ?? [] }
}

extension SeededGenerator {
  /// Operations without functions, each of its own process, at distinct times and of any outcome.
  mutating func spans(_ count: Int) -> [Op] {
    // Sorted times with some exchanged: most operations overlap with few others.
    var times = Array(1...2 * count)
    for _ in 0..<below(3 * count) {
      let place = below(2 * count - 1)
      times.swapAt(place, place + 1)
    }
    return (0..<count).map { number in
      let (a, b) = (times[2 * number], times[2 * number + 1])
      let outcomes: [Operation.Kind?] = [.ok, .ok, .ok, .ok, .ok, .ok, .fail, .info, nil]
      return Op(
        process: number, function: "", start: min(a, b), end: max(a, b),
        outcome: outcomes[below(outcomes.count)])
    }
  }
}

/// All subsets of some elements.
func subsets<Element>(_ elements: [Element]) -> [[Element]] {
  elements.reduce([[]]) { sets, element in sets + sets.map { $0 + [element] } }
}

/// A server and the scripts of its clients.
protocol System {
  /// The function and the argument of a client's next operation.
  mutating func request(of client: Int, _ random: inout SeededGenerator) -> (String, String?)
  /// Carries out an operation; nil if it fails.
  mutating func apply(_ op: Op, at now: Int, _ random: inout SeededGenerator) -> String?
  /// Tells a client how its operation ended.
  mutating func ended(_ op: Op)
}

extension System {
  func ended(_ op: Op) {}

  /// Runs clients. A request that times out may still take effect, much later.
  mutating func run(seed: Int, count: Int, clients: Int = 4, timeouts: Double = 0.1) -> [Op] {
    var random = SeededGenerator(seed: UInt64(seed))
    var (ops, late, now): ([Op], [Op], Int) = ([], [], 100)
    var running = [(op: Op, isApplied: Bool)?](repeating: nil, count: clients)
    while ops.count < count || running.contains(where: { $0 != nil }) {
      now += 1
      let client = random.below(clients)
      if !late.isEmpty, random.chance(0.05) {
        _ = apply(late.remove(at: random.below(late.count)), at: now, &random)
      } else if var (op, isApplied) = running[client] {
        let timesOut = random.chance(timeouts / 2)
        if timesOut || isApplied {
          if !isApplied, random.chance(0.5) { late.append(op) }
          (op.end, op.outcome) = (now, timesOut ? .info : op.result == nil ? .fail : .ok)
          ops.append(op)
          ended(op)
          running[client] = nil
        } else {
          (op.result, isApplied) = (apply(op, at: now, &random), true)
          running[client] = (op, isApplied)
        }
      } else if ops.count < count {
        let (function, argument) = request(of: client, &random)
        running[client] = (
          Op(process: client, function: function, argument: argument, start: now, end: now), false
        )
      }
    }
    return ops
  }

  /// Adds a final operation of a new process.
  mutating func finish(_ ops: inout [Op], with function: String) {
    var random = SeededGenerator(seed: 0)
    let now = (ops.last?.end ?? 0) + 1_000
    var op = Op(process: 1_000, function: function, start: now, end: now + 1, isFinal: true)
    op.result = apply(op, at: now, &random)
    ops.append(op)
  }
}
