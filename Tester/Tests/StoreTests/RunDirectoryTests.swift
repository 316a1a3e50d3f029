import EddyCheckers
import EddyEventLoop
import EddyHistory
import EddyNode
import EddyProcess
import EddyRun
import EddySimulatedRuns
import EddyStore
import EddyTiming
import EddyWorkloads
import Foundation
import TesterSupport
import Testing

@Suite(.threaded) final class RunDirectoryTests {
  private let store = TestPath.temporary().path
  /// 2026-11-23 01:15:00.123
  private let time = Duration.milliseconds(1_795_396_500_123)

  deinit { try? FileManager.default.removeItem(atPath: store) }

  private func text(_ path: String) throws -> String {
    try String(contentsOfFile: "\(store)/\(path)", encoding: .utf8)
  }

  @Test func latestPointsAtTheRunThatBeganLast() throws {
    let first = try RunDirectory(store: store, workload: "echo", time: time)
    let second = try RunDirectory(store: store, workload: "broadcast", time: time)
    expectEqual(first.path, "\(store)/echo/20261123T011500.123+0000")
    try expectEqual(FileSystem.realPath("\(store)/latest"), FileSystem.realPath(second.path))
    try expectEqual(FileSystem.realPath("\(store)/echo/latest"), FileSystem.realPath(first.path))
    try expectEqual(FileSystem.targetOfLink("\(store)/echo/latest"), "20261123T011500.123+0000")
  }

  @Test func twoRunsOfOneMillisecondDoNotShareADirectory() throws {
    let first = try RunDirectory(store: store, workload: "echo", time: time)
    let second = try RunDirectory(store: store, workload: "echo", time: time)
    expectNotEqual(first.path, second.path)
  }

  @Test func aStoreThatCannotBeWrittenIsNamed() throws {
    try Data().write(to: URL(filePath: store))
    let error = #expect(throws: StoreError.self) {
      try RunDirectory(store: self.store, workload: "echo", time: self.time)
    }
    expectContains(error?.description, "cannot write \(store)/echo")
  }

  /// Whoever reads a file while it is written, or after the disk was full, finds the old one.
  @Test func aFileThatCannotBeWrittenStaysAsItWas() throws {
    let path = "\(store)/file"
    try FileSystem.makeDirectories(store)
    try FileSystem.replace(path, with: "old")
    #expect(throws: Errno.noSpace) {
      try FileSystem.replace(path) { (file) throws(Errno) in
        try file.writeAll("new")
        throw .noSpace
      }
    }
    try expectEqual(text("file"), "old")
    try expectEqual(FileManager.default.contentsOfDirectory(atPath: store), ["file"])
  }

  @Test func aHistoryIsInItsFileAsItHappens() throws {
    let directory = try RunDirectory(store: store, workload: "echo", time: time)
    let stream = directory.makeHistoryWriter()
    var history = History()
    for index in 0..<3 {
      history.append(
        Operation(
          time: .zero, process: .client(index), kind: .invoke, function: "echo", value: RawJSON(index)))
      stream.append(newEntriesOf: history)
      stream.flush()
      try expectEqual(
        text("latest/history.jsonl"), String(decoding: HistoryFile.encode(history), as: UTF8.self))
    }
  }

  @Test func aHistoryLongerThanABufferReadsBackWhole() throws {
    let directory = try RunDirectory(store: store, workload: "echo", time: time)
    let value = RawJSON(string: String(repeating: "x", count: 1000))
    var history = History()
    for index in 0..<1000 {
      history.append(
        Operation(
          time: Instant(nanoseconds: Int(index)), process: .client(index), kind: .invoke, function: "echo",
          value: value))
    }
    try directory.write(history)
    let read = try HistoryFile.decode(Array(text("latest/history.jsonl").utf8))
    expectEqual(read.count, 1000)
    expectEach(read) { $0.value == value }
  }

  @Test func optionsAreKeptUnderTheNamesOfTheirFlags() throws {
    let directory = try RunDirectory(store: store, workload: "echo", time: time)
    let options = TestOptions(
      workload: "echo", nodes: ["n0"], timeLimit: .milliseconds(2500), availability: .total, seed: .max)
    try directory.write(options, with: ["bin": "/bin/cat"])
    let json = try JSONValue(parsing: text("latest/options.json"))
    expectEqual(json["time-limit"], 2.5)
    expectEqual(json["availability"], "total")
    expectEqual(json["seed"], "18446744073709551615")
  }

  @Test func aRunThatWasNotJudgedIsUnknown() throws {
    let directory = try RunDirectory(store: store, workload: "echo", time: time)
    try directory.write(withoutResultsBecause: "node n0 crashed")
    let json = try JSONValue(parsing: text("latest/results.json"))
    expectEqual(json["valid?"], "unknown")
    expectEqual(json["failure"], "node n0 crashed")
  }

  /// A run with its results, as its simulation judged it.
  private func finishedRun() throws -> SimulationOutcome {
    let options = TestOptions(workload: "echo", nodes: ["n0"], timeLimit: .seconds(1), rate: 5, seed: 1)
    return try require(SimulationPlan(options).run { _ in Echo() })
  }

  @Test func aRunIsConcludedWithAllItsFiles() throws {
    let outcome = try finishedRun()
    let directory = try RunDirectory(store: store, workload: "echo", time: time)
    let results = try directory.conclude(outcome.run, checker: outcome.checker, command: "eddy test --seed 1")
    expectEqual(results.text, outcome.results.text)
    try expectEqual(text("latest/results.json"), results.text)
    try expectContains(text("latest/index.html"), "eddy test --seed 1")
    let read = try HistoryFile.decode(Array(text("latest/history.jsonl").utf8))
    expectEqual(read.count, outcome.run.history.count)
    try expectEqual(directory.readMessages()?.isEmpty, false)
  }

  @Test func aFileThatCannotBeWrittenKeepsNoOtherFromBeingWritten() throws {
    let outcome = try finishedRun()
    let directory = try RunDirectory(store: store, workload: "echo", time: time)
    try FileSystem.makeDirectories("\(directory.path)/history.jsonl")
    let error = #expect(throws: StoreError.self) {
      try directory.conclude(outcome.run, checker: outcome.checker)
    }
    expectEqual(error?.path, "\(directory.path)/history.jsonl")
    try expectEqual(text("latest/results.json"), outcome.results.text)
    // Without a command of its own, the page has the one that started this process.
    try expectContains(text("latest/index.html"), CommandLine.arguments[0])
  }
}
