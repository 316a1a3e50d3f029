import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddyTiming
import StorageTesting
import TesterSupport
import Testing

@testable import EddySimulatedRuns
@testable import EddySimulation

/// Nodes of this process that lose their power, or whose syncs fail.
@Suite(.threaded) struct PowerLossRunTests {
  private func work(_ records: String..., sync: Bool = true) -> StorageWork {
    StorageWork(operations: records.map { .append(Array($0.utf8)) }, sync: sync ? 0 : nil)
  }

  private func texts(_ records: [[UInt8]]) -> [String] { records.map { String(decoding: $0, as: UTF8.self) } }

  private func time(_ milliseconds: Int) -> Instant { .zero + .milliseconds(milliseconds) }

  // MARK: A disk

  @Test func aLossNamesWhatItTakesAndWhy() throws {
    var disk = SimulatedDisk(DiskConditions(latency: .milliseconds(2)), SeededGenerator(seed: 1))
    var events: [DiskEvent.Kind] = []
    disk.observe = { kind, _ in events.append(kind) }
    _ = disk.take(work("a"), at: time(0))
    disk.endSync(failed: false)
    expectEqual(disk.activity, DiskActivity())
    let length = disk.fileLength
    _ = disk.take(work("b"), at: time(5))
    _ = disk.take(work("c", sync: false), at: time(6))
    expectEqual(disk.activity, DiskActivity(hasUnsynced: true, syncEnd: time(7)))
    disk.losePower(at: time(6))
    expectEqual(texts(disk.recover().records), ["a"])
    expectEqual(
      events.prefix(2),
      [
        .sync(file: "log", start: time(0), outcome: .done), .sync(file: "log", start: time(5), outcome: .cut),
      ])
    guard case .loss(let changes, omitted: 0)? = events.last else {
      return expectTrue(Bool(false), "\(events)")
    }
    expectEqual(texts(changes.map(\.bytes)), ["b", "c"])
    expectEqual(changes.map(\.cause), [.syncRunning, .unsynced])
    expectEqual(changes.map(\.time), [time(5), time(6)])
    expectEqual(changes.first?.range.lowerBound, length)
  }

  @Test(arguments: [false, true]) func whatAFailedSyncCoveredIsReadUntilThePowerIsLost(isLost: Bool) {
    var conditions = DiskConditions()
    conditions.syncsFail = true
    var disk = SimulatedDisk(conditions, SeededGenerator(seed: 1))
    var count = 0
    while !disk.hasFailed, count < 2_000 {
      disk.mayFail = count >= 300
      _ = disk.take(work("\(count)"), at: time(count))
      disk.endSync(failed: false)
      count += 1
    }
    expectContains((301..<2_000), count)
    if isLost { disk.losePower(at: time(count)) }
    expectEqual(disk.recover().records.count, count - (isLost ? 1 : 0))
    expectTrue(!disk.hasFailed)
  }

  // MARK: Unit tests of nodes

  /// The first element is in a running sync, which the kernel finishes after a kill. The second waits for the next.
  @Test(arguments: [(true, false, 2), (false, true, 0), (true, true, 1)])
  func aUnitTestCutsThePower(kills: Bool, cuts: Bool, kept: Int) throws {
    let cluster = Simulation(nodes: 1, seed: 1, disks: DiskConditions()) { DurableSet(.earlyAcknowledgement) }
    cluster.advance(by: .seconds(1))
    for element in 0..<2 {
      try cluster.request("n0", "add", ["element": .integer(element)])
      if element == 0 { cluster.post("n0", "read") }
    }
    if kills { cluster.kill(0) }
    if cuts { cluster.cutPower(0) }
    cluster.restart(0)
    try expectEqual(cluster.request("n0", "read")["value"], .array((0..<kept).map { .integer($0) }))
    expectEqual(cluster.history.faults.count, kills && cuts ? 2 : 1)
    expectEach(cluster.history.faults) { $0.end != nil }
  }

  // MARK: Runs

  private func plan(_ faults: [Fault], _ diskFaults: String..., seed: UInt64 = 1) -> SimulationPlan {
    var plan = SimulationPlan(
      TestOptions(
        workload: "g-set", nodes: ["n0"], concurrency: 3, timeLimit: .seconds(8), rate: 30, faults: faults,
        nemesisInterval: .milliseconds(500), seed: seed))
    if !diskFaults.isEmpty { plan.giveDisks() }
    plan.conditions.disks?.faultNames = diskFaults
    return plan
  }

  private func run(_ plan: SimulationPlan, _ rule: DurableSet.Rule) throws -> SimulationOutcome {
    try require(plan.run { _ in DurableSet(rule) })
  }

