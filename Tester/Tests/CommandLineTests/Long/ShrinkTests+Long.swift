import EddyEventLoop
import EddyNetwork
import EddyNode
import EddyRun
import EddyRunner
import EddySimulatedRuns
import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests
@testable import EddyCommandLine

extension ShrinkTests {
  @Suite(.long) struct Long {
    @Test func aSignalEndsItWithTheBestResultSoFar() throws {
      let store = TestPath.temporary()
      defer { try? FileManager.default.removeItem(at: store) }
      let process = Process()
      process.executableURL = URL(filePath: Files.executable("eddy"))
      process.arguments = [
        "simulate", "-w", "txn-rw-register", "--consistency-models", "strict-serializable", "--node-count",
        "5",
        "--rate", "200", "--time-limit", "20", "--latency", "100", "--shrink", "--store", store.path,
      ]
      let (output, errors) = (Foundation.Pipe(), Foundation.Pipe())
      (process.standardOutput, process.standardError) = (output, errors)
      try process.run()
      var progress = ""
      while !progress.contains("shrinking"), case let more = errors.fileHandleForReading.availableData,
        !more.isEmpty
      {
        progress += String(decoding: more, as: UTF8.self)
      }
      expectContains(progress, "\nshrinking: looking for a smaller run")
      kill(process.processIdentifier, SIGINT)
      let text = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
      process.waitUntilExit()
      expectContains(text, "  before: 5 nodes, ")
      expectContains(text, "\n  after:  ")
      expectContains(text, "interrupted by signal 2 (SIGINT). This is the smallest run so far.")
      expectContains(text, "\nInvalid: ")
      expectEqual(process.terminationStatus, 1)
    }
  }
}
