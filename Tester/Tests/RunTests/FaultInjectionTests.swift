import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

@Suite(.threaded) struct FaultInjectionTests {
  /// What faults do to a cluster, as far as it is of any weight here.
  private struct Cluster: Equatable {
    var partition: Partition
    var (loss, duplication) = (0.0, 0.0)
    var (down, paused): (Set<Int>, Set<Int>) = ([], [])

    init(nodes: Int) { partition = Partition(nodes: nodes) }

    mutating func take(_ directives: [FaultDirective]) {
      for directive in directives {
        switch directive {
        case .setPartition(let partition): self.partition = partition
        case .setShare(.lost, let shares): loss = shares.all
        case .setShare(.late, _), .setLateness, .setHeld, .setSlowDNS, .release, .order(.terminate, _),
          .order(.wipe, _):
          Issue.record("unexpected \(directive)")
        case .setShare(.reset, _), .setShare(.split, _), .setShare(.closed, _), .setShare(.cut, _),
          .order(.recreate, _), .countEffects:
          Issue.record("unexpected \(directive)")
        case .setShare(.duplicated, let shares): duplication = shares.all
        case .order(.kill, let node), .order(.cutPower, let node): expectTrue(down.insert(node).inserted)
        case .order(.start, let node): expectNotNil(down.remove(node))
        case .order(.pause, let node): expectTrue(paused.insert(node).inserted)
        case .order(.resume, let node): expectNotNil(paused.remove(node))
        case .record: Issue.record("a fault says what is recorded, and whoever starts it records that")
        }
      }
    }
  }

  /// And it is said to have happened if anything happened, and only then.
  @Test(arguments: Fault.allWithDisks) func theEndOfAFaultUndoesItsStart(fault: Fault) {
    var random = SeededGenerator(seed: 3)
    for _ in 0..<200 {
      let nodes = 1 + random.below(9)
      let names = TestOptions.nodeNames(nodes)
      let drawn = RandomFaults(nodes: names).draw(fault, &random)
      let state = ClusterState(drawn, among: names)
      var cluster = Cluster(nodes: nodes)
      cluster.take(ClusterState().directives(to: state, count: nodes))
      expectEqual(cluster != Cluster(nodes: nodes), drawn.isEffective)
      cluster.take(state.directives(to: ClusterState(), count: nodes))
      expectEqual(cluster, Cluster(nodes: nodes))
    }
  }

  /// What is drawn is what is written down.
  @Test func aRecordNamesThePartition() throws {
    var random = SeededGenerator(seed: 5)
    for count in 1...9 {
      let nodes = TestOptions.nodeNames(count)
      let partition = Partition.random(.majoritiesRing, nodes: count, &random)
      let numbers = Dictionary(uniqueKeysWithValues: zip(nodes, nodes.indices))
      let record = CutLinks("ring", partition, of: nodes)
      expectEqual(record.partition(of: numbers), partition)
    }
  }

  @Test func aNodeThatTwoFaultsHoldIsReleasedByTheLast() {
    let names = TestOptions.nodeNames(3)
    let second = ClusterState(FaultRecord(.blackout, victims: ["n1", "n2"]), among: names)
    var both = ClusterState(FaultRecord(.pause, victims: ["n0", "n1"]), among: names)
    both.formUnion(second)
    var cluster = Cluster(nodes: 3)
    cluster.take(ClusterState().directives(to: both, count: 3) + both.directives(to: second, count: 3))
    expectEqual(cluster.paused, [1, 2])
  }

  @Test func aKindOfFaultIsOneRow() throws {
    let options = TestOptions(
      workload: "echo", nodes: TestOptions.nodeNames(1), timeLimit: .seconds(20), rate: 10,
      faults: [.blackout], nemesisInterval: .seconds(2))
    let run = TestRun(options, workload: try require(WorkloadRegistry.workload(options)))
    SimulatedRun(run) { _ in Parrot() }.runToEnd()
    expectEqual(run.phase, .finished)

    let faults = run.history.faults(FaultCodec(Fault.allCases + [.blackout]))
    expectGreater(faults.count, 2)
    expectEach(faults) { $0.fault == .blackout && $0.record.effect(on: []) == "n0 was paused (dark)" }
    expectEmpty(run.history.faults, "for who does not know it, it is no fault")
    let isPaused = { (instant: Instant) in
      faults.contains { $0.start < instant && instant < $0.end ?? Instant(nanoseconds: .max) }
    }
    expectEach(
      run.history.clientEntries,
      "no node answers meanwhile"
    ) { $0.kind != .ok || !isPaused($0.time) }
  }

  private final class Parrot: Handler {
    func receive(_ message: Message, on node: Node) throws(RPCError) {
      let payload = try message.field("echo")
      node.reply(to: message, type: "echo_ok") { $0.field("echo", payload) }
    }
  }
}

extension Fault {
  fileprivate static let blackout = Fault(
    "blackout", .nodes(.paused, "dark"), entries: ("start-blackout", "stop-blackout"), ending: "light")
}
