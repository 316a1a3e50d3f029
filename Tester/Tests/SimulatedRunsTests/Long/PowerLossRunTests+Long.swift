import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddyTiming
import StorageTesting
import TesterSupport
import Testing

@testable import EddySimulatedRuns
@testable import SimulatedRunsTests

extension PowerLossRunTests {
  /// A set whose additions and reads each reach a majority, so that a read has all that was acknowledged before it.
  private final class QuorumSet: Handler {
    private let syncs: Bool
    private var elements: [Int] = []

    init(syncs: Bool) { self.syncs = syncs }

    func start(on node: Node) {
      elements = node.storage?.recovered.records.compactMap { Int(String(decoding: $0, as: UTF8.self)) } ?? []
    }

    func receive(_ message: Message, on node: Node) throws(RPCError) {
      let element = try? message.integer("element")
      store(element, node) { [self] node in
        guard message.type != "share" else { return answer(message, "share_ok", elements, node) }
        var isAnswered = false
        for peer in node.peers {
          node.call(peer, type: "share", timeout: .seconds(1)) { writer in
            if let element { writer.field("element", element) }
          } then: { [self] result, node in
            guard !isAnswered, let reply = try? result.get() else { return }
            isAnswered = true
            if element != nil { return node.reply(to: message, type: "add_ok") }
            answer(message, "read_ok", Set(elements + Self.numbers(reply.body["value"])).sorted(), node)
          }
        }
      }
    }

    private func store(_ element: Int?, _ node: Node, then: @escaping (Node) -> Void) {
      guard let element else { return then(node) }
      elements.append(element)
      node.storage?.append(Array("\(element)".utf8))
      if syncs { node.storage?.sync { then($1) } } else { then(node) }
    }

    private func answer(_ request: Message, _ type: String, _ elements: [Int], _ node: Node) {
      node.reply(to: request, type: type) {
        $0.field("value", JSONValue.array(elements.map { .integer($0) }))
      }
    }

    static func numbers(_ list: JSONValue?) -> [Int] {
      guard case .array(let values)? = list else { return [] }
      return values.compactMap { if case .integer(let number) = $0 { number } else { nil } }
    }
  }

  @Suite(.long) struct Long {
    private let suite = PowerLossRunTests()

    /// Whether a read lacks an element that was acknowledged before it, though no two nodes have lost their power at once.
    private func forgets(seed: UInt64, syncs: Bool) throws -> Bool {
      let options = TestOptions(
        workload: "g-set", nodes: TestOptions.nodeNames(3), concurrency: 30, timeLimit: .seconds(3), rate: 20,
        latency: Latency(mean: 2), faults: [.partition, .powerLoss], nemesisInterval: .seconds(1), seed: seed)
      let history = try require(SimulationPlan(options).run { _ in QuorumSet(syncs: syncs) }).run.history
      let done = history.clientEntries.filter { $0.kind == .ok }
      return history.faults.allSatisfy { $0.record.victims.count < 2 }
        && done.filter { $0.function == "read" }.contains { read in
          let (start, seen) = (
            history.invocation(of: read)?.time ?? .zero, QuorumSet.numbers(read.value?.decoded())
          )
          return done.contains { add in
            add.function == "add" && add.time < start
              && !seen.contains(Int(add.value?.description ?? "") ?? -1)
          }
        }
    }

    @Test func randomSeedsFindAMajorityThatForgets() throws {
      let seeds = try (1...10).filter { try forgets(seed: $0, syncs: false) }
      expectAtLeast(seeds.count, 3)
      for seed in seeds { expectTrue(try !forgets(seed: seed, syncs: true)) }
    }

    @Test(arguments: 3...4 as ClosedRange<UInt64>)
    func aDurableSetSurvivesAllFaultsOfItsDisk(seed: UInt64) throws {
      try suite.aDurableSetSurvivesAllFaultsOfItsDisk(seed: seed)
    }
  }
}
