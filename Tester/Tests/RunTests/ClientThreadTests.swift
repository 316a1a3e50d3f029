import EddyCheckers
import EddyHistory
import EddyNode
import EddyRun
import EddySimulatedRuns
import EddyTiming
import EddyWorkloads
import TesterSupport
import Testing

/// A generator is asked on behalf of one client thread, and may have nothing for it.
@Suite(.threaded) struct ClientThreadTests {
  /// Echoes from the threads with an even index only; the first of them takes no more than five.
  private struct EvenThreads: Workload {
    static let name = "echo"
    private var taken = 0
    private var inner: EchoWorkload

    init(_ options: TestOptions) { inner = EchoWorkload(options) }

    func makeClient(process: Int, node: String) -> any Client {
      inner.makeClient(process: process, node: node)
    }

    mutating func nextInvocation(
      for thread: ClientThread, _ random: inout SeededGenerator
    ) -> Invocation? {
      guard thread.index % 2 == 0, thread.process % thread.count == thread.index else { return nil }
      if thread.index == 0 {
        guard taken < 5 else { return nil }
        taken += 1
      }
      return inner.nextInvocation(for: thread, &random)
    }

    var probedFunctions: [[String]] { inner.probedFunctions }

    mutating func invocation(of function: String, _ random: inout SeededGenerator) -> Invocation {
      inner.invocation(of: function, &random)
    }

    var checker: any Checker { inner.checker }
  }

  @Test func aThreadForWhichThereIsNothingIsPassedOver() throws {
    let options = TestOptions(
      workload: "echo", nodes: ["n0"], concurrency: 4, timeLimit: .seconds(10), rate: 20)
    let run = TestRun(options, workload: EvenThreads(options))
    SimulatedRun(run) { _ in Echo() }.runToEnd()
    let processes = run.history.clientEntries.filter { $0.kind == .invoke }.map(\.process)
    expectEqual(processes.count { $0 == .client(0) }, 5)
    expectGreater(processes.count { $0 == .client(2) }, 100)
    expectEach(processes) { $0 == .client(0) || $0 == .client(2) }
  }

  @Test func aRunWhoseThreadsHaveNothingLeftEndsAtItsTimeLimit() throws {
    let options = TestOptions(
      workload: "echo", nodes: ["n0"], concurrency: 1, timeLimit: .seconds(10), rate: 20)
    let run = TestRun(options, workload: EvenThreads(options))
    SimulatedRun(run) { _ in Echo() }.runToEnd()
    expectEqual(run.phase, .finished)
    expectEqual(run.progress.ok, 5)
  }

  /// Maelstrom's run of four clients has five threads. What falls to the one of the faults is done by client 0.
  @Test func theFirstClientHasTwoShares() throws {
    let options = TestOptions(
      workload: "echo", nodes: ["n0"], concurrency: 4, timeLimit: .seconds(10), rate: 20)
    let run = TestRun(options, workload: EchoWorkload(options))
    SimulatedRun(run) { _ in Echo() }.runToEnd()
    let processes = run.history.clientEntries.filter { $0.kind == .invoke }.map(\.process)
    let turns = [0, 1, 2, 3, 0].map { Operation.Process.client($0) }
    expectGreater(processes.count, 100)
    for (index, process) in processes.enumerated() { expectEqual(process, turns[index % 5]) }
  }
}
