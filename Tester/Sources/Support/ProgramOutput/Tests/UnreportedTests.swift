/// Finds the words of a runner's output that may name a test, although the runner did not report that test as failed.
package struct UnreportedTests {
  private let hasRunner: Bool
  private let isBySignal: Bool
  /// Whether the command is just a runner, and that has printed no totals.
  private let isCutShort: Bool

  /// - Parameter arguments: The command line, which may contain a shell script.
  package init(output: [String], arguments: [String], isBySignal: Bool) {
    self.isBySignal = isBySignal
    let command: [String] = arguments.flatMap(\.commandWords).map {
      String($0.split(separator: "/").last ?? "")
    }
    let isStarted: Bool = RunnerName.allCases.contains { $0.type.isStarted(by: command) }
    var runners: [any TestRunner] = RunnerName.readers
    let marks: [RunnerMark] = output.flatMap { (text: String) -> [RunnerMark] in
      let line = PrintedLine(text)
      return runners.indices.compactMap { runners[$0].mark(in: line) }
    }
    hasRunner = isStarted || !marks.isEmpty || output.contains(where: FailureMessage.isProgress)
    isCutShort =
      isStarted && !command.containsAny(";", "&&", "|") && marks.allSatisfy { $0.endedRunner == nil }
  }

  package func mayName(_ quote: String, in message: String) -> Bool {
    // A runner that Eddy does not know can crash too.
    guard hasRunner || isBySignal && !CrashLogLines.explains(message), !FailureMessage.isFailedCheck(message),
      !FailureMessage.isPassedCheck(quote)
    else {
      return false
    }
    // Rust names each thread after its test.
    let thread: String? = message.after("thread '")?.upTo("'")
    return quote.looksLikeTestName || thread?.comparableWords.firstRange(of: quote.comparableWords) != nil
      || isCutShort && !message.mentionsError && !CrashLogLines.explains(message)
  }
}
