import EddyCheckers
import EddyHistory
import EddyNode
import TesterSupport
import Testing

@testable import CheckersTests
@testable import EddyLinearizability

extension RegisterExplanationTests {
  @Suite(.long) struct Long {
    private func history(_ operations: [RegisterOperation]) -> History {
      func text(_ value: Int32) -> String { value == 0 ? "null" : "\(value)" }
      return History(
        operations.map { operation in
          let time = Int(operation.invocation)...Int(operation.lastEvent)
          let outcome: Operation.Kind? = operation.isDefinite ? .ok : nil
          return switch operation.function {
          case .read: op("read", "[1,null]", result: "[1,\(text(operation.expected))]", time)
          case .write: op("write", "[1,\(text(operation.written))]", time, outcome)
          case .cas: op("cas", "[1,[\(text(operation.expected)),\(text(operation.written))]]", time, outcome)
          }
        })
    }

    /// The operations with any of these entries, as the history has them.
    private func trace(_ entries: [Int], _ history: History) -> RegisterTrace {
      let all = RegisterHistories(history).registers[0].trace
      let cited = all.operations.filter {
        entries.contains(Int($0.invocation)) || entries.contains(Int($0.completion))
      }
      return RegisterTrace(cited, initial: all.initial)
    }

    @Test(arguments: [(3, 0, 5), (8, 0, 5), (5, 4, 5), (10, 3, 30)])
    func theCitedOperationsContradictEachOther(clients: Int, lost: Int, values: Int) throws {
      var random = SeededGenerator(seed: UInt64(clients))
      var sizes: [Int] = []
      while sizes.count < 100 {
        let drawn = RegisterTraces.clients(
          clients, operations: 80, lost: lost, values: values, wrongReadAt: 10 + random.below(60), &random)
        let history = history(drawn.operations)
        guard let example = LinearizabilityChecker().check(history).anomalies.first?.examples.first else {
          continue
        }
        let cited = trace(example.operations, history)
        try #require(cited.operations.count < 24, "\(example.explanation)")
        expectTrue(!LinearizabilityReference.isLinearizable(cited), "\(example.explanation)")
        let named = example.explanation.matches(of: /operation (\d+)/).compactMap { Int($0.1) }
        expectEqual(trace(named, history).operations, cited.operations, "\(example.explanation)")
        sizes.append(cited.operations.count)
      }
      expectAtMost(sizes.sorted()[50], 4)
    }

    @Test func aProofAmongAHundredThousandOperationsIsShort() {
      RegisterExplanationTests().aProofAmongManyOperationsIsShort(count: 100_000)
    }
  }
}
