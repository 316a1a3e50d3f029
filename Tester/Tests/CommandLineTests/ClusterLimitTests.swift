import EddyEventLoop
import EddyNetwork
import EddyProcess
import EddyRun
import Foundation
import TesterSupport
import Testing

@testable import EddyProcessCluster

/// What programs may leave unread, and log, is bounded.
@Suite(.threaded) struct ClusterLimitTests {
  /// Runs an echo node that breaks in the given way; returns why the run failed, and the log.
  private func broken(_ fault: String, limits: ResourceLimits) throws -> (
    report: FailureReport?, log: [UInt8]
  ) {
    let directory = TestPath.temporary().path
    try FileSystem.makeDirectories(directory)
    defer { try? FileManager.default.removeItem(atPath: directory) }
    var options = TestOptions(workload: "echo", nodes: ["n0"], timeLimit: .seconds(hangLimit), rate: 50)
    options.initTimeout = .seconds(hangLimit)
    let run = TestRun(options, workload: EchoWorkload(options))
    run.limits = limits
    let loop = try EventLoop()
    let cluster = ProcessCluster(
      run, program: try Program(path: Files.node("broken"), arguments: [fault]), logDirectory: directory,
      on: loop)
    cluster.onEnd = { loop.stop() }
    cluster.begin()
    try loop.run()
    return (cluster.failure, [UInt8](try Data(contentsOf: URL(fileURLWithPath: "\(directory)/n0.log"))))
  }

  @Test func ofALogThatGrowsWithoutEndTheBeginningAndTheEndAreKept() throws {
    var limits = ResourceLimits()
    limits.logFiles = 1 << 20
    let (report, log) = try broken("logs_too_much", limits: limits)
    expectContains(report?.description, "exit status 3", "the node has logged everything")
    expectGreater(log.count, 1 << 19)
    expectLess(log.count, 4 << 20)
    expectLacks(log, 0, "the gap is closed")
    let notes = String(decoding: log, as: UTF8.self).split(separator: "\n").filter { $0.hasPrefix("… ") }
    try requireEqual(notes.count, 1)
    expectSuffix(notes[0], " bytes are left out here.")
  }

  /// Every program takes more than a MiB.
  @Test func aNodeThatTakesTooMuchMemoryEndsTheRun() throws {
    var limits = ResourceLimits()
    limits.nodeMemory = 1 << 20
    let words = try require(try broken("reads_nothing", limits: limits).report).description
    expectContains(words, "MiB of memory. The limit is 1 MiB")
  }

  @Test func inputThatIsNotReadEndsTheRun() throws {
    var limits = ResourceLimits()
    limits.unreadInput = 1 << 20
    let (report, _) = try broken("reads_nothing", limits: limits)
    let words = try require(report).description
    expectContains(words, "node n0 has 1 MiB of unread messages")
    expectContains(words, #"of them "noise" to n0"#)
  }
}
