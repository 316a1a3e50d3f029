import EddyHistory
import EddyNetwork
import EddyNode
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

@testable import EddyRun

/// Several partitions at one time, and faults that are aimed at the node that leads.
@Suite(.threaded) struct FaultAimTests {
  /// Two nodes lead in turn, for a second each, and say so in their logs.
  private final class Leading: Handler {
    private let shifts: [String: Int]

    init(_ shifts: [String: Int]) { self.shifts = shifts }

    func start(on node: Node) {
      guard let shift = shifts[node.id] else { return }
      _ = node.every(.milliseconds(100)) { node in
        let isLeader = node.now.nanoseconds / 1_000_000_000 % 2 == shift
        node.log(.info, "goes on", ["role": isLeader ? "leader" : "follower"])
      }
    }

    func receive(_ message: Message, on node: Node) throws(RPCError) {
      let text = try message.string("echo")
      node.reply(to: message, type: "echo_ok") { $0.field("echo", text) }
    }
  }

  private func run(
    _ script: [String], faults: [Fault] = [], target: NemesisTarget = .any, shifts: [String: Int] = [:],
    seed: UInt64 = 1
  ) throws -> TestRun {
    var options = TestOptions(
      workload: "echo", nodes: TestOptions.nodeNames(4), timeLimit: .seconds(6), rate: 5,
      latency: Latency(mean: 10), faults: faults, nemesisInterval: .milliseconds(400), seed: seed)
    options.script = try script.map { try ScriptedFault(parsing: $0) }
    options.nemesisTarget = target
    return try require(SimulationPlan(options).run { _ in Leading(shifts) }).run
  }

  private func intervals(_ run: TestRun) -> [String] {
    run.history.faults.map { fault in
      let times = [fault.start, fault.end ?? .zero].map { "\(Double($0.nanoseconds / 1_000_000) / 1000)" }
      return "\(fault.record.scope(among: run.options.nodes)): \(times.joined(separator: " to "))"
    }
  }

  @Test func partitionsAddUp() throws {
    var options = TestOptions(workload: "echo", nodes: TestOptions.nodeNames(3))
    options.script = try ["partition n0>n1 1..3", "partition n2>n1 2..5", "partition n0|n2 2..4"].map {
      try ScriptedFault(parsing: $0)
    }
    expectEqual(options.conflict, nil)
    var injector = FaultInjector(options)
    var cuts: [String] = []
    for second in 1...5 {
      for case .setPartition(let partition) in injector.step(at: .zero + .seconds(second)) {
        let pairs = (0..<9).filter { partition.drops(from: $0 / 3, to: $0 % 3) }
        cuts.append("\(second): " + pairs.map { "\($0 / 3)>\($0 % 3)" }.joined(separator: " "))
      }
    }
    expectEqual(
      cuts,
      [
        "1: 0>1", "2: 0>1 2>1", "2: 0>1 0>2 2>0 2>1", "3: 0>2 2>0 2>1", "4: 2>1", "5: ",
      ])
  }

  @Test func eachPartitionHasItsOwnTimesInTheHistory() throws {
    let run = try run(["partition n0|n1 1..3", "partition n2>n1 2..5", "partition n3>n1 2..4"])
    let faults = run.history.faults.map { ($0.start.nanoseconds, $0.end?.nanoseconds) }
    expectEqual(faults.map { $0.0 / 1_000_000_000 }, [1, 2, 2])
    expectEqual(faults.map { ($0.1 ?? 0) / 1_000_000_000 }, [3, 5, 4])
  }

  @Test func theLeaderIsWhoHasSaidSoLast() throws {
    let run = try run(
      ["pause leader 1.5..1.7", "kill leader 2.5..2.6", "partition leader|others 3.5..4"],
      shifts: ["n1": 1, "n2": 0])
    expectEqual(intervals(run), ["n1: 1.5 to 1.7", "n2: 2.5 to 2.6", "n0 n2 n3 | n1: 3.5 to 4.0"])
    expectEmpty(run.faultsThatNeverStarted)
  }

  @Test func withoutALeaderNothingIsDone() throws {
    let run = try run(["pause leader 1..2", "pause n0 2..3"])
    expectEqual(intervals(run), ["n0: 2.0 to 3.0"])
    expectContains(run.faultsThatNeverStarted.first, "no leader was known")
  }

  /// The draws of the nemesis are the same, so the times are, too.
  @Test(arguments: [1, 2, 3] as [UInt64]) func theNemesisHitsTheLeader(seed: UInt64) throws {
    let shifts = ["n1": 1, "n2": 0]
    let aimed = try run([], faults: [.pause], target: .leader, shifts: shifts, seed: seed)
    let others = try run([], faults: [.pause], shifts: shifts, seed: seed)
    expectEqual(aimed.history.faults.map(\.start), others.history.faults.map(\.start))
    let victims = Set(aimed.history.faults.dropFirst().map { $0.record.scope(among: []) })
    expectTrue(!victims.isEmpty)
    expectEmpty(victims.subtracting(["n1", "n2"]))
  }

  @Test func aNodeMayBeNamedLeader() throws {
    var options = TestOptions(workload: "echo", nodes: ["leader", "others"], timeLimit: .seconds(3))
    options.script = [try ScriptedFault(parsing: "pause leader 1..2")]
    let run = try require(SimulationPlan(options).run { _ in Leading([:]) }).run
    expectEqual(run.history.faults.map { $0.record.scope(among: []) }, ["leader"])
  }
}
