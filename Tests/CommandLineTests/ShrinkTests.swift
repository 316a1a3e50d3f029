import EddyEventLoop
import EddyNetwork
import EddyNode
import EddyRun
import EddyRunner
import EddySimulation
import Expectations
import Foundation
import TestThreads
import Testing

@testable import EddyCommandLine

/// `eddy simulate --shrink`.
@Suite(.threaded) struct ShrinkTests {
  /// A counter in seq-kv. If it writes without a comparison, adds get lost; if not, reads may still be old.
  private final class Counter: Handler {
    private let compares: Bool

    init(compares: Bool) { self.compares = compares }

    func receive(_ message: Message, on node: Node) throws(RPCError) {
      let delta = message.type == "add" ? try message.integer("delta") : nil
      node.call("seq-kv", type: "read") {
        $0.field("key", "sum")
      } then: { [compares] result, node in
        let old = (try? result.get()).flatMap { try? $0.integer("value") } ?? 0
        guard let delta else { return node.reply(to: message, type: "read_ok") { $0.field("value", old) } }
        node.call("seq-kv", type: compares ? "cas" : "write") { body in
          body.field("key", "sum")
          body.field("value", old + delta)
          body.field("from", old)
          body.field("to", old + delta)
          body.field("create_if_not_exists", true)
        } then: { result, node in
          switch result {
          case .success: node.reply(to: message, type: "add_ok")
          case .failure(let error): node.reply(to: message, error: error)
          }
        }
      }
    }
  }

  /// The first run with a wrong sum.
  private func failure(compares: Bool) throws -> SimulationOutcome {
    for seed in 0..<100 as Range<UInt64> {
      let options = TestOptions(
        workload: "g-counter", nodes: ["n0", "n1"], timeLimit: .seconds(3), rate: 10,
        latency: .init(mean: 20),
        seed: seed)
      let outcome = SimulationPlan(options).run { _ in Counter(compares: compares) }
      if let outcome, outcome.symptom != nil { return outcome }
    }
    throw CancellationError()
  }

  @Test func aRunThatFailsForAnotherCauseIsNoSmallerOne() throws {
    let (lostUpdate, oldRead) = (try failure(compares: false), try failure(compares: true))
    expectEqual(lostUpdate.symptom, oldRead.symptom)
    let shrinker = FailureShrinker(lostUpdate, Runner(.builtIn { Counter(compares: false) }))
    expectTrue(shrinker.hasSameFailure(lostUpdate))
    expectTrue(!shrinker.hasSameFailure(oldRead))
  }
}
