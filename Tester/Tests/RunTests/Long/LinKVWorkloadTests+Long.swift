import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

@testable import RunTests

extension LinKVWorkloadTests {
  @Suite(.long) struct Long {
    private let suite = LinKVWorkloadTests()

    private func share(_ function: String, of operations: [Operation]) -> Double {
      Double(operations.count { $0.function == function }) / Double(operations.count)
    }

    /// As in Maelstrom's runs: 25, 25 and 50 per cent with `4n` on three nodes, 51, 17 and 32 with `2n` on one.
    @Test(arguments: [(3, 12, 0.25), (1, 2, 0.5)])
    func theMixOfFunctionsIsMaelstroms(nodes: Int, concurrency: Int, reads: Double) {
      let invocations = suite.invocations(suite.history(nodes: nodes, concurrency: concurrency))
      expectGreater(invocations.count, 5000)
      expectLess(abs(share("read", of: invocations) - reads), 0.02)
      expectLess(abs(share("write", of: invocations) - (1 - reads) / 3), 0.02)
      expectLess(abs(share("cas", of: invocations) - (1 - reads) * 2 / 3), 0.02)
    }

    @Test(arguments: [(1, 2, 20), (3, 12, 20), (11, 22, 22)])
    func aKeyHasALimitedNumberOfProcesses(nodes: Int, concurrency: Int, limit: Int) {
      suite.aKeyHasALimitedNumberOfProcesses(
        nodes: nodes, concurrency: concurrency, limit: limit, seconds: 60)
    }

    @Test func keysInUseCanBeGivenByNumber() {
      let one = suite.invocations(suite.history(nodes: 3, concurrency: 12, keyCount: 1))
      expectEqual(Set(one.map(suite.key)), [0])
      expectLess(abs(share("read", of: one) - 0.5), 0.03)
      let many = suite.invocations(suite.history(nodes: 3, concurrency: 12, keyCount: 1000))
      expectGreater(Set(many.map(suite.key)).count, 900)
      expectLess(abs(share("read", of: many) - 0.25), 0.03)
    }

    @Test(arguments: [2, 3, 5, 7, 13, 20]) func anyNumberOfClientsIsEnough(concurrency: Int) {
      suite.anyNumberOfClientsIsEnough(concurrency: concurrency)
    }

    @Test(arguments: [60])
    func theFirstThreadsReadAndTheSecondGroupHasNoReader(seconds: Int) {
      suite.theFirstThreadsReadAndTheSecondGroupHasNoReader(seconds: seconds)
    }

    @Test(arguments: [60])
    func valuesAreFromZeroToFourEachAsOften(seconds: Int) {
      suite.valuesAreFromZeroToFourEachAsOften(seconds: seconds)
    }
  }
}
