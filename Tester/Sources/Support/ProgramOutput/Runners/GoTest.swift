import EddyWire

/// `go test`.
struct GoTest: TestRunner {
  static let namesPackages: Bool = true
  static let stopFlags: (long: [String], short: Character?) = (
    ["-failfast", "--failfast", "-test.failfast"], nil
  )

  /// Whether `-v` has shown a skipped test of the current package, and a passed one.
  private var seen: (skip: Bool, pass: Bool) = (false, false)

  /// The line that an event of `go test -json` contains; nil for any other text.
  static func output(ofEvent line: String) -> String? {
    guard line.hasPrefix("{\""), line.contains("\"Action\":\"output\""),
      case .string(let text)? = (try? JSONValue(parsing: line))?["Output"]
    else { return nil }
    return text.upTo("\n")
  }

  static func isStarted(by step: [String]) -> Bool { step.contains("go") && step.contains("test") }

  static func doubt(about command: [String]) -> String? {
    guard command.contains(["|", "tail"]) || command.contains(["|", "head"]) else { return nil }
    return "go test does not count its failures, and the command cuts its output. Remove tail or head."
  }

  func mark(in line: PrintedLine) -> RunnerMark? {
    guard line.depth == 0, line.first == "F" || line.first == "o" || line.first == "p" else { return nil }
    if line.text == "FAIL" { return .totals(.go, failed: nil) }
    if line.text.hasPrefix("ok  \t") { return .passed(.go) }
    if line.text.hasPrefix("panic: "), !Self.isFatalPanic(line.text) {
      return .totals(.go, failed: nil, isComplete: false)
    }
    guard let rest = line.text.following("FAIL\t") else { return nil }
    return rest.hasSuffix(" failed]") ? .stop(.go, exitCode: 2) : .target(.go, rest.upTo("\t"))
  }

  func take(_ line: PrintedLine, into list: inout FailureList) -> Bool {
    guard line.first == "-" || line.last == "]" || line.last == ")", let name = Self.name(in: line) else {
      return false
    }
    // Go reports a test before the subtests that made it fail.
    if let parent = list.tests.last, name.hasPrefix(parent.name + "/") { list.tests.removeLast() }
    return list.add(name, in: line, of: .go) { $0.isCounted = !name.hasSuffix(" failed]") }
  }

  private static func name(in line: PrintedLine) -> String? {
    let text: String = line.text
    if text.hasSuffix(" failed]") { return text.following("FAIL\t") }
    // The output of a test may lack its last line break.
    let mayBeJoined: Bool = line.depth == 0 && text.hasSuffix("s)")
    return (mayBeJoined ? text.after("--- FAIL: ") : text.following("--- FAIL: "))?.upTo(" (")
  }

  static func isProgress(_ line: PrintedLine) -> Bool {
    ["=== RUN ", "=== PAUSE ", "=== CONT ", "=== NAME ", "--- PASS: ", "--- SKIP: "].contains {
      line.text.hasPrefix($0)
    }
  }

  mutating func hasPassedTests(_ words: [Substring]) -> Bool? {
    if words.starts(with: ["---", "SKIP:"]) { seen.skip = true }
    if words.starts(with: ["---", "PASS:"]) { seen.pass = true }
    // A result of TAP begins with `ok` too.
    if words.count > 2, words[0] == "ok" || words[0] == "?", Int(words[1]) == nil, words[1] != "-" {
      defer { seen = (false, false) }
      return !words.contains("[no") && words[2] != "(cached)" && (seen.pass || !seen.skip)
    }
    return words.suffix(5) == ["warning:", "no", "tests", "to", "run"] ? false : nil
  }

  /// Go recovers the panic of a test, and reports the test as failed.
  static func isFatalPanic(_ line: String) -> Bool {
    line.hasPrefix("panic: ") && !line.contains("[recovered")
  }

  /// The panic that ended the tests of a package, whatever `go test` printed after it.
  static func fatalPanic(in output: [String]) -> String? {
    guard let index = output.lastIndex(where: isFatalPanic) else { return nil }
    let end: String? = output[index...].first { $0.hasPrefix("FAIL") || $0.hasPrefix("ok  \t") }
    return end?.hasPrefix("FAIL\t") == true ? output[index] : nil
  }

  /// Go prints `t.Log` like `t.Error`, so the last few entries are shown, each with its own place.
  static func read(_ report: TestReport, into message: inout TestMessage) {
    let after: Lines = report.rest[report.block.endIndex...]
    if let panic = after.first, panic.hasPrefix("panic: ") {
      message.text = [panic]
      message.place = after.lazy.compactMap { StackFrame($0) }.first { $0.file.hasSuffix("_test.go") }
      return
    }
    // With -v, they come first, between those of other tests.
    var own: [String] = []
    var isOwn: Bool = false
    for line in report.before {
      if line.hasPrefix("=== ") { isOwn = line.hasSuffix(" \(report.test.name)") }
      if isOwn, line.hasPrefix("    "), !line.contains("--- ") { own.append(line) }
    }
    own += report.block
    let starts: [Int] = own.indices.filter { StackFrame(startOf: own[$0].withoutMargins) != nil }
    guard let last = starts.last else { return }
    // The earlier entries may be logs, unless testify has written them.
    message.failure =
      own[last...]
      + zip(own, own.dropFirst()).filter { $0.0.hasSuffix("Received unexpected error:") }.map(\.1)
    message.place = StackFrame(own[last])
    message.text = Array(own[(starts.first { own.count - $0 <= TestMessage.lineLimit } ?? last)...])
  }
}
