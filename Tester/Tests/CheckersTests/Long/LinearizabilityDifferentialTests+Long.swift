import EddyCheckers
import EddyNode
import Foundation
import TesterSupport
import Testing

@testable import CheckersTests
@testable import EddyLinearizability

extension LinearizabilityDifferentialTests {
  @Suite(.long) struct Long {
    private let suite = LinearizabilityDifferentialTests()

    @Test(arguments: 3...3)
    func everyShortTraceIsJudgedAsTheDefinitionHasIt(count: Int) {
      suite.everyShortTraceIsJudgedAsTheDefinitionHasIt(count: count)
    }

    @Test func everyTraceOfFourOperationsOverASmallAlphabetIsJudgedAsTheDefinitionHasIt() {
      var tally = Tally()
      let alphabet: [RegisterStep] = [.read(1), .write(1), .write(2), .cas(1, 2), .lostWrite(1)]
      RegisterTraces.forEach(count: 4, alphabet) { suite.compare($0, &tally) }
      expectGreater(tally.linearizable, 0)
      expectGreater(tally.impossible, 0)
    }

    @Test(arguments: 5...8)
    func randomTracesAreJudgedAsTheDefinitionHasIt(count: Int) {
      suite.randomTracesAreJudgedAsTheDefinitionHasIt(count: count)
    }

    /// Each value is written once, so the zones decide, and must blame the same operation as the search.
    @Test func randomTracesOfDistinctValuesAreJudgedAsTheDefinitionHasIt() {
      var tally = Tally()
      var random = SeededGenerator(seed: 12)
      for _ in 0..<3_000 {
        let shape = RegisterTraces.random(
          count: 3 + random.below(6), overlap: 4, RegisterTraces.alphabet, &random)
        var last: Int32 = 0
        let operations = shape.operations.map { operation in
          var operation = operation
          if operation.observes {
            operation.expected = max(0, last + Int32(random.pick([0, 0, 0, 0, -1, 1])!))
          }
          if operation.function != .read {
            last += 1
            operation.written = last
          }
          return operation
        }
        let trace = RegisterTrace(operations, initial: 0)
        suite.compare(trace, &tally)
        expectEqual(RegisterVerdict(trace, limit: 0), RegisterVerdict(searching: trace), "\(operations)")
      }
      expectGreater(tally.linearizable, 500)
      expectGreater(tally.impossible, 500)
    }

    /// One read among 2,000 operations returns another value. 64 operations have an unknown outcome: their uses
    /// have too many combinations for a search in depth.
    @Test(arguments: [1, 3] as [UInt64])
    func aWrongReadAmongManyUnknownOutcomesIsFound(seed: UInt64) throws {
      var random = SeededGenerator(seed: seed)
      let right = RegisterTraces.clients(10, operations: 2000, lost: 64, values: 100, &random)
      expectEqual(RegisterVerdict(searching: right, limit: 100_000), .linearizable)
      random = SeededGenerator(seed: seed)
      let wrong = RegisterTraces.clients(
        10, operations: 2000, lost: 64, values: 100, wrongReadAt: 1500, &random)
      guard case .impossible(let offender) = RegisterVerdict(searching: wrong, limit: 100_000) else {
        Issue.record("the wrong read was not found")
        return
      }
      let proof = RegisterProof(wrong, offender: offender, limit: 100_000)
      try #require(proof.members.count <= 8)
      suite.compare(proof, wrong)
    }

    /// So many operations overlap that a search in depth gets lost among the ways that lead nowhere.
    @Test(arguments: 1...3 as ClosedRange<UInt64>) func aRightRegisterOfAHundredClientsIsLinearizable(
      seed: UInt64
    ) throws {
      var random = SeededGenerator(seed: seed)
      let trace = RegisterTraces.clients(100, operations: 600, lost: 0, values: 100, &random)
      let order = try require(RegisterVerdict.linearization(of: trace, limit: 100_000))
      expectTrue(LinearizabilityReference.isLinearization(order, of: trace))
    }

    @Test(arguments: [300] as [Int32])
    func moreThan64OperationsAtATimeAreJudged(count: Int32) {
      suite.moreThan64OperationsAtATimeAreJudged(count: count)
    }
  }
}
