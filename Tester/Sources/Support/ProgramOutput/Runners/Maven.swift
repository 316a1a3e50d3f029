/// Maven's plugins Surefire and Failsafe.
struct Maven: TestRunner {
  static let advice: String = "Pass --fail-at-end to Maven, or give each module its own command."

  static func isStarted(by step: [String]) -> Bool {
    step.containsAny("mvn", "mvnw", "gradle", "gradlew")
      && step.containsAny("test", "verify", "check", "build", "package", "install")
      && !step.contains("-DskipTests")
  }

  /// It lists the skipped modules unless it is quiet.
  static func mayStop(after target: String, command: [String]) -> Bool {
    command.containsAny("-q", "--quiet") && command.contains("-rf")
      && !command.containsAny("-fae", "--fail-at-end")
  }

  func mark(in line: PrintedLine) -> RunnerMark? {
    guard line.depth == 0, line.first == "[" || line.first == "T" else { return nil }
    let info: String? = line.text.following("[INFO] ")
    if let info, !info.hasPrefix("Tests"), !info.hasSuffix("SKIPPED") { return nil }
    let text: String =
      line.text.following("[ERROR] ") ?? line.text.following("[WARNING] ") ?? info ?? line.text
    if text.hasPrefix("Tests run: "), !text.contains("Time elapsed") { return .end(of: .maven, Counts(text)) }
    guard line.first == "[" else { return nil }
    if text.hasSuffix(". SKIPPED") { return .stop(.maven, exitCode: 1) }
    if text.hasPrefix("mvn <") { return .command(text.commandWords) }
    if text.hasSuffix("?"), text.contains("The forked VM terminated") { return .error }
    guard text.hasPrefix("Failed to execute goal ") else { return nil }
    guard text.containsAny("surefire", "failsafe"), !text.contains("timeout") else { return .error }
    return .target(.maven, text.after(" on project ")?.upTo(":") ?? "")
  }

  func take(_ line: PrintedLine, into list: inout FailureList) -> Bool {
    guard line.last == "!", line.text.hasSuffix("<<< FAILURE!") || line.text.hasSuffix("<<< ERROR!") else {
      return false
    }
    let rest: String = line.text.following("[ERROR] ") ?? line.text
    let name: String = rest.upTo(" -- Time elapsed").upTo(" Time elapsed").withoutMargins
    return !rest.hasPrefix("Tests run:") && list.add(name, in: line, of: .maven)
  }

  func hasPassedTests(_ words: [Substring]) -> Bool? {
    let rest: [Substring] = Array(words.drop { $0.hasPrefix("[") })
    if rest == ["No", "tests", "to", "run."] || rest == ["Tests", "are", "skipped."] { return false }
    guard rest.starts(with: ["Tests", "run:"]), rest.count > 2,
      let index = rest.dropLast().firstIndex(of: "Skipped:")
    else { return nil }
    return rest[2] != rest[index + 1]
  }

  static func isProgress(_ line: PrintedLine) -> Bool {
    line.text.hasPrefix("[INFO] Running ")
  }

  static func read(_ report: TestReport, into message: inout TestMessage) {
    message.readStack(report.rest.prefix { !$0.hasPrefix("[INFO]") && !$0.hasPrefix("[ERROR]") })
  }
}
