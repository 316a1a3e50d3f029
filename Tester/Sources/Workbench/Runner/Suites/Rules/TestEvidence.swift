import EddyCheckers
import EddyHistory
import EddyServices
import EddyText

/// The lines of a finding on the failed test: its name, and its own message with its file and line.
struct TestEvidence {
  private(set) var lines: [String] = []
  /// On the host.
  private(set) var place: SourcePlace?

  init(_ command: CommandRun, output: [String], names: [String], sources: TestSources?) {
    guard let failure = command.failure else { return }
    let message = TestMessage(output: output, excerpt: command.output)
    let tests: [String] = names.isEmpty ? [message.test].compactMap(\.self) : names
    // What a script has printed does not explain why it hung or was killed.
    guard !tests.isEmpty || command.ending.exitCode != nil && !command.ending.isBySignal else {
      lines = ["Test:    \(command.name) \(failure)"]
      return
    }
    lines = ["Test:    \(tests.isEmpty ? command.name : tests.enumerated(limit: 2)) failed"]
    place = sources?.locate(message)
    let quote: [String] = quote(message)
    if !quote.isEmpty {
      if tests.count > 1 { lines.append("Output:  of \(tests[0])") }
      if !message.isCertain { lines.append("Output:  its last failed assertion, which may not be the cause") }
      lines += quote.map { String.quotePrefix + $0 }
    } else if tests.isEmpty {
      let last: [String] = FailureMessage(command.output, isKilled: false).ofScript
      if !last.isEmpty { lines.append("Output:  near its end") }
      lines += last.prefix(3).map { String.quotePrefix + $0.visible(limit: 300) }
    }
  }

  private func quote(_ message: TestMessage) -> [String] {
    let text: [String] = message.lines
    guard let printed = message.place,
      !text.contains(where: { $0.hasPrefix("\(printed.file):\(printed.line):") })
    else { return text }
    var label: String = (place?.file ?? printed.file).visible(limit: 200)
    let line: Int = place?.line ?? printed.line
    if line > 0 { label += printed.line > 0 ? ":\(line)" : ":\(line) (start of the test)" }
    guard let first = text.first else { return [label] }
    return ["\(label): \(first)"] + text.dropFirst()
  }
}
