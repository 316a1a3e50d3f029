import Foundation
import Synchronization
import TesterSupport
import Testing

/// The conventions by which tests are scheduled and selected.
@Suite(.threaded) struct SuiteTests {
  private static let running = Atomic(0)

  /// The lines of the test targets that match a pattern.
  private func lines(matching pattern: String) throws -> [String] {
    let line = try Pattern("(?m)^(?:\(pattern)).*")
    return try SourceTree.files(SourceTree.testModules()).flatMap { file in
      line.matches(in: file.text).map { "\(file.path): \($0)" }
    }
  }

  @Test func everyTopLevelSuiteIsThreaded() throws {
    let bareType = #"(?<!\)\n)(?:struct|enum|(?:final )?class) (?=.*\n(?:(?: .*)?\n)*? +@Test)"#
    try expectEqual(lines(matching: #"@Test|@Suite(?!\(\s*\.threaded)|"# + bareType), [])
  }

  /// With only the trait a test would never run, and with only the name it would run twice.
  @Test func theTraitAndTheNameOfLongSuitesGoTogether() throws {
    let named = try lines(matching: #".*(?:struct|class) Long \{"#)
    expectTrue(!named.isEmpty)
    try expectEqual(lines(matching: #".*[( ]\.long[,)]"#), named)
  }

  /// `make test` compiles nothing in the directories named `Long`, and `make test-long` runs only the suites of that name.
  @Test func longTestsAreInTheirOwnDirectories() throws {
    try expectEach(lines(matching: #".*(?:struct|class) Long \{"#)) { $0.contains("Tests/Long/") }
    let longSuite = try Pattern(#"(?ms)^( *)@Suite\([.]long\b.*?^\1\}"#)
    for file in try SourceTree.files(SourceTree.tests) where file.path.contains("Tests/Long/") {
      let tests = { (text: String) in text.components(separatedBy: "@Test").count }
      expectEqual(tests(longSuite.matches(in: file.text).joined()), tests(file.text), "\(file.path)")
    }
  }

  @Test(arguments: 0..<3 * ThreadPool.size) func onlyAFewCasesRunAtATime(_: Int) async throws {
    let running = Self.running.add(1, ordering: .sequentiallyConsistent).newValue
    defer { Self.running.subtract(1, ordering: .sequentiallyConsistent) }
    expectAtMost(running, ThreadPool.size)
    try await Task.sleep(for: .milliseconds(20))
  }

  @Test(arguments: 0..<ThreadPool.size) func blockedTestsLeaveTheCooperativeThreadsFree(_: Int) {
    let hasRun = DispatchSemaphore(value: 0)
    Task.detached { hasRun.signal() }
    expectEqual(hasRun.wait(timeout: .now() + 300), .success)
  }
}
