import EddyCheckers
import EddyHistory
import EddyNode
import TesterSupport

@testable import EddyLinearizability

/// Checked register histories that both the asserting tests and the golden file use.
enum RegisterCases {
  private static func result(_ spans: Span...) -> CheckResult {
    LinearizabilityChecker().check(History(spans))
  }

  static var staleRead: CheckResult {
    result(
      op("write", "[7,1]", 0...1, on: "n0"), op("write", "[7,2]", 2...3, on: "n1"),
      op("read", "[7,null]", result: "[7,1]", 4...6, on: "n2"))
  }

  static var staleNull: CheckResult {
    result(op("write", "[1,4]", 0...1), op("read", "[1,null]", result: "[1,null]", 2...3))
  }

  static var missingKey: CheckResult {
    result(op("write", "[1,4]", 0...1), op("read", "[1,null]", 2...3, .fail, error: "key-does-not-exist"))
  }

  static var readOlderThanEarlierRead: CheckResult {
    result(
      op("write", "[1,7]", 0...1), op("write", "[1,1]", 2...3), op("write", "[1,2]", 4...20),
      op("read", "[1,null]", result: "[1,2]", 5...6, on: "n1"),
      op("read", "[1,null]", result: "[1,1]", 7...8, on: "n2"))
  }

  static var lostUpdate: CheckResult {
    result(op("write", "[1,0]", 0...1), op("cas", "[1,[0,1]]", 2...5), op("cas", "[1,[0,2]]", 3...6))
  }

  static var unwrittenValues: CheckResult {
    result(
      op("write", "[1,3]", 0...1), op("read", "[1,null]", result: "[1,7]", 2...3),
      op("read", "[2,null]", result: #"[2,"3"]"#, 4...5), op("write", "[2,3]", 4...6))
  }

  static var failedWrite: CheckResult {
    result(
      op("write", "[1,3]", 0...1), op("write", "[1,4]", 2...3, .fail, error: "temporarily-unavailable"),
      op("read", "[1,null]", result: "[1,4]", 4...5))
  }

  static var failedWriteOfOldValue: CheckResult {
    result(
      op("write", "[1,4]", 0...1), op("write", "[1,3]", 2...3),
      op("write", "[1,4]", 4...5, .fail, error: "abort"),
      op("cas", "[1,[0,4]]", 6...7, .fail, error: "precondition-failed"),
      op("read", "[1,null]", result: "[1,4]", 8...9))
  }

  static var indefiniteWriteSeenTwice: CheckResult {
    result(
      op("write", "[1,2]", 0...1, .info, error: "net-timeout"),
      op("read", "[1,null]", result: "[1,2]", 2...3),
      op("write", "[1,1]", 4...5), op("read", "[1,null]", result: "[1,2]", 6...7))
  }

  /// A write of `value`, a compare-and-set from 1 to 2 with an unknown outcome, and a read of 2.
  static func indefiniteCompareAndSet(after value: Int) -> CheckResult {
    result(
      op("write", "[1,\(value)]", 0...1), op("cas", "[1,[1,2]]", 2...3, .info, error: "net-timeout"),
      op("read", "[1,null]", result: "[1,2]", 4...5))
  }

  static var singleRegister: CheckResult { result(op("write", "3", 0...1), op("read", result: "4", 2...3)) }

  /// Each compare-and-set may come first, and no later operation shows which did.
  private static func ambiguous(_ values: ClosedRange<Int>) -> [Span] {
    var spans: [Span] = []
    for value in values { spans.append(op("cas", "[1,[0,\(value)]]", 2...100, .info, error: "net-timeout")) }
    for value in values { spans.append(op("cas", "[1,[\(value),0]]", 2...100, .info, error: "net-timeout")) }
    for value in values {
      spans.append(op("read", "[1,null]", result: "[1,\(value)]", (200 + value)...(300 + value)))
    }
    return spans
  }

  static func manyStates(limit: Int?) -> CheckResult {
    var spans = [op("write", "[1,99]", 0...0), op("write", "[1,0]", 1...1)]
    spans += ambiguous(1...5)
    spans.append(op("read", "[1,null]", result: "[1,99]", 400...401))
    return LinearizabilityChecker(configurationLimit: limit).check(History(spans))
  }

  static var unwrittenValueAmongManyStates: CheckResult {
    var spans = [op("write", "[1,0]", 0...1)]
    spans += ambiguous(1...6)
    spans.append(op("read", "[1,null]", result: "[1,99]", 400...401, on: "n2"))
    spans.append(op("write", "[1,99]", 500...501))
    return LinearizabilityChecker(configurationLimit: 10).check(History(spans))
  }
}

/// String histories that both the asserting tests and the golden file use.
enum StringCases {
  static func write(
    _ function: String, _ text: String, _ time: ClosedRange<Int>, _ outcome: Operation.Kind = .ok
  ) -> Span {
    op(function, #"["k","\#(text)"]"#, time, outcome)
  }

  static func read(_ text: String, _ time: ClosedRange<Int>) -> Span {
    op("get", #"["k",null]"#, result: #"["k","\#(text)"]"#, time)
  }

  /// Histories with one bug each, and the operations that prove it.
  static var bugs: [(title: String, spans: [Span], cited: [Int])] {
    let a = write("append", "a;", 0...1)
    let b = write("append", "b;", 2...3)
    return [
      ("A missed append", [a, b, read("a;", 4...5)], [5, 4, 3]),
      ("A duplicated append", [a, read("a;a;", 4...5)], [3, 2, 1]),
      ("Text that was never written", [a, read("a;c;", 4...5)], [3, 2]),
      ("A failed append", [a, write("append", "b;", 2...3, .fail), read("a;b;", 4...5)], [5, 4, 3]),
      ("An append from the future", [read("b;", 0...1), b], [1, 0, 3]),
      ("Reordered appends", [a, b, read("b;a;", 4...5)], [5, 4, 3, 1]),
      ("A missed put", [a, write("put", "p", 2...3), read("a;", 4...5)], [5, 4, 3]),
      (
        "An append that vanishes", [write("append", "a;", 0...1, .info), read("a;", 2...3), read("", 4...5)],
        [5, 4, 3]
      ),
    ]
  }

  static var searchTooLong: CheckResult {
    var checker = StringChecker()
    checker.workLimit = 10
    return checker.check(History(write("append", "a", 0...1), write("append", "a", 0...1), read("aa", 2...3)))
  }
}
