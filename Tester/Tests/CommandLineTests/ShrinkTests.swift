import EddyCheckers
import EddyEventLoop
import EddyNetwork
import EddyNode
import EddyRun
import EddyRunner
import EddySimulatedRuns
import Foundation
import TesterSupport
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
    let original = Rerun(candidate: lostUpdate)
    expectTrue(Rerun(json: original.json).standsIn(for: original))
    expectTrue(!Rerun(candidate: oldRead).standsIn(for: original))
  }

  @Test func noCandidateRunsTwice() throws {
    let original = try failure(compares: false)
    var commands: [String] = []
    let trials = FaultTrials(of: original) { plan in
      commands.append(plan.arguments.joined(separator: " "))
      return plan.run { _ in Counter(compares: false) }
    }
    let target = Target.builtIn { Counter(compares: false) }
    let plan = FailureShrinker(original, of: target, trials: trials).shrink { _ in }
    expectNotEqual(plan, original.plan)
    expectEqual(commands.count, Set(commands).count)
    expectAtMost(commands.count, 45)
  }
}
