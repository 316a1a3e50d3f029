import Foundation
import TesterSupport
import Testing

/// The processes that run the seeds of a sweep.
@Suite(.threaded) final class EndedBatchTests {
  private let store = TestPath.temporary()

  deinit { try? FileManager.default.removeItem(at: store) }

  /// Every seed fails. The first batch is killed as soon as it is there.
  @Test(arguments: [8]) func aSweepGoesOnBehindTheSeedWhoseProcessHasEnded(seeds: Int) throws {
    let (sweep, pipe) = (Process(), Pipe())
    sweep.executableURL = URL(filePath: Files.executable("eddy"))
    sweep.arguments = [
      "simulate", "-w", "echo", "--time-limit", "2", "--rate", "50", "--planted-trap", "20", "--seeds",
      "1..\(seeds)", "--jobs", "1", "--store", store.path,
    ]
    (sweep.standardOutput, sweep.standardError) = (pipe, pipe)
    try sweep.run()
    var batch: Int32?
    while batch == nil, sweep.isRunning { batch = batches(of: sweep.processIdentifier).first }
    kill(try require(batch), SIGKILL)
    let text = String(decoding: pipe.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
    sweep.waitUntilExit()
    expectNotEqual(sweep.terminationStatus, 0)
    for seed in 1...seeds { expectContains(text, "seed \(seed): ") }
    expectContains(text, "\n\(seeds) seeds, \(seeds) failing")
  }
}

/// The processes that run the seeds of a sweep. Each leads a process group in the sweep's session.
func batches(of sweep: Int32) -> [Int32] {
  let children = try? String(contentsOfFile: "/proc/\(sweep)/task/\(sweep)/children", encoding: .utf8)
  return (children ?? "").split(separator: " ").compactMap { Int32($0) }.filter {
    getpgid($0) == $0 && getsid($0) != $0
  }
}
