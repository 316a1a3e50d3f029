import EddyNode
import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension DaemonClusterTests {
  @Suite(.long) struct Long {
    private let suite = DaemonClusterTests()

    @Test(arguments: runs.dropFirst(2))
    func `a run in real time is valid`(workload: String, flags: String) throws {
      try suite.`a run in real time is valid`(workload: workload, flags: flags)
    }

    @Test(.needsPtrace, arguments: runs.map(\.0))
    func `a swarm in virtual time is valid`(workload: String) throws {
      let (code, text) = try ProjectFolder(services: "").eddy(
        "simulate -w \(workload) --bin '\(DaemonProcess.path)' --swarm --seeds 1..3 \(suite.model(of: workload)) -- \(workload)"
      )
      expectEqual(code, 0, "\(text)")
      expectContains(text, "3 seeds, 0 failing")
    }
  }
}
