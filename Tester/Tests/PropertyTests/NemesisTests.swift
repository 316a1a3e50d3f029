import EddyHistory
import EddyNode
import EddyRegistry
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

/// When faults are in force, over many seeds: as in Jepsen, whose figures are computed from its `stagger`.
@Suite(.threaded) struct NemesisTests {
  /// Each kind is as likely, as with Jepsen's `rand-nth`.
  @Test func allKindsOfPartitionAreAsLikely() throws {
    var kinds: [String: Int] = [:]
    let makeHandler = try require(try HandlerRegistry.factory("echo", arguments: []))
    for seed in 1...400 as ClosedRange<UInt64> {
      let options = TestOptions(
        workload: "echo", nodes: TestOptions.nodeNames(5), timeLimit: .seconds(1), rate: 0,
        faults: [.partition], nemesisInterval: .seconds(10), seed: seed)
      let history = try require(SimulationPlan(options).run { _ in makeHandler() }).run.history
      guard case .string(let kind)? = history[0].value?.decoded()["kind"] else { continue }
      kinds[kind, default: 0] += 1
    }
    expectEqual(Set(kinds.keys), Set(Partition.Kind.maelstrom.map(\.rawValue)))
    expectEach(kinds.values) { (70...130).contains($0) }
  }
}
