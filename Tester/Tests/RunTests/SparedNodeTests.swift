import EddyHistory
import EddyNetwork
import EddyTiming
import EddyWire
import TesterSupport
import Testing

@testable import EddyRun

/// Faults in tests of one's own: services that they spare, and times without any.
@Suite(.threaded) struct SparedNodeTests {
  private func options(_ faults: [Fault], seed: UInt64) -> TestOptions {
    TestOptions(
      workload: "echo", nodes: TestOptions.nodeNames(5), faults: faults, partitions: Partition.Kind.allCases,
      nemesisInterval: .seconds(1), seed: seed)
  }

  private func directives(_ injector: inout FaultInjector, until end: Int) -> [(Instant, FaultDirective)] {
    var all: [(Instant, FaultDirective)] = []
    while let now = injector.nextDeadline, now < .zero + .seconds(end) {
      all += injector.step(at: now, leader: 0).map { (now, $0) }
    }
    return all
  }

  @Test(arguments: NemesisTarget.allCases) func randomFaultsHitAllOtherNodes(target: NemesisTarget) {
    var (ended, paused, cut): (Set<Int>, Set<Int>, Set<Int>) = ([], [], [])
    for seed in UInt64(1)...20 {
      var options = options([.partition, .kill, .pause, .powerLoss], seed: seed)
      options.nemesisTarget = target
      (options.spared.byKills, options.spared.byPauses) = (["n0", "n3"], ["n0", "n1"])
      options.spared.byNetwork = ["n0", "n3"]
      var injector = FaultInjector(options, seed: seed)
      for (_, directive) in directives(&injector, until: 30) {
        switch directive {
        case .order(.kill, let node), .order(.cutPower, let node): ended.insert(node)
        case .order(.pause, let node): paused.insert(node)
        case .setPartition(let partition):
          for pair in 0..<25 where partition.drops(from: pair / 5, to: pair % 5) {
            cut.formUnion([pair / 5, pair % 5])
          }
        default: break
        }
      }
    }
    expectEqual(ended, [1, 2, 4])
    expectEqual(paused, [2, 3, 4])
    expectEqual(cut, [1, 2, 4])
  }

  @Test func aFaultWithoutAnyTargetNeverBegins() {
    var options = options([.kill, .powerLoss], seed: 1)
    options.spared.byKills = Set(options.nodes)
    expectEqual(FaultInjector(options).nextDeadline, nil)
  }

  @Test func driversBeginBeforeTheFirstFault() throws {
    let options = options([.kill], seed: 1)
    let first = try require(
      FaultInjector(options, profile: .services).nextDeadline)
    expectGreater(first, .zero)
    expectAtMost(first, .zero + options.nemesisInterval)
  }

  @Test func eachPartitionOfTwoServicesSeparatesThem() {
    var options = options([.partition], seed: 1)
    options.spared.byNetwork = ["n0", "n1", "n2"]
    var injector = FaultInjector(options, profile: .services)
    let changes = directives(&injector, until: 60).count {
      if case .setPartition = $0.1 { true } else { false }
    }
    expectAtLeast(changes, 2 * injector.table.nextNumber - 1)
    expectGreater(injector.table.nextNumber, 20)
  }

  @Test func mostPartitionsLetClientsSeeBothSides() {
    var (faults, random) = (
      RandomFaults(nodes: ["a", "b", "client"], partitions: [.one]), SeededGenerator(seed: 1)
    )
    faults.spared.byMostPartitions = ["client"]
    let cut = (0..<300).count { _ in
      faults.draw(.partition, &random).links.isolated.contains { $0.node == "client" }
    }
    expectContains((70...130), cut)
  }

  @Test func messagesOfASparedNodeAreNotLost() {
    var network = Network(nodes: 3, latency: Latency(mean: 0), random: SeededGenerator(seed: 1))
    (network.loss, network.spared) = (1, [.lost: [0]])
    let line = Array(#"{"src":"a","dest":"b","body":{"type":"x"}}"#.utf8)
    let arrivals = [(0, 1), (1, 0), (1, 2)].map { sender, receiver in
      network.send(line, from: .node(sender), to: .node(receiver), at: .zero)
      return network.deliver(at: .zero) != nil
    }
    expectEqual(arrivals, [true, true, false])
  }

  @Test func noFaultIsInForceWhileFaultsAreSuspended() throws {
    var options = options([.partition, .kill], seed: 1)
    options.script = [try ScriptedFault(parsing: "pause n1 3..15")]
    var injector = FaultInjector(options)
    injector.step(at: .zero)
    expectEqual(injector.activeFaults, [.partition, .kill])
    injector.table.suspend(at: .zero, until: .zero + .seconds(10))
    expectAny(
      injector.table.takeDirectives()
    ) { if case .order(.start, _) = $0 { true } else { false } }
    expectEmpty(directives(&injector, until: 10))
    expectEmpty(injector.activeFaults)
    injector.step(at: .zero + .seconds(10))
    expectContains(injector.activeFaults, .pause)
    expectAny(
      directives(&injector, until: 30)
    ) { if case .order(.kill, _) = $0.1 { true } else { false } }
  }
}
