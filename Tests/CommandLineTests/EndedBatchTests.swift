import Expectations
import Foundation
import TestPaths
import TestThreads
import Testing

/// The processes that run the seeds of a sweep.
@Suite(.threaded) final class EndedBatchTests {
  private let store = TestPath.temporary()

  deinit { try? FileManager.default.removeItem(at: store) }

  /// Every seed fails. The first batch is killed as soon as it is there.
  @Test func aSweepGoesOnBehindTheSeedWhoseProcessHasEnded() throws {
    let (sweep, pipe) = (Process(), Pipe())
    sweep.executableURL = URL(filePath: Files.executable("eddy"))
    sweep.arguments = [
      "simulate", "-w", "echo", "--time-limit", "2", "--rate", "50", "--planted-trap", "20", "--seeds",
      "1..16",
      "--jobs", "1", "--store", store.path,
    ]
    (sweep.standardOutput, sweep.standardError) = (pipe, pipe)
    try sweep.run()
    var batch: (id: Int32, words: [Substring])?
    while batch == nil, sweep.isRunning { batch = Self.batch(of: sweep.processIdentifier) }
    kill(try #require(batch).id, SIGKILL)
    let text = String(decoding: pipe.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
    sweep.waitUntilExit()
    #expect(sweep.terminationStatus != 0)
    for seed in 1...16 { expectContains(text, "seed \(seed): ") }
    expectContains(text, "\n16 seeds, 16 failing")
    // The commands that a batch prints for a workload of one's own begin with this word.
    expectEqual(batch?.words.first, "eddy")
  }

  private static func batch(of sweep: Int32) -> (id: Int32, words: [Substring])? {
    let children =
      (try? String(contentsOfFile: "/proc/\(sweep)/task/\(sweep)/children", encoding: .utf8)) ?? ""
    return children.split(separator: " ").compactMap { Int32($0) }.lazy.map { child in
      let command = (try? Data(contentsOf: URL(filePath: "/proc/\(child)/cmdline"))) ?? Data()
      return (id: child, words: String(decoding: command, as: UTF8.self).split(separator: "\0"))
    }.first { $0.words.contains("--batch") }
  }
}
