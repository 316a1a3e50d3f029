import EddyHistory
import EddyNetwork
import EddyNode
import EddyReport
import EddyRun
import EddySimulatedRuns
import EddyStore
import EddyTiming
import EddyWorkloads
import Foundation
import TesterSupport
import Testing

@Suite(.threaded) final class StateReaderTests {
  private let store = TestPath.temporary().path

  deinit { try? FileManager.default.removeItem(atPath: store) }

  /// A run whose values try to break out of whatever they are written into.
  private func run(limit: Int? = nil) throws -> (recording: Recording, directory: RunDirectory) {
    let options = TestOptions(
      workload: "broadcast", nodes: TestOptions.nodeNames(2), timeLimit: .seconds(3), rate: 20, seed: 3)
    let run = TestRun(options, workload: BroadcastWorkload(options))
    if let limit { run.limits.statesInMemory = limit }
    let cluster = SimulatedRun(run, recordsStates: true) { _ in HostileBroadcast() }
    cluster.runToEnd()
    let directory = try RunDirectory(store: store, workload: "broadcast", time: .seconds(1_795_396_500))
    var files = RunFiles(of: run, in: directory)
    let recording = files.writeRun(.inMemory(log: cluster.log, states: cluster.states))
    expectEqual(files.problem, nil)
    return (recording, directory)
  }

  private var path: String { "\(store)/latest/states.jsonl" }

  /// Replaces the file's lines, which are written without their newlines.
  private func rewrite(_ change: (inout [Substring]) -> Void, end: String = "\n") throws {
    var lines = try String(contentsOfFile: path, encoding: .utf8).split(separator: "\n")
    change(&lines)
    try (lines.joined(separator: "\n") + end).write(toFile: path, atomically: false, encoding: .utf8)
  }

  @Test func statesAreReadBackAsTheyWereRecorded() throws {
    let (recording, directory) = try run()
    expectGreater(recording.states.count, 10)
    expectLess(recording.states[0].time, Instant(nanoseconds: 1))
    expectContains(recording.states[0].middle, "</script>\\u0000\u{202e}")
    let stored = try StoredRun(directory: directory.path)
    expectEqual(stored.recording.states, recording.states)
    expectEqual(stored.recording.notes, recording.notes)
    expectEqual(stored.warnings, [])
  }

  @Test func aRunWithoutStatesIsReadAllTheSame() throws {
    let directory = try run().directory
    try FileManager.default.removeItem(atPath: path)
    try expectEqual(StoredRun(directory: directory.path).recording.states, [])
  }

  @Test func recordingThatStoppedSaysSinceWhen() throws {
    let (recording, directory) = try run(limit: 1500)
    let stored = try StoredRun(directory: directory.path)
    expectEqual(recording.notes.count, 1)
    expectContains(recording.notes.first, "states are recorded only before")
    expectEqual(stored.recording.states, recording.states)
    expectEqual(stored.recording.notes, recording.notes)
  }

  @Test func aFileThatIsCutOffIsReadAsFarAsItGoes() throws {
    let (recording, directory) = try run()
    try rewrite({ $0[$0.count - 1] = $0[$0.count - 1].dropLast(3) }, end: "")
    let stored = try StoredRun(directory: directory.path).recording
    expectEqual(stored.states, Array(recording.states.dropLast()))
    expectAny(stored.notes) { $0.contains("states.jsonl is truncated") }
  }

  @Test(arguments: [
    (#"{"time":0,"node":2,"prefix":0,"suffix":0,"middle":""}"#, "there is no node number 2"),
    (#"{"time":0,"node":0,"prefix":999999,"suffix":0,"middle":""}"#, "too few for a prefix of 999999 bytes"),
    (#"{"time":-9000000000,"node":0,"prefix":0,"suffix":0,"middle":""}"#, "the timestamp is earlier"),
    (#"{"time":0,"node":0,"prefix":0,"suffix":0,"middle":7}"#, "states.jsonl, line 4"),
  ])
  func aRecordThatCannotBeIsAnErrorWithItsLine(line: String, reason: String) throws {
    let directory = try run().directory
    try rewrite { $0[3] = Substring(line) }
    let error = #expect(throws: StoredRunError.self) { try StoredRun(directory: directory.path) }
    expectContains(error?.description, "states.jsonl, line 4")
    expectContains(error?.description, reason)
  }
}

/// Offers what it is told, as text that tries to end the page's script.
private final class HostileBroadcast: Handler {
  private var values: [RawJSON] = []

  func receive(_ message: Message, on node: Node) throws(RPCError) {
    if message.type == "broadcast" { values.append(try message.raw("message")) }
    if message.type == "read" {
      return node.reply(to: message, type: "read_ok") { $0.field("messages", values) }
    }
    node.reply(to: message, type: message.type + "_ok")
  }

  func writeState(to state: inout JSONWriter, on node: Node) {
    state.field("text", "</script>\u{0}\u{202e}\u{2028}\"")
    state.field("values", values)
  }
}
