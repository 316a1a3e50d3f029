import EddyHistory
import EddyTiming
import EddyWire
import TesterSupport
import Testing

@testable import EddyRun

/// When the nemesis takes the power of which nodes.
@Suite(.threaded) struct PowerLossTests {
  /// The nemesis alone, with disks that do what a function of the time says.
  final class Bench {
    var injector: FaultInjector!
    var now = Instant.zero
    var history = History()
    var orders: [String] = []

    init(_ options: TestOptions, activity: @escaping (Int, Instant) -> DiskActivity = { _, _ in .init() }) {
      let disks = DiskProbe(latency: .milliseconds(1)) { [unowned self] in activity($0, now) }
      injector = FaultInjector(options, seed: options.seed, disks: disks)
    }

    func take(_ directives: [FaultDirective]) {
      for case .record(let entry) in directives { history.append(entry) }
      for case .order(let order, let node) in directives { orders.append("\(order) \(node)") }
    }

    @discardableResult func run(for seconds: Int, leader: Int? = nil) -> [FaultInterval] {
      while let next = injector.nextDeadline, next < .zero + .seconds(seconds) {
        now = max(now, next)
        take(injector.step(at: now, leader: leader))
      }
      return history.faults
    }
  }

  func options(_ faults: [Fault] = [], script: [String] = [], nodes: Int = 3, seed: UInt64 = 1) throws
    -> TestOptions
  {
    var options = TestOptions(
      workload: "echo", nodes: TestOptions.nodeNames(nodes), timeLimit: .seconds(100), faults: faults,
      nemesisInterval: .seconds(1), seed: seed)
    options.script = try script.map { try ScriptedFault(parsing: $0) }
    return options
  }

  /// The last node syncs for a millisecond in every 50.
  private static func syncing(_ node: Int, _ now: Instant) -> DiskActivity {
    let isSyncing = node == 2 && now.nanoseconds / 1_000_000 % 50 == 0
    return DiskActivity(hasUnsynced: isSyncing, syncEnd: isSyncing ? now + .milliseconds(1) : nil)
  }

  @Test(arguments: [
    (["kill n0 1..3", "power-loss n0 2..4"], ["kill 0", "cutPower 0", "start 0"]),
    (["kill n0 1..4", "power-loss n0 2..3"], ["kill 0", "cutPower 0", "start 0"]),
    (["power-loss n0 1..3", "kill n0 2..4"], ["cutPower 0", "start 0"]),
    (["power-loss leader,n2 1..2"], ["cutPower 1", "cutPower 2", "start 1", "start 2"]),
  ])
  func aNodeStartsWhenNoFaultHoldsItDown(script: [String], orders: [String]) throws {
    let bench = Bench(try options(script: script))
    let faults = bench.run(for: 5, leader: 1)
    expectEqual(bench.orders, orders)
    expectEqual(faults.count, script.count)
  }

  @Test func aNodeThatHasGivenUpNeedsNoKillAndWaitsForOtherFaults() throws {
    let bench = Bench(try options(script: ["power-loss n1 1..3"]))
    let table = bench.injector.table
    func giveUp(_ node: String, at start: Int, until end: Int) {
      let record = FaultRecord(.givingUp, victims: [node])
      table.admit(record, from: .diskError, at: .zero + .seconds(start), until: .zero + .seconds(end))
    }
    for node in ["n0", "n1", "n1"] { giveUp(node, at: 0, until: 2) }
    bench.run(for: 2)
    table.endDue(at: bench.now) { $0 == .diskError }
    expectEmpty(table.takeDirectives())
    table.endDue(at: .zero + .seconds(2)) { $0 == .diskError }
    bench.take(table.takeDirectives())
    expectEqual(bench.orders, ["cutPower 1", "start 0"])
    giveUp("n2", at: 2, until: 9)
    bench.injector.stopAll(at: .zero + .seconds(2))
    bench.take(table.takeDirectives())
    expectEqual(bench.orders.suffix(2), ["start 1", "start 2"])
    expectEqual(bench.injector.table.nextNumber, 1)
    expectEqual(
      bench.history.faults.prefix(3).map { $0.record.effect(on: []) },
      [
        "n0 was down (exited after a disk error)",
        "n1 was down (exited after a disk error)",
        "n1 was without power",
      ])
  }

  @Test func swiftScriptsTheSameFaultAsAText() throws {
    let fault = ScriptedFault.powerLoss(["n0", "n1"], from: .seconds(8), to: .seconds(9))
    try expectEqual(fault, ScriptedFault(parsing: "power-loss n0,n1 8..9"))
    expectEqual(fault.fault, .powerLoss)
    expectEqual(fault.nodes, ["n0", "n1"])
  }

  @Test func halfOfTheLossesHitARunningSync() throws {
    let losses = Bench(try options([.powerLoss]), activity: Self.syncing).run(for: 100)
    let hits = losses.filter { Self.syncing(2, $0.start).syncEnd != nil }
    try #require(losses.count > 40)
    expectWithin(100 * hits.count / losses.count, 35...65)
    expectAtMost(hits.count { !$0.record.victims.contains("n2") }, 1)
  }

  @Test func mostLossesOfOneNodeHitOneThatHasSomethingToLose() throws {
    let bench = Bench(try options([.powerLoss])) { node, _ in DiskActivity(hasUnsynced: node == 1) }
    let victims = bench.run(for: 100).map(\.record.victims).filter { $0.count == 1 }
    expectContains((70..<100), 100 * victims.count { $0 == ["n1"] } / victims.count)
  }

  @Test func lossesThatAreAimedAtTheLeaderHitIt() throws {
    var options = try options([.powerLoss, .partition])
    options.nemesisTarget = .leader
    let losses = Bench(options, activity: Self.syncing).run(for: 20, leader: 0).filter {
      $0.fault == .powerLoss
    }
    expectGreater(losses.count, 5)
    expectEach(losses) { $0.record.victims == ["n0"] }
  }

  /// Else a number of `--without-faults` would mean another fault once the run has changed.
  @Test(arguments: 1...4 as ClosedRange<UInt64>) func faultsStartInOneOrderWhateverTheDisksDo(seed: UInt64)
    throws
  {
    var options = try options([.powerLoss, .partition, .kill], script: ["pause n0 5..6"], seed: seed)
    let idle = Bench(options).run(for: 30)
    options.skippedFaults = [2]
    var expected = idle.map { "\($0.fault) \($0.end ?? .zero)" }
    expected.remove(at: 2)
    let busy = Bench(options, activity: Self.syncing).run(for: 30)
    expectEqual(busy.prefix(25).map { "\($0.fault) \($0.end ?? .zero)" }, Array(expected.prefix(25)))
  }

  @Test func theLimitOfFaultsCountsLossesOfPower() throws {
    var options = try options([.powerLoss, .partition])
    options.faultLimit = 4
    for seed in 1...4 as ClosedRange<UInt64> {
      options.seed = seed
      expectEqual(Bench(options).run(for: 30).count, 4)
    }
  }
}
