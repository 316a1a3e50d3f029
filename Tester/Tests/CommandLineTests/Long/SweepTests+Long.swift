import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests
@testable import EddySweeps

extension SweepFileTests {
  @Suite(.long) struct Long {
    private let suite: SweepFileTests

    init() throws { suite = try SweepFileTests() }

    /// As documented for many machines.
    @Test(
      .needs("/usr/bin/parallel"))
    func parallelRunsTheParts() throws {
      let command = ([Files.executable("eddy")] + SweepFileTests.sweep).joined(separator: " ")
      let shell = Process()
      shell.executableURL = URL(filePath: "/bin/sh")
      shell.currentDirectoryURL = URL(filePath: suite.directory)
      shell.arguments = ["-c", "parallel \(command) --jobs 1 --part {}/4 --findings {}.jsonl ::: 1 2 3 4"]
      shell.standardOutput = FileHandle.nullDevice
      shell.standardError = FileHandle.nullDevice
      try shell.run()
      shell.waitUntilExit()
      let summary = try eddy(["summary"] + (1...4).map { "\(suite.directory)/\($0).jsonl" })
      expectContains(summary.text, "  40 seeds, ")
    }

    @Test func partsFindTogetherWhatOneSweepFinds() throws {
      let (found, files) = try suite.checkShards(3, of: 40)
      expectGreater(found, 5)
      let some = try eddy(["summary", files[0], files[2]])
      expectContains(some.text, "  27 of 40 seeds")
      expectContains(some.text, "not run: 15..27")
    }

    @Test func aSweepGoesOnWhereItWasInterrupted() throws {
      try suite.aSweepGoesOnWhereItWasInterrupted(flags: [])
    }
  }
}

extension SweepTests {
  @Suite(.long) struct Long {
    private let suite = SweepTests()

    /// Both seeds fail. A stopped batch reports nothing, so without the timer only the budget would end the wait.
    @Test func aFindingIsPrintedWhileAnEarlierSeedHangs() throws {
      let store = TestPath.temporary()
      defer { try? FileManager.default.removeItem(at: store) }
      let (sweep, pipe) = (Process(), Pipe())
      sweep.executableURL = URL(filePath: Files.executable("eddy"))
      sweep.arguments = [
        "simulate", "-w", "txn-rw-register", "--consistency-models", "strict-serializable",
        "--node-count", "5", "--rate", "200", "--latency", "100", "--seeds", "1..2", "--jobs", "2",
        "--no-reruns", "--budget", "120s", "--step-timeout", "120", "--store", store.path,
      ]
      (sweep.standardOutput, sweep.standardError) = (pipe, FileHandle.nullDevice)
      try sweep.run()
      var first: Int32?
      while first == nil, sweep.isRunning { first = batches(of: sweep.processIdentifier).first }
      let stopped = try require(first)
      kill(-stopped, SIGSTOP)
      var text = ""
      while !text.contains(#/seed \d: /#), case let more = pipe.fileHandleForReading.availableData,
        !more.isEmpty
      {
        text += String(decoding: more, as: UTF8.self)
      }
      kill(-stopped, SIGCONT)
      text += String(decoding: pipe.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
      sweep.waitUntilExit()
      expectContains(text, "\n2 seeds, 2 failing")
    }

    /// A process may be killed for the memory that it takes.
    @Test func theSeedsOfAProcessThatWasKilledAreRunAgain() throws {
      let file = TestPath.temporary(suffix: ".jsonl").path
      defer { try? FileManager.default.removeItem(atPath: file) }
      let arguments = ["simulate", "-w", "echo", "--seeds", "1..40", "--jobs", "1", "--findings", file]
      let sweep = Process()
      sweep.executableURL = URL(filePath: Files.executable("eddy"))
      sweep.arguments = arguments
      (sweep.standardOutput, sweep.standardError) = (FileHandle.nullDevice, FileHandle.nullDevice)
      try sweep.run()
      var victim: Int32?
      while victim == nil, sweep.isRunning { victim = batches(of: sweep.processIdentifier).first }
      kill(try require(victim), SIGKILL)
      sweep.waitUntilExit()
      expectEqual(sweep.terminationStatus, 1)
      let first = try SweepFile(path: file)
      expectEqual(first.findings.map(\.kind), [.ended])
      expectEqual(first.done.count, 30)
      try expectEqual(eddy(arguments).code, 0)
      try expectEqual(SweepFile(path: file).done.count, 40)
      try expectEqual(SweepFile(path: file).findings, [])
    }
  }
}
