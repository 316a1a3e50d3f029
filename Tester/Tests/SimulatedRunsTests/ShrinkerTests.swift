import EddyHistory
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

/// The shrinker against conditions that are stated outright.
@Suite(.threaded) struct ShrinkerTests {
  private static let large: SimulationPlan = {
    var options = TestOptions(
      workload: "txn-rw-register", nodes: TestOptions.nodeNames(9), concurrency: 18, timeLimit: .seconds(10),
      rate: 100,
      faults: [.partition, .kill, .pause], partitions: Partition.Kind.allCases, seed: 1)
    options.keyCount = 10
    options.finalReads = true
    options.maxTxnLength = 8
    options.maxWritesPerKey = 64
    return SimulationPlan(options)
  }()

  @Test func whatDoesNotMatterIsTakenAway() {
    var shrinker = Shrinker { plan in
      let options = plan.options
      return options.nodes.count >= 2 && options.timeLimit >= .milliseconds(2_300) && options.rate >= 20
        && options.keyCount ?? 0 >= 2 && options.maxTxnLength >= 3 && options.maxWritesPerKey >= 5
        && options.faults.contains(.partition) && options.partitions.contains(.oneWay)
    }
    let options = shrinker.shrink(Self.large).options
    expectEqual(options.nodes, ["n0", "n1"])
    expectEqual(options.timeLimit, .milliseconds(2_300))
    expectEqual(options.rate, 20)
    expectEqual(options.keyCount, 2)
    expectTrue(!options.finalReads)
    expectEqual(options.maxTxnLength, 3)
    expectEqual(options.maxWritesPerKey, 5)
    expectEqual(options.faults, [.partition])
    expectEqual(options.partitions, [.oneWay])
  }

  @Test func disksThatAreNeededKeepOnlyWhatIsNeeded() {
    var plan = Self.large
    plan.conditions.clockSkew = 100
    plan.conditions.disks = DiskConditions(latency: .milliseconds(50), faults: DiskFault.allCases)
    var shrinker = Shrinker { $0.conditions.disks?.faults.contains(.tear) == true }
    let conditions = shrinker.shrink(plan).conditions
    expectEqual(conditions.disks, DiskConditions(faults: [.tear]))
    expectEqual(conditions.clockSkew, 0)
    shrinker = Shrinker { _ in true }
    expectEqual(shrinker.shrink(plan).conditions, Conditions())
  }

  @Test func theThreadOrderAndLockSwitchesAreRemovedSeparately() {
    var plan = Self.large
    plan.conditions.threadOrder = .random
    plan.conditions.switchesAtLocks = true
    var shrinker = Shrinker { $0.conditions.switchesAtLocks }
    expectEqual(shrinker.shrink(plan).conditions.threadOrder, .fair)
    shrinker = Shrinker { $0.conditions.threadOrder == .random }
    expectEqual(shrinker.shrink(plan).conditions.switchesAtLocks, false)
  }

  @Test func whatMattersToNoneOfItsWorkloadsIsLeftAlone() {
    var plan = Self.large
    plan.options.workload = "echo"
    plan.options.keyCount = nil
    var shrinker = Shrinker { _ in true }
    let smallest = shrinker.shrink(plan)
    expectEqual(smallest.options.keyCount, nil)
    expectEqual(smallest.options.maxTxnLength, 8)
    expectEqual(smallest.options.partitions, Partition.Kind.maelstrom, "of a fault that is gone")
  }

  @Test func aSymptomIsTheWholeSetOfNamesOrTheKindOfCause() {
    expectNotEqual(Symptom.anomalies(["lost", "stale"]), .anomalies(["lost"]))
    expectEqual(Symptom.anomalies(["lost", "stale"]).description, "lost, stale")
    expectEqual(Symptom.failure(kind: "crashed").description, "ended early (crashed)")
  }
}
