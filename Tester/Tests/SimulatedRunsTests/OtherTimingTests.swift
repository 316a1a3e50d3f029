import EddyHistory
import EddyNetwork
import EddyRun
import EddySimulatedRuns
import EddyTiming
import EddyWire
import TesterSupport
import Testing

/// Reruns that tell a cause from a coincidence.
@Suite(.threaded) struct OtherTimingTests {
  @Test func onlyTheCommandsAfterTheInstantMove() throws {
    let project = FakeProject(["first_a": [.exits(after: 3)], "parallel_driver_a": [.exits(after: 0.001)]])
    let plan: SimulationPlan = try project.plan(["time-limit": "10", "rate": "5", "concurrency": "100"])
    func starts(_ plan: SimulationPlan) -> [Int] {
      let run: TestRun = project.run(plan).run
      return run.testRecord.commands.map { $0.start.nanoseconds - run.origin.nanoseconds }
    }
    let original: [Int] = starts(plan)
    let instant = Instant(nanoseconds: original[5])
    let varied: [Int] = starts(plan.withOtherTiming(1, from: instant))
    for (old, new) in zip(original, varied) {
      let allowed: ClosedRange<Int> = old <= instant.nanoseconds ? 0...0 : 1...1_000_000
      #expect(allowed.contains(new - old))
    }
    expectEqual(varied, starts(plan.withOtherTiming(1, from: instant)))
    #expect(varied != starts(plan.withOtherTiming(2, from: instant)))
    #expect(original[1] != starts(plan.withOtherTiming(1, from: nil))[1])
  }

  @Test func onlyAWholeRunMovesToAnotherSecond() throws {
    let plan: SimulationPlan = try FakeProject(["parallel_driver_a": [.exits(after: 1)]]).plan([
      "time-limit": "10"
    ])
    func seconds(from start: Instant?) -> [Int64] {
      (1...3).compactMap {
        plan.withOtherTiming($0, from: start).conditions.otherTiming?.clockOffset.components.seconds
      }
    }
    expectEqual(seconds(from: nil), [1, 2, 3])
    expectEqual(seconds(from: Instant.zero), [0, 0, 0])
  }

  @Test func messagesWithoutLatencyAreDelayedInOrder() {
    var network = Network(nodes: 2, latency: Latency(mean: 0), random: SeededGenerator(seed: 1))
    network.jitter = Jitter(seed: 1)
    let lines: [[UInt8]] = (0..<20).map { Array(#"{"src":"n0","dest":"n1","body":{"type":"t\#($0)"}}"#.utf8) }
    for line in lines { network.send(line, from: .node(0), to: .node(1), at: .zero) }
    let due: Instant? = network.nextDeadline
    #expect(due != Instant.zero)
    var received: [[UInt8]] = []
    while let envelope = network.deliver(at: Instant(nanoseconds: 100_000)) { received.append(envelope.line) }
    expectEqual(received, lines)
  }
}
