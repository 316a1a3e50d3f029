import Foundation
import TesterSupport
import Testing

/// Each check that the manual promises, in each kind of test: the table Tester/Tests/Scripts/Verdicts/checks.txt.
@Suite(.threaded) struct CheckTableTests {
  /// - Parameter cells: Patterns `CHECK:KIND`.
  func check(_ cells: String...) throws {
    let script = TestPath.root.appending(path: "Tester/Tests/Scripts/Verdicts/checks.py").path
    let patterns: String = cells.map { "'\($0)'" }.joined(separator: " ")
    let (code, text) = try ProjectFolder(services: "").shell("/usr/bin/python3 -B '\(script)' \(patterns)")
    expectEqual(code, 0, "\(text)")
  }

  @Test(.needs("cc")) func assertionsCountInRealTime() throws {
    try check("always/stderr:node-rt", "always/file:node-rt")
  }

  @Test(.needs("cc"), .needsPtrace) func assertionsOfAMaelstromNodeCount() throws {
    try check("always/stderr:node", "always/stdout:node")
  }
}
