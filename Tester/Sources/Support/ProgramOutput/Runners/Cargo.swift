/// `cargo test`.
struct Cargo: TestRunner {
  static let namesPackages: Bool = true
  static let advice: String = "Pass --no-fail-fast to cargo test."

  static func exitCodes(failures: Int) -> [Int] { [101] }

  static func isStarted(by step: [String]) -> Bool { step.contains("cargo") && step.contains("test") }

  static func mayStop(after target: String, command: [String]) -> Bool {
    let selectors: [String] = ["--lib", "--bin", "--test", "--example", "-p", "--package"]
    let selected: Int = command.count(where: { selectors.contains($0) })
    let isOnly: Bool =
      target.commandWords.allSatisfy({ command.contains($0) })
      && selected <= (command.containsAny("-p", "--package") ? 2 : 1)
      && !command.containsAny("--bins", "--tests", "--examples")
    // Documentation tests run last.
    return target != "--doc" && !isOnly && !command.contains("--no-fail-fast")
  }

  func mark(in line: PrintedLine) -> RunnerMark? {
    guard line.depth == 0, line.first == "t" || line.first == "e" else { return nil }
    if let rest = line.text.following("test result: ") { return .end(of: .cargo, Counts(rest)) }
    guard let rest = line.text.following("error: ") else { return nil }
    if let target = rest.after("test failed, to rerun pass ") {
      return .target(.cargo, String(target.dropFirst().dropLast()))
    }
    if rest.hasSuffix(" failed:"), let count = Int(rest.upTo(" target")) { return .targets(failed: count) }
    return rest.hasPrefix("could not compile ") ? .error : nil
  }

  func take(_ line: PrintedLine, into list: inout FailureList) -> Bool {
    let text: String = line.text
    if Self.isHeading(line), let name = text.following("---- ")?.upTo(" stdout ----") {
      list.add(heading: FailedTest(name, in: line, of: .cargo), in: line)
    }
    guard line.last == "D" else { return false }
    if text.hasSuffix(" --- FAILED") { return list.add(text.upTo(" --- "), in: line, of: .cargo) }
    return text.hasSuffix(" ... FAILED")
      && list.add(text.following("test ")?.upTo(" ... "), in: line, of: .cargo)
  }

  private static func isHeading(_ line: PrintedLine) -> Bool {
    line.first == "-" && line.text.hasSuffix(" stdout ----")
  }

  static func quoteBoundary(in line: PrintedLine) -> QuoteBoundary? {
    isHeading(line) ? .start : line.text == "failures:" || line.text == "successes:" ? .end : nil
  }

  func hasPassedTests(_ words: [Substring]) -> Bool? {
    guard words[0] == "test", let index = words.firstIndex(of: "passed") else { return nil }
    return Int(words[index - 1]).map { $0 > 0 }
  }

  static func isProgress(_ line: PrintedLine) -> Bool {
    line.text.hasPrefix("test ") && line.text.contains(" ...")
      || line.text.hasPrefix("Running ") && line.text.contains("/deps/")
  }

  static func read(_ report: TestReport, into message: inout TestMessage) {
    let (name, all) = (report.test.name, report.all)
    guard let index = all.lastIndex(where: { $0.hasPrefix("thread '\(name)'") }),
      let rest = all[index].after(" panicked at ")
    else {
      let captured: Lines = all.below { $0 == "---- \(name) stdout ----" }.prefix { !$0.hasPrefix("---- ") }
      message.text = captured.filter { $0.hasPrefix("Error: ") }.suffix(1)
      return
    }
    let text: Lines = all[(index + 1)...].prefix {
      !$0.isEmpty && !$0.hasPrefix("note: ") && !$0.hasPrefix("---- ")
        && !["stack backtrace:", "failures:"].contains($0)
    }
    // Before Rust 1.73, the place followed the message.
    let isOld: Bool = rest.hasPrefix("'")
    message.text = (isOld ? [rest] : []) + text
    let frame: StackFrame? = StackFrame(isOld ? message.text.last?.after("', ") ?? "" : rest)
    message.place = frame?.origin == .program ? frame : nil
  }
}
