import Foundation
import TesterSupport
import Testing

/// A broken Raft rule has the same verdict in every mode.
@Suite(.threaded) final class RaftStateTests {
  private static let flags =
    "-w echo --node-count 2 --rate 20 --time-limit 1 --bin \(Files.node("claiming_leader")) "
    + patientFlags.joined(separator: " ")
  private let directory = TestPath.temporary()

  init() throws { try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true) }

  deinit { try? FileManager.default.removeItem(at: directory) }

  @Test func aSeedWhoseFaultsPreventAllWritesCanBeMadeUpFor() throws {
    let flags =
      "-w txn-list-append --node-count 3 --concurrency 15 --raft elections --max-txn-length 1 --rate 100"
    let project = try ProjectFolder(services: "")
    _ = try project.eddy(
      "simulate \(flags) --operations 15 --time-limit 3 --fault 'kill n0,n1,n2 0..1' --disk --seeds 1 --findings f.jsonl"
    )
    try expectContains(project.text(of: "f.jsonl"), #""kind":"incomplete","text":"no read saw"#)
  }

  private func expect(_ command: String, _ code: Int32, _ words: String) throws {
    let result = try output(
      of: Files.executable("eddy"), command.split(separator: " ").map(String.init), in: directory)
    expectEqual(result.code, code, "\(command): \(result.text)")
    expectContains(result.text, words, "\(command): \(result.text)")
  }

  @Test(.needsPtrace, arguments: ["simulate", "test"])
  func twoLeadersFailARunAndItsStoredCopy(command: String) throws {
    try expect("\(command) \(Self.flags) --junit junit.xml", 1, "FAILED  two-leaders: ")
    #expect(
      try String(contentsOf: directory.appending(path: "junit.xml"), encoding: .utf8).contains(
        /message="[^"]*at [0-9.-]+ s[.]"/))
    try expect("check latest", 1, "FAILED  two-leaders: ")
    try FileManager.default.removeItem(at: directory.appending(path: "store/latest/raft.jsonl"))
    try expect("check latest", 2, "raft.jsonl is missing")
  }

  @Test(.needsPtrace) func aSweepReportsTheRule() throws {
    try expect("simulate \(Self.flags) --seeds 1", 1, "seed 1: two-leaders: ")
  }

  @Test(.needsPtrace, arguments: ["simulate", "test"])
  func theRuleComesBeforeALaterCrash(command: String) throws {
    try expect("\(command) \(Self.flags) --junit junit.xml -- crash", 1, "FAILED  two-leaders: ")
    try expectContains(
      String(contentsOf: directory.appending(path: "junit.xml"), encoding: .utf8), "two-leaders")
    try expect("check latest", 1, "FAILED  two-leaders: ")
  }

  @Test(.needsPtrace) func theChecksCanBeTurnedOff() throws {
    try expect("simulate \(Self.flags) --raft off", 0, "Valid: all checks passed.\n")
  }

  @Test func servicesCanBeForbidden() throws {
    try expect("simulate -w kafka --time-limit 2 --no-services", 1, "FAILED  service-used: ")
    try expect("check latest", 1, "FAILED  service-used: ")
  }
}
