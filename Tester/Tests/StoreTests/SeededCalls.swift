import EddyWire

/// The concurrent calls of three clients to a correct system. Single quotes stand for double quotes.
struct SeededCalls {
  struct Call {
    var function: String
    var input: String?
    var output: String?
    var isFinal = false
    var type = "ok"
    var process = 0
    /// In microseconds. No two times of a history are equal.
    var start = 0, end = 0
  }

  private(set) var calls: [Call] = []
  /// The same calls, but the last one shows a bug.
  private(set) var wrongCalls: [Call] = []

  init(checker: String, seed: Int) {
    var random = SeededGenerator(seed: UInt64(seed))
    var (steps, wrong) = Self.steps(of: checker, numbers: (1...6).map { 100 * $0 + random.below(100) })
    let isLock: Bool = ["mutex", "lease"].contains(checker)
    // An attempt that fails or times out has no effect here.
    if !isLock, checker != "echo" {
      var attempt: Call = Self.steps(of: checker, numbers: [999]).0[checker.hasPrefix("bank") ? 1 : 0]
      (attempt.type, attempt.output) = (random.pick(["fail", "info"])!, nil)
      steps.insert(attempt, at: 1 + random.below(steps.count - 1))
    }
    for (number, step) in steps.enumerated() {
      var call: Call = step
      // Each call takes effect at this moment. The first and the last overlap no other.
      let moment: Int = 1_000 * (number + (number == 0 ? 2 : number == steps.count - 1 ? 8 : 5))
      let spread: Int = isLock ? 400 : 1_400
      call.process = isLock ? number / 2 % 3 : call.function == "poll" ? 3 : number % 3
      call.start = 100 * (moment - 1 - random.below(spread)) + number
      call.end = 100 * (moment + 1 + random.below(spread)) + 50 + number
      calls.append(call)
    }
    wrongCalls = calls
    if isLock {
      wrongCalls.remove(at: calls.count - 2)
    } else {
      wrongCalls[calls.count - 1].output = wrong
    }
  }

  /// The calls in the order in which they take effect, and a wrong result for the last.
  private static func steps(of checker: String, numbers: [Int]) -> ([Call], String) {
    func each(_ calls: (_ number: Int, _ sofar: [Int]) -> [Call]) -> [Call] {
      numbers.indices.flatMap { calls(numbers[$0], Array(numbers[...$0])) }
    }
    func call(_ function: String, _ input: String?, _ output: String? = nil, isFinal: Bool = false) -> Call {
      Call(function: function, input: input, output: output, isFinal: isFinal)
    }
    let (first, sum) = (numbers[0], numbers.reduce(0, +))
    switch checker {
    case "register": return (each { n, _ in [call("write", "\(n)"), call("read", nil, "\(n)")] }, "\(first)")
    case "lin-kv", "seq-kv", "kv":
      let calls = each { n, _ in
        [call("put", "['x', '\(n);']"), call("get", "['x', null]", "['x', '\(n);']")]
      }
      return (calls, "['x', '\(checker == "seq-kv" ? 1 : first);']")
    case "g-set", "broadcast":
      let adds = each { n, _ in [call(checker == "g-set" ? "add" : checker, "\(n)")] }
      return (adds + [call("read", nil, "\(numbers)", isFinal: true)], "\(Array(numbers.prefix(2)))")
    case "g-counter", "pn-counter":
      return (each { n, _ in [call("add", "\(n)")] } + [call("read", nil, "\(sum)", isFinal: true)], "1")
    case "echo": return (each { n, _ in [call("echo", "\(n)", "\(n)")] }, "1")
    case "unique-ids": return (each { n, _ in [call("generate", nil, "\(n)")] }, "\(first)")
    case "bank", "bank-total":
      let transfers = each { n, _ in [call("transfer", "{'from': 'a', 'to': 'b', 'amount': \(n)}")] }
      let (before, after) = ("{'a': 9000, 'b': 0}", "{'a': \(9_000 - sum), 'b': \(sum)}")
      return ([call("read", nil, before)] + transfers + [call("read", nil, after, isFinal: true)], before)
    case "mutex", "lease":
      return (
        each { _, _ in [call("acquire", "'a'"), call("release", "'a'")] } + [call("acquire", "'a'")], ""
      )
    case "queue-at-least-once", "queue-at-most-once", "queue-exactly-once":
      let calls = each { n, _ in [call("enqueue", "\(n)"), call("dequeue", nil, "\(n)")] }
      return (calls + [call("drain", nil, "[]")], "[1]")
    case "txn-list-append":
      let calls = each { n, sofar in
        [call("txn", "[['append', 1, \(n)]]"), call("txn", "[['r', 1, null]]", "[['r', 1, \(sofar)]]")]
      }
      return (calls, "[['r', 1, [\(first)]]]")
    case "txn-rw-register", "long-fork":
      func read(_ key: Int, _ value: String) -> String {
        "[['r', \(first), \(value)], ['r', \(key), \(value)]]"
      }
      let calls = each { n, _ in
        [call("txn", "[['w', \(n), 1]]")] + (n == first ? [] : [call("txn", read(n, "null"), read(n, "1"))])
      }
      return (calls, read(numbers[numbers.count - 1], "2"))
    case "kafka":
      let sends = each { n, sofar in
        [call("send", "[['send', 'k', \(n)]]", "[['send', 'k', [\(sofar.count), \(n)]]]")]
      }
      let records: [[Int]] = numbers.enumerated().map { [$0 + 1, $1] }
      let poll = call("poll", "[['poll']]", "[['poll', {'k': \(records)}]]", isFinal: true)
      return (sends + [poll], "[['poll', {'k': \(Array(records.reversed()))}]]")
    default: preconditionFailure("no calls are known for the checker \(checker)")
    }
  }
}
