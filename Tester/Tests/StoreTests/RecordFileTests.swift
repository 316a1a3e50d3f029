import EddyHistory
import EddyReport
import EddyRun
import EddySimulatedRuns
import EddyStore
import EddyTiming
import EddyWire
import EddyWorkloads
import Foundation
import TesterSupport
import Testing

/// The assertions, events and commands of a run, in its files.
@Suite(.threaded) final class RecordFileTests {
  private let store = TestPath.temporary().path
  private var path: String { "\(store)/events.jsonl" }

  deinit { try? FileManager.default.removeItem(atPath: store) }

  /// Stores a run, with an entry of each kind or without any.
  @discardableResult
  private func storeRun(hasRecord: Bool = true) throws -> TestRecord {
    let options = TestOptions(workload: "echo", nodes: ["a", "b"], timeLimit: .seconds(1), rate: 1, seed: 3)
    let run = TestRun(options, workload: EchoWorkload(options))
    SimulatedRun(run) { _ in Echo() }.runToEnd()
    if hasRecord { run.testRecord = try Self.record(at: run.origin) }
    var files = RunFiles(of: run, in: try RunDirectory(at: store))
    return files.writeRun(.inMemory(log: [], states: RecordedStates())).testRecord
  }

  private static func record(at time: Instant) throws -> TestRecord {
    var record = TestRecord()
    let endings: [CommandRun.Ending] = [.exited(code: 3), .broken("SIGSEGV", signal: 11), .killed, .overdue]
    record.commands = endings.map { ending in
      var run = CommandRun(node: 1, name: "first_\"x\"", start: time - .seconds(2))
      (run.end, run.ending, run.output) = (time, ending, ["a\u{1}", ""])
      return run
    }
    record.endedServices = [record.commands[0]]
    record.knownCommands = [CommandRun(node: 0, name: "finally_y", start: .zero)]
    var assertion = Assertion(.alwaysOrUnreachable, id: "id", message: "m", condition: false)
    (assertion.file, assertion.line, assertion.function) = ("a.py", 7, "f")
    assertion.details = try RawJSON(parsing: #"{"n": 123456789012345678901234567890}"#)
    record.observations = [
      Observation(
        .assertion(Assertion(.sometimes, id: "s", message: "s", condition: nil)), time: time, node: 0),
      Observation(.assertion(assertion), time: time, node: 1, command: 3),
      Observation(.event(name: "e", try RawJSON(parsing: "[1.50]")), time: time, node: 0),
    ]
    record.observations[2].count = 9
    return record
  }

  private func problem() -> String {
    do { _ = try StoredRun(directory: store) } catch { return "\(error)" }
    return ""
  }

  @Test func aRecordIsReadBackWhole() throws {
    let written = try storeRun()
    let read = try StoredRun(directory: store).recording.testRecord
    expectLess(written.commands[0].start, .zero)
    expectEqual("\(read)", "\(written)")
  }

  @Test func theListOfRunsNamesAProjectAndItsFile() throws {
    let directory = try RunDirectory(store: store, workload: "shop", time: .seconds(1))
    try directory.write(
      #"{"workload":"own-test","project":"shop","program":["a/compose.yaml","--test"]}"#, to: "options.json")
    try StoreIndex.update(store)
    try expectContains(
      String(contentsOfFile: "\(store)/index.html", encoding: .utf8), "<td>shop</td><td>compose.yaml</td>")
  }

  @Test func anEmptyRecordLeavesNoFile() throws {
    try storeRun(hasRecord: false)
    expectNoFile(path)
    #expect(try StoredRun(directory: store).recording.testRecord.isEmpty)
  }

  @Test(arguments: [
    (#""command":3"#, #""command":4"#, #"line 8: "command" must be an integer from 0 to 3"#),
    (#""node":1"#, #""node":2"#, #"line 2: "node" must be an integer from 0 to 1"#),
    (#""condition":false"#, #""condition":0"#, #"line 8: "condition" must be true, false or null"#),
  ])
  func aDamagedLineIsNamed(text: String, damaged: String, message: String) throws {
    try storeRun()
    try String(contentsOfFile: path, encoding: .utf8).replacing(text, with: damaged)
      .write(toFile: path, atomically: false, encoding: .utf8)
    expectEqual(problem(), "\(path), \(message)")
  }

  @Test func aFileWithoutItsFailuresGivesNoVerdict() throws {
    try storeRun()
    let lines = try String(contentsOfFile: path, encoding: .utf8).split(separator: "\n")
    try (lines[0] + "\n").write(toFile: path, atomically: false, encoding: .utf8)
    expectEqual(problem(), "\(path) is truncated at line 2. The run wrote 9 lines")
    try FileManager.default.removeItem(atPath: path)
    expectPrefix(problem(), "\(path) is missing")
  }
}
