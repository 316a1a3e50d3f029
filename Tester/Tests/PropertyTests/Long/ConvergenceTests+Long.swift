import EddyNetwork
import EddyNode
import EddyRegistry
import EddySimulatedRuns
import EddyTiming
import EddyWorkloads
import Foundation
import TesterSupport
import Testing

@testable import PropertyTests

extension ConvergenceTests {
  @Suite(.long) struct Long {
    /// `make convergence` sets `CONVERGENCE_SEEDS`.
    @Test(arguments: Scene.all, [nil, shortLine])
    func theyDoWithFurtherSeeds(scene: Scene, line: Int?) throws {
      let last = ProcessInfo.processInfo.environment["CONVERGENCE_SEEDS"].flatMap { UInt64($0) } ?? 10
      try ConvergenceTests().expectConvergence(scene, seeds: (1...last).dropFirst(2), line: line)
    }

    @Test(arguments: Scene.all)
    func allNodesHaveTheSameAfterTheLastFault(scene: Scene) throws {
      try ConvergenceTests().expectConvergence(scene, seeds: [2] + ConvergenceTests.treeSeeds)
    }
  }
}
