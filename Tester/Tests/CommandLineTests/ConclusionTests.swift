import Foundation
import TesterSupport
import Testing

/// What a run ends with: the verdict whatever becomes of its files, and where they are.
@Suite(.threaded) final class ConclusionTests {
  let store = TestPath.temporary()

  deinit { try? FileManager.default.removeItem(at: store) }

  /// Runs a script of a shell in which `$EDDY` is the workbench.
  func shell(_ script: String) throws -> (code: Int32, text: String) {
    try output(
      of: "/usr/bin/env",
      [
        "EDDY=\(Files.executable("eddy"))", "NODE=\(Files.executable("eddy-node"))", "STORE=\(store.path)",
        "/bin/sh", "-c", script,
      ])
  }

  @Test func theLineBeforeTheVerdictNamesThePage() throws {
    let result = try shell("$EDDY simulate -w echo --time-limit 1 --store $STORE")
    expectEqual(result.code, 0)
    let page = try require(
      result.text.split(separator: "\n").dropLast().last?.wholeMatch(of: /Page: (.+\/index\.html)/))
    expectFile(String(page.1))
  }

  // A limit on the size of files stands in for a full disk: both fail in a write.
  @Test(
    arguments: [
      ("simulate -w broadcast --time-limit 2", 255)
    ])
  func aFullDiskKeepsTheVerdictFromNobody(command: String, code: Int32) throws {
    let result = try shell(
      "ulimit -f 4; exec $EDDY \(command) --rate 100 --store $STORE")
    expectEqual(result.code, code, "\(result.text)")
    expectContains(result.text, "operations, ")
    let last = result.text.split(separator: "\n").dropLast().last ?? ""
    expectPrefix(last, "error: the files of this run are incomplete: cannot write \(store.path)")
    #expect(last.contains("EFBIG"))
  }

  @Test func aStoreThatCannotBeWrittenKeepsTheVerdictFromNobody() throws {
    let result = try shell("$EDDY simulate -w echo --time-limit 1 --store /dev/null/x")
    expectEqual(result.code, 255)
    let lines = result.text.split(separator: "\n")
    expectContains(lines, "Valid: all checks passed.", "\(result.text)")
    expectPrefix(lines.dropLast().last, "error: this run was not stored: cannot write /dev/null/x")
  }

  @Test(arguments: [
    ("--faults 0 --nemesis kill,pause", "pause")
  ])
  func aFaultThatNeverHappenedIsTold(flags: String, missing: String) throws {
    let result = try shell("$EDDY simulate -w unique-ids --time-limit 5 \(flags) --store $STORE")
    let sentence = "warning: --nemesis \(missing) had no effect"
    let beforeVerdict = result.text.split(separator: "\n").prefix { !$0.hasPrefix("Valid") }
    expectAny(beforeVerdict, "\(result.text)") { $0.hasPrefix(sentence) }
    let page = try String(contentsOf: store.appending(path: "latest/index.html"), encoding: .utf8)
    expectContains(page, sentence)
  }
}

/// A node that the kernel cannot end.
@Suite(.threaded) struct LingeringNodeTests {
  @Test(.needsPtrace) func aRunWaitsOnlyFiveSecondsForAProcessThatDoesNotEnd() throws {
    let run = try WorkbenchRun(
      "echo", on: "lingering", "--node-count", "1", "--time-limit", "0.5", "--rate", "20", "--quiet")
    try run.start()
    try require(holdsSoon { !run.nodeProcesses(1).isEmpty })
    // It is none of the node's processes, which the run kills.
    let tracer = Process()
    tracer.executableURL = URL(filePath: Files.node("lingering"))
    tracer.arguments = run.nodeProcesses(1).map(String.init)
    try tracer.run()
    defer { kill(tracer.processIdentifier, SIGKILL) }
    run.end()
    expectEqual(run.process.terminationStatus, 0)
    #expect(
      run.errors.contains(/Still running 5 s after SIGKILL: n0 \(process \d+\)/)
    )
  }
}