  @Test func aLossOfPowerLosesWhatAKillAtTheSameInstantKeeps() throws {
    let plan = plan([.powerLoss])
    expectLacks(plan.command, "disk")
    try expectEqual(run(plan, .earlyAcknowledgement).symptom, .anomalies(["lost"]))
    let killed = try run(plan.keepingPower, .earlyAcknowledgement)
    expectNil(killed.symptom)
    expectGreater(killed.run.history.faults.count, 3)
  }

  @Test func besideLossesOfPowerAKillLosesNothing() throws {
    var plan = plan([.kill], "lose")
    try expectEqual(run(plan, .earlyAcknowledgement).symptom, .anomalies(["lost"]))
    plan.options.script = [.powerLoss(["n0"], from: .zero, to: .milliseconds(1))]
    try expectEqual(run(plan, .earlyAcknowledgement).symptom, nil)
  }

  @Test(arguments: 1...2 as ClosedRange<UInt64>) func aDurableSetSurvivesAllFaultsOfItsDisk(seed: UInt64)
    throws
  {
    let plan = plan([.powerLoss, .kill, .pause], "tear", "fail", "slow", seed: seed)
    let outcome = try run(plan, .whenDurable)
    expectEqual(outcome.symptom, nil, "\(outcome.results.consoleText)")
    try expectEqual(outcome.digest, run(plan, .whenDurable).digest)
  }

  @Test func aNodeWhoseSyncFailsGivesUpAndIsStartedAgainAfterASecond() throws {
    var plan = plan([], "fail")
    plan.options.script = [ScriptedFault(.loss(percent: 1), from: .seconds(7))]
    let outcome = try run(plan, .whenDurable)
    let faults = outcome.run.history.faults
    expectNil(outcome.symptom)
    expectAny(outcome.log) { $0.text.contains("cannot use the disk") }
    try requireEqual(faults.first?.fault, .givingUp)
    expectEqual(faults.first?.end, faults[0].start + .seconds(1))

    // It has no number among the faults that a trial leaves out.
    var skipped: Set<Int> = []
    let trials = FaultTrials(of: outcome) {
      skipped = $0.options.skippedFaults
      return nil
    }
    _ = trials.rerun(
      RunVariant(
        ofFaults: outcome.run.faultNumbers.count,
        without: [try require(faults.firstIndex { $0.fault == .loss })]), next: [])
    expectEqual(skipped, [0])
  }

  // MARK: A majority that forgets

  // MARK: Swarms and shrinking

  @Test func aPlanThatDrawsNoLossOfPowerStaysAsItIs() {
    let count = (1...100).count { (seed: UInt64) in
      let plan = SimulationPlan.swarm(workload: "g-set", faults: Fault.allCases, seed: seed)
      var drawn = plan
      drawn.drawPowerLoss()
      expectNil(plan.disks)
      #expect(drawn == plan || drawn.options.faults == plan.options.faults + [.powerLoss], "\(drawn.command)")
      return drawn != plan
    }
    expectContains((25...55), count)
  }

  @Test func theShrinkerPrefersKillsThatLoseNothing() {
    var plan = plan([.powerLoss], "tear", "fail", "strict")
    plan.options.script = [.powerLoss(["n0"], from: .seconds(1))]
    var shrinker = Shrinker { $0.kills && !$0.options.faults.isEmpty && !$0.options.script.isEmpty }
    let smallest = shrinker.shrink(plan)
    expectEqual(smallest.options.faults, [.kill])
    expectEqual(smallest.options.script.map(\.description), ["kill n0 1.."])
    expectEqual(smallest.disks, nil)
  }

  @Test func theShrinkerDoesNotTakeTheDisksAwayWithTheLossesOfPower() {
    var shrinker = Shrinker { $0.options.has(.powerLoss) || $0.kills && $0.disks == nil }
    expectEqual(shrinker.shrink(plan([.powerLoss, .kill])).options.faults, [.powerLoss])
  }

  @Test func theShrinkerDropsEachFaultOfADiskThatIsNotNeeded() {
    let plan = plan([.powerLoss], "tear", "slow", "fail", "strict")
    var shrinker = Shrinker { $0.options.has(.powerLoss) && $0.disks?.isStrict == true }
    expectEqual(shrinker.shrink(plan).disks?.faultNames, ["strict"])
    // Without losses of power a command line would refuse `strict`.
    shrinker = Shrinker { $0.disks?.syncsFail == true && $0.disks?.isStrict == true }
    expectTrue(shrinker.shrink(plan).losesPower)
  }
}
