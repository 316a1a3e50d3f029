import EddyCheckers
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

@Suite(.threaded) final class StoredRunTests {
  private let store = TestPath.temporary().path

  deinit { try? FileManager.default.removeItem(atPath: store) }

  /// A run in virtual time, with its files.
  private func run() throws -> (recording: Recording, results: Results, directory: RunDirectory) {
    let options = TestOptions(
      workload: "broadcast", nodes: TestOptions.nodeNames(3), timeLimit: .seconds(3), rate: 20,
      latency: Latency(mean: 50), faults: [.partition, .kill], nemesisInterval: .milliseconds(600), seed: 3)
    let run = TestRun(options, workload: BroadcastWorkload(options))
    let cluster = SimulatedRun(run) { _ in TalkativeBroadcast() }
    cluster.runToEnd()
    let results = Results(
      history: run.history, network: run.network.statistics, workload: SetFullChecker(add: "broadcast"))
    let directory = try RunDirectory(store: store, workload: "broadcast", time: .seconds(1_795_396_500))
    try directory.write(options, with: ["origin": .integer(run.origin.nanoseconds)])
    try directory.write(run.history)
    try directory.write(run.network.journal.records(since: run.origin))
    try directory.write(results)
    for (node, name) in options.nodes.enumerated() {
      try directory.write(log: cluster.log.filter { $0.node == node }.map(\.text), of: name)
    }
    return (Recording(run, log: cluster.log), results, directory)
  }

  @Test func aRunReadFromItsFilesIsDrawnAsTheRunItself() throws {
    let (recording, results, directory) = try run()
    let stored = try StoredRun(directory: directory.path)
    expectTrue(!recording.marks.isEmpty)
    // Logs tell times to the microsecond only.
    let marks = recording.marks.sorted { ($0.node, $0.time) < ($1.node, $1.time) }
    expectEqual(stored.recording.marks.map(\.text), marks.map(\.text))
    for (mark, original) in zip(stored.recording.marks, marks) {
      expectContains((0..<1000), (mark.time - original.time).nanoseconds)
    }
    let (unmarked, original) = (stored.recording.unmarked, recording.unmarked)
    expectEqual(LamportDiagram(unmarked).svg, LamportDiagram(original).svg)
    expectEqual(stored.anomalies, results.anomalies.map(\.operations).filter { !$0.isEmpty })
  }

  @Test func aRunWhoseLogsAreMissingIsReadAllTheSame() throws {
    let directory = try run().directory
    try FileManager.default.removeItem(atPath: directory.nodeLogs)
    let stored = try StoredRun(directory: directory.path)
    expectEqual(stored.recording.logs, [[], [], []])
    expectEmpty(stored.recording.marks)
  }

  @Test func aDirectoryThatIsNoRunsIsNamed() throws {
    let error = #expect(throws: StoredRunError.self) { try StoredRun(directory: "/nowhere") }
    expectPrefix(error?.description, "/nowhere: ")
  }

  @Test func aDamagedFileIsNamed() throws {
    let directory = try run().directory
    try Data("{\n{}\n".utf8).write(to: URL(filePath: "\(directory.path)/messages.jsonl"))
    let error = #expect(throws: StoredRunError.self) { try StoredRun(directory: directory.path) }
    expectPrefix(error?.description, "\(directory.path)/messages.jsonl: ")
  }

  /// As after a loss of power, which may leave zeros where nothing had been written.
  @Test(arguments: [[], [0, 0, 0]] as [[UInt8]]) func messagesThatAreCutOffAreReadAsFarAsTheyGo(rest: [UInt8])
    throws
  {
    let (recording, _, directory) = try run()
    let file = URL(filePath: "\(directory.path)/messages.jsonl")
    let whole = try Data(contentsOf: file)
    try (whole.dropLast(20) + rest).write(to: file)
    let stored = try StoredRun(directory: directory.path)
    let count = recording.messages.count
    expectEqual(stored.recording.messages.count, count - 1)
    expectEqual(
      stored.recording.notes,
      [
        "messages.jsonl is truncated at line \(count). Later messages are not shown."
      ])
  }

  @Test func zerosBeforeOtherMessagesAreNoEnd() throws {
    let directory = try run().directory
    let file = URL(filePath: "\(directory.path)/messages.jsonl")
    let lines = try Data(contentsOf: file).split(
      separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
    let damaged =
      [Data(lines[0]), lines[1] + Data(count: 5)] + lines.dropFirst(2).map { Data($0) }
    try Data(damaged.joined(separator: Data("\n".utf8))).write(to: file)
    let error = #expect(throws: StoredRunError.self) { try StoredRun(directory: directory.path) }
    expectPrefix(error?.description, "\(file.path()): line 2: ")
  }

  @Test func resultsThatCannotBeReadAreMissingWithAWarning() throws {
    let directory = try run().directory
    try Data("{".utf8).write(to: URL(filePath: "\(directory.path)/results.json"))
    let stored = try StoredRun(directory: directory.path)
    expectEmpty(stored.anomalies)
    expectEqual(stored.warnings.count, 1)
    expectSuffix(stored.warnings.first, ". The run is treated as unchecked")
  }

  @Test func theReportLiesBesideTheRecords() throws {
    let (recording, results, directory) = try run()
    try directory.write(Report(recording, results: results, options: [:], command: "eddy"))
    let files = try FileManager.default.contentsOfDirectory(atPath: directory.path)
    #expect(Set(files).isSuperset(of: ["index.html", "messages.svg", "rate.svg", "message-links.svg"]))
  }
}

/// A broadcast node that logs what it is asked.
private final class TalkativeBroadcast: Handler {
  private let broadcast = Broadcast()

  func start(on node: Node) { broadcast.start(on: node) }

  func receive(_ message: Message, on node: Node) throws(RPCError) {
    if message.type == "broadcast" { node.log(.info, "asked to broadcast") }
    try broadcast.receive(message, on: node)
  }
}

extension Recording {
  fileprivate var unmarked: Recording {
    var copy = self
    copy.marks = []
    return copy
  }
}
