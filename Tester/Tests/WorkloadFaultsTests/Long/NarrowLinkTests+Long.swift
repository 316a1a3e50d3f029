import EddyNetwork
import EddyNode
import EddySimulatedRuns
import EddyTiming
import EddyWorkloads
import TesterSupport
import Testing

@testable import WorkloadFaultsTests
@testable import WorkloadsTests

extension NarrowLinkTests {
  @Suite(.long) struct Long {
    @Test(arguments: [
      Backlog(kilobits: 100), Backlog(kilobits: 100_000), Backlog(nodes: 9, isRestarted: false),
      Backlog(nodes: 9, receiver: 0, isRestarted: false), Backlog(nodes: 25, receiver: 0, kilobits: 4000),
      Backlog(nodes: 5, receiver: 0, valueLength: 400_000), Backlog(nodes: 5, valueLength: 200_000),
      Backlog(valueLength: 200, line: 1024), Backlog(valueLength: 1500, line: 2048),
      Backlog(nodes: 5, kilobits: 200, hasOverwrite: true), Backlog(latency: Latency(mean: 400)),
      Backlog(
        nodes: 5, valueLength: 1000, latency: Latency(mean: 100, distribution: .exponential), line: 4096),
    ])
    func `a backlog arrives, and then the cluster is silent`(backlog: Backlog) throws {
      try NarrowLinkTests().`a backlog arrives, and then the cluster is silent`(
        backlog: backlog)
    }
  }
}
