import EddyEventLoop
import EddyProcess
import EddyRun
import EddySweeps
import Foundation
import TesterSupport
import Testing

@testable import EddyEngine

/// The library call behind the commands. A test forks and changes its process, so each of these has one of its own.
@Suite(.threaded) struct TestEngineTests {
  private final class StageRecorder: TestObserver {
    var stages: [String] = []
    var isTerminal: Bool { false }
    var width: Int? { nil }

    func handle(_ event: TestEvent) {
      if case .stage(let stage) = event { stages.append(String("\(stage)".prefix { $0 != "(" })) }
    }
  }

  private static func echo(in folder: ProjectFolder, _ texts: [String: String] = [:]) -> TestRequest {
    var request = TestRequest(
      texts.merging(["workload": "echo", "node-count": "1", "time-limit": "1"]) { own, _ in own })
    request.store = folder.url.path + "/store"
    request.logs.quiet = true
    return request
  }

  /// A program that answers each echo wrongly.
  private static func wrongNode(in folder: ProjectFolder) throws -> String {
    let file: URL = folder.url.appending(path: "node.py")
    try writeProgram("#!/usr/bin/env python3\n\(GradeCommandTests.wrongEcho)\n", to: file)
    return file.path
  }

  @Test(arguments: [
    (TestVerdict.valid, 0 as Int32), (.invalid, 1), (.unknown, 2), (.rejected, 254), (.aborted, 255),
    (.interrupted(.interrupt), 130), (.exited(7), 7),
  ])
  func aForkPassesItsVerdictAsItsExitCode(verdict: TestVerdict, code: Int32) {
    expectEqual(verdict.exitCode, code)
    expectEqual(TestVerdict(.code(code)), verdict)
  }

  @Test func aRequestThatDoesNotFitItsTargetIsThrown() throws {
    var request = TestRequest(["workload": "echo"])
    request.programs.verify = true
    let error = #expect(throws: UsageError.self) { try TestEngine.run(request, observer: LineRecorder()) }
    expectPrefix(error?.description, "--verify applies only to programs")
  }

  @Test func aRunOfBuiltInNodesReturnsItsResultFromItsFork() async {
    await #expect(processExitsWith: .success) { try TestEngineTests.runBuiltInNodes() }
  }

  static func runBuiltInNodes() throws {
    let folder = try ProjectFolder(services: "")
    let passed: TestResult = try TestEngine.run(echo(in: folder), observer: LineRecorder())
    expectEqual(passed.verdict, .valid)
    expectEqual(passed.findings, [])
    try expectFile(require(passed.directory) + "/results.json")

    let late: TestResult = try TestEngine.run(
      echo(in: folder, ["fault": "pause n0 5..6"]), observer: LineRecorder())
    expectEqual(late.verdict, .unknown)
    expectEqual(late.findings.map(\.kind), [.undecided])
    expectNotEqual(late.directory, passed.directory)
  }

  @Test(.needsPtrace) func aSweepReturnsTheFindingOfEachSeedAndItsFirstRun() async {
    await #expect(processExitsWith: .success) { try TestEngineTests.runSweep() }
  }

  static func runSweep() throws {
    let (folder, observer) = (try ProjectFolder(services: ""), LineRecorder())
    var request: TestRequest = echo(in: folder)
    request.programs.bins = [try wrongNode(in: folder)]
    request.sweep.seeds = SeedList(SeedRanges([3...4]))
    request.skipsReruns = true
    let result: TestResult = try TestEngine.run(request, observer: observer)
    expectEqual(result.verdict, .invalid)
    expectEqual(result.findings.filter { $0.kind == .failing }.map(\.seed), [3, 4])
    expectContains(observer.lines, "2 seeds, 2 failing")
    let options = try String(contentsOfFile: require(result.directory) + "/options.json", encoding: .utf8)
    expectContains(options, "--seed 3")
  }

  /// A grade limits the time of each.
  @Test(.needsNamespaces) func aJobReportsEachRerunAsARunOfItsNodes() async {
    await #expect(processExitsWith: .success) { try TestEngineTests.runJob() }
  }

  static func runJob() throws {
    let (folder, observer) = (try ProjectFolder(services: ""), StageRecorder())
    var request: TestRequest = echo(in: folder, ["fault": "pause n0 0.1..0.2"])
    request.programs.bins = [try wrongNode(in: folder)]
    request.origin = .job
    try expectEqual(TestEngine.run(request, observer: observer).verdict, .invalid)
    expectEqual(observer.stages, ["nodesStarted", "nodesEnded", "repeating", "nodesStarted", "nodesEnded"])
  }
}
