import EddyCheckers
import EddyHistory
import EddyNode
import HistoryScripts
import Testing

@testable import EddyLinearizability

/// The accounts of registers against the definition: what they cite has no legal order.
@Suite struct RegisterAccountTests {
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
      #expect(!LinearizabilityReference.isLinearizable(cited), "\(example.explanation)")
      let named = example.explanation.matches(of: /operation (\d+)/).compactMap { Int($0.1) }
      #expect(trace(named, history).operations == cited.operations, "\(example.explanation)")
      sizes.append(cited.operations.count)
    }
    #expect(sizes.sorted()[50] <= 4)
  }

  private func account(_ spans: Span...) -> [String] {
    let parts = LinearizabilityChecker().check(History(spans)).anomalies.first?.examples.first?.parts
    return parts.map { [$0.claim] + $0.steps + [$0.rest] } ?? []
  }

  @Test func aReadThatGoesBackBehindAnotherCitesThatOne() {
    #expect(
      account(
        op("write", "[1,7]", 0...1), op("write", "[1,1]", 2...3), op("write", "[1,2]", 4...20),
        op("read", "[1,null]", result: "[1,2]", 5...6, on: "n1"),
        op("read", "[1,null]", result: "[1,1]", 7...8, on: "n2"))
        == [
          "The read of key 1 on n2 at 0.008 s (operation 8) returned 1, an old value: before it began, operation 6 had "
            + "already seen 2.",
          "A write on n0 set it to 1 (operation 3, from 0.002 s to 0.003 s).",
          "Then a write on n0 set it to 2 (operation 9, from 0.004 s to 0.020 s).",
          "During operation 9, a read on n1 returned 2 (operation 6, from 0.005 s to 0.006 s).",
          "During operation 9, a read on n2 returned 1 (operation 8, from 0.007 s to 0.008 s).",
          "No other operation writes 1.",
        ])
  }

  @Test func aWriteThatFailedIsNamedIfItWouldExplainTheAnswer() {
    let text = account(
      op("write", "[1,4]", 0...1), op("write", "[1,3]", 2...3),
      op("write", "[1,4]", 4...5, .fail, error: "abort"),
      op("cas", "[1,[0,4]]", 6...7, .fail, error: "precondition-failed"),
      op("read", "[1,null]", result: "[1,4]", 8...9))
    #expect(text.last?.contains("(operation 4) would have written 4, but it failed because of abort") == true)
  }

  @Test func aProofAmongAHundredThousandOperationsIsShort() {
    var operations = (0..<Int32(100_000)).map { RegisterOperation.write($0 % 5 + 1, 4 * $0, 4 * $0 + 1) }
    operations.append(.read(2, 400_002, 400_003))
    let proof = RegisterProof(RegisterTrace(operations, initial: 0), offender: 100_000, limit: 1000)
    #expect(proof.members.map(\.index) == [99_996, 99_999, 100_000])
  }
}
