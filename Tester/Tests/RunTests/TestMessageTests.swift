import EddyProgramOutput
import TesterSupport
import Testing

@Suite(.threaded) struct TestMessageTests {
  @Test(arguments: [0, 30]) func eachRunnerHasItsMessageAndItsPlace(laterLines: Int) throws {
    for run in try RecordedOutput.all(in: "messages") {
      let output: [String] = run.lines + Array(repeating: "noise", count: laterLines)
      let message = TestMessage(output: output, excerpt: run.lines)
      let text: String = message.lines.joined()
      let expected: [String] = run.expected.split(separator: " ").map { String($0) }
      expectEqual(message.place.map { "\($0.file):\($0.line)" } ?? "none", expected[0], "\(run.command)")
      expectLacks(text, "noise", "\(run.command)")
      guard expected.count > 1 else { continue }
      expectContains(text, expected[1])
      expectEqual(message.isCertain, laterLines == 0 || message.test != nil, "\(run.command)")
    }
  }

  @Test(arguments: [
    ("maven", "known"), ("gradle", "AssertionError"), ("mocha", "no"), ("rspec", "raise"),
    ("phpunit", "dentical"), ("prove", "5026"),
  ])
  func theMessageIsThatOfTheFailedTest(runner: String, part: String) throws {
    for run in try RecordedOutput.all(in: runner)
    where run.expected == "excused" && !run.command.contains("BUG=error")
      && !run.command.hasPrefix("prove -v")
    {
      let message = TestMessage(output: run.lines, excerpt: run.lines)
      expectContains(message.lines.joined(), part)
      expectNotNil(message.place, "\(run.command)")
    }
  }
}
