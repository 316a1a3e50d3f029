import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddyTiming

/// Shrinks a failing run to one with fewer nodes, operations and faults that fails in the same way.
///
/// It applies delta debugging (Zeller and Hildebrandt, "Simplifying and isolating failure-inducing input",
/// 2002) to the plan, not to the history. Every candidate is run from its seed, so the result is a plan that
/// can be repeated.
package struct Shrinker {
  private let fails: (SimulationPlan) -> Bool
  private var attempts: Int
  /// The operations that all attempts may still have, roughly.
  package var operationBudget: Int = .max
  /// The operations that the clients of the original run invoked, including those that it skipped.
  package var originalOperations: Int = .max
  /// Whether Eddy generates any load. A Compose project without test commands has none to shrink.
  package var hasLoad = true
  /// The fault numbers of the run's upgrades and rollbacks.
  package var rolloutSteps: [Int] = []

  /// - Parameters:
  ///   - attempts: The largest number of runs.
  ///   - fails: Runs a plan and returns whether it fails in the same way.
  package init(attempts: Int = 2_000, fails: @escaping (SimulationPlan) -> Bool) {
    self.attempts = attempts
    self.fails = fails
  }

  /// Returns the smallest failing plan found. `plan` must fail.
  package mutating func shrink(_ plan: SimulationPlan) -> SimulationPlan {
    var plan = plan
    shorten(&plan)
    // The operations of the liveness phase cannot be skipped one by one.
    if plan.options.livenessBound != nil { _ = attempt(&plan) { $0.options.livenessBound = nil } }
    _ = attempt(&plan) { $0.options.keepsFaults = false }
    if plan.options.finalReads { _ = attempt(&plan) { $0.options.finalReads = false } }
    var isLighter: Bool
    repeat {
      shrinkSize(&plan)
      isLighter = shrinkLoad(&plan)
    } while isLighter && attempts > 0 && !isSmallEnough(plan)
    return plan
  }

  /// Shrinks only the time, the faults and the operations. A node may be correct only for the given number of nodes.
  package mutating func shrinkBriefly(_ original: SimulationPlan) -> SimulationPlan {
    var plan: SimulationPlan = original
    shorten(&plan)
    shrinkFaults(&plan)
    shrinkOperations(&plan, fewEnough: 12)
    return plan
  }

  /// Tries short runs first, because they are cheap and make all later attempts cheap.
  private mutating func shorten(_ plan: inout SimulationPlan) {
    guard plan.target.hasWorkload else { return }
    var tenths: Int = max(1, Int(min(1e6, 100 / plan.options.rate)))
    while Duration.milliseconds(200 * tenths) <= plan.options.timeLimit {
      if attempt(&plan, { $0.options.timeLimit = .milliseconds(100 * tenths) }) { return }
      tenths *= 3
    }
  }

  /// Shrinks everything but the load until nothing changes: each step may make another part superfluous.
  private mutating func shrinkSize(_ plan: inout SimulationPlan) {
    var before: [Int]
    repeat {
      before = Self.size(plan)
      shrinkFaults(&plan)
      if hasLoad {
        shrinkNodes(&plan)
        shrinkOperations(&plan)
      }
      shrinkConditions(&plan)
    } while Self.size(plan) != before && attempts > 0 && !isSmallEnough(plan)
  }

  /// Whether another round could remove too little to be worth its runs.
  private func isSmallEnough(_ plan: SimulationPlan) -> Bool {
    let options: TestOptions = plan.options
    let faults: Int = options.script.count + (options.faults.isEmpty ? 0 : min(2, options.faultLimit))
    return hasLoad && options.keptOperations <= 2 && options.nodes.count <= 2 && faults <= 1
  }

  /// The measures that another round may reduce.
  private static func size(_ plan: SimulationPlan) -> [Int] {
    [
      plan.options.nodes.count, plan.options.concurrency, plan.options.operationLimit,
      -plan.options.skippedOperations.count, plan.options.faults.count, plan.options.faultLimit,
      plan.options.script.count,
    ]
  }

  /// Runs a changed plan and keeps the change if it fails. Returns whether it does.
  private mutating func attempt(_ plan: inout SimulationPlan, _ change: (inout SimulationPlan) -> Void)
    -> Bool
  {
    var candidate = plan
    change(&candidate)
    // Nodes without disks would fail for another reason.
    for fault in Fault.needingDisks where plan.options.has(fault) && !candidate.options.has(fault) {
      if plan.disks != nil { candidate.giveDisks() }
    }
    // A command line refuses what has no effect.
    if plan.losesPower, !candidate.losesPower { candidate.conditions.disks?.isStrict = false }
    if plan.target.hasServices, !candidate.options.script.contains(where: \.canOutlastDrivers) {
      candidate.options.keepsFaults = false
    }
    guard attempts > 0, candidate != plan else { return false }
    let limit: Int = min(candidate.options.pacedOperations, candidate.options.operationLimit)
    let operations: Int = limit - candidate.options.skippedOperations.count { $0 < limit }
    guard operations <= operationBudget else { return false }
    (attempts, operationBudget) = (attempts - 1, operationBudget - operations)
    guard fails(candidate) else { return false }
    plan = candidate
    return true
  }

  /// Finds the smallest value in `lower...upper` with which the plan fails. It is usually small.
  private mutating func minimize(
    _ plan: inout SimulationPlan, from lower: Int, to upper: Int, _ set: (inout SimulationPlan, Int) -> Void
  ) {
    var (low, high) = (lower, upper)
    while low < high {
      let middle = min(low + (high - low) / 2, lower + 4 * (low - lower))
      if attempt(&plan, { set(&$0, middle) }) { high = middle } else { low = middle + 1 }
    }
  }
}

// MARK: - Faults and nodes

extension Shrinker {
  private mutating func shrinkFaults(_ plan: inout SimulationPlan) {
    for fault in plan.options.faults { _ = attempt(&plan) { $0.options.faults.removeAll { $0 == fault } } }
    for fault in plan.options.script { _ = attempt(&plan) { $0.options.script.removeAll { $0 == fault } } }
    for number in rolloutSteps.reversed() {
      _ = attempt(&plan) { $0.options.skippedFaults.formUnion([number]) }
    }
    _ = attempt(&plan) { $0.options.callFaultChance = 0 }
    _ = attempt(&plan) { $0.options.nemesisDelay = nil }
    if plan.options.has(.powerLoss) { _ = attempt(&plan) { $0.replacePowerLossWithKills() } }
    if !plan.options.faults.isEmpty || plan.options.script.contains(where: \.isTriggered) {
      minimize(&plan, from: 0, to: min(plan.options.faultLimit, 64)) { $0.options.faultLimit = $1 }
    }
    guard plan.options.faults.contains(.partition) else {
      // Without partitions their kinds have no effect.
      plan.options.partitions = Partition.Kind.maelstrom
      return
    }
    for kind in plan.options.partitions where plan.options.partitions.count > 1 {
      _ = attempt(&plan) { $0.options.partitions.removeAll { $0 == kind } }
    }
  }

  /// Tries the smallest number of nodes first. A run with fewer nodes draws other numbers from its seed, so a
  /// failure that needs a certain timing may need one of the next seeds.
  private mutating func shrinkNodes(_ plan: inout SimulationPlan) {
    // A Compose file says which services there are.
    if plan.target.hasServices {
      return minimize(&plan, from: 1, to: plan.options.concurrency) { $0.options.concurrency = $1 }
    }
    let perNode = max(1, plan.options.concurrency / plan.options.nodes.count)
    let fewest = RunPolicy(plan.options).smallestCluster
    search: for count in fewest..<max(fewest, plan.options.nodes.count) {
      for step in 0..<Self.seedsTried {
        let isFound = attempt(&plan) {
          $0.options.seed &+= step
          $0.options.nodes = Array($0.options.nodes.prefix(count))
          $0.options.script.removeAll { [nodes = $0.options.nodes] in
            !$0.nodes.allSatisfy { ScriptedFault.isName($0, among: nodes) }
          }
          $0.options.concurrency = perNode * count
          $0.options.readOnlyNodes = min($0.options.readOnlyNodes, count - 1)
          $0.conditions.slowNodes = min($0.conditions.slowNodes, count)
        }
        if isFound { break search }
      }
    }
    minimize(&plan, from: 1, to: plan.options.concurrency) { $0.options.concurrency = $1 }
  }

  private static let seedsTried: UInt64 = 4
}

// MARK: - Operations

extension Shrinker {
  /// Skips operations in large blocks, then limits their number, then skips single ones.
  ///
  /// If clients wait for nodes that are down, a run with fewer operations reaches a given operation earlier
  /// than the whole run. A limit found with all operations would therefore be too tight; so large blocks come
  /// first.
  ///
  /// - Parameter fewEnough: The number of operations for which no other seeds are tried.
  private mutating func shrinkOperations(_ plan: inout SimulationPlan, fewEnough: Int = 0) {
    let paced: Int = plan.options.pacedOperations
    // Numbers that no operation gets would each cost runs that change nothing.
    let likely: Int = plan == plan.withoutFaults ? min(paced, originalOperations) : paced
    if likely < plan.options.operationLimit { _ = attempt(&plan) { $0.options.limitOperations(to: likely) } }
    let most: Int = min(plan.options.operationLimit, 3 * paced + 1)
    let hasTriedEach: Bool = skipOperations(&plan, below: most, blocks: 64)
    let end: Int = (0..<most).last { !plan.options.skippedOperations.contains($0) }.map { $0 + 1 } ?? 0
    let isDone: Bool =
      hasTriedEach
      && (end == plan.options.operationLimit || attempt(&plan) { $0.options.limitOperations(to: end) })
    if !isDone {
      minimize(&plan, from: 0, to: most) { $0.options.limitOperations(to: $1) }
      guard plan.options.operationLimit < .max else { return }
      skipOperations(&plan, below: plan.options.operationLimit, blocks: .max)
    }
    if plan.options.keptOperations > fewEnough { drawFewer(&plan) }
  }

  /// Tries far fewer operations with one of the next seeds. The operations that remain may all be needed for
  /// the timing alone: without any of them, messages draw other latencies.
  private mutating func drawFewer(_ plan: inout SimulationPlan) {
    let left = plan.options.keptOperations
    var count = 2
    while 2 * count <= left {
      for step in 1...(2 * Self.seedsTried) {
        let isFound = attempt(&plan) {
          $0.options.seed &+= step
          $0.options.operationLimit = count
          $0.options.skippedOperations = []
        }
        if isFound { return }
      }
      count += max(1, count / 2)
    }
  }

  /// Skips blocks of decreasing size, while the remaining operations make at most `blocks` of them. Returns whether it has
  /// come down to single operations.
  @discardableResult
  private mutating func skipOperations(_ plan: inout SimulationPlan, below limit: Int, blocks: Int) -> Bool {
    var block = max(1, limit / 2)
    while (limit - plan.options.skippedOperations.count) / block <= blocks {
      for start in stride(from: 0, to: limit, by: block) {
        let skipped = Set(start..<min(start + block, limit))
        if skipped.isSubset(of: plan.options.skippedOperations) { continue }
        _ = attempt(&plan) { $0.options.skippedOperations.formUnion(skipped) }
      }
      if block == 1 { return true }
      block /= 2
    }
    return false
  }

  /// Shrinks the time limit, the rate, and the keys and transactions. This comes last, when runs have few
  /// operations and are quick. Shorter transactions on fewer keys conflict more often, so that fewer of them
  /// may do.
  ///
  /// Returns whether anything changed.
  private mutating func shrinkLoad(_ plan: inout SimulationPlan) -> Bool {
    let before = plan
    let tenths = Int((plan.options.timeLimit.milliseconds / 100).rounded(.up))
    minimize(&plan, from: 1, to: tenths) { $0.options.timeLimit = .milliseconds(100 * $1) }
    // At a lower rate than this, the last operations would hardly begin in time.
    let count: Int = min(plan.options.operationLimit, plan.options.pacedOperations)
    let lowest: Double = Double(count) / max(0.1, plan.options.timeLimit.milliseconds / 1000) / 3
    for rate in [1.0, 2, 5, 10, 20, 50, 100] where hasLoad && rate >= lowest && rate < plan.options.rate {
      if attempt(&plan, { $0.options.rate = rate }) { break }
    }
    if PlanOption.keyCount.matters(to: plan) {
      for count in 1...3 where count < plan.options.keyCount ?? .max {
        if attempt(&plan, { $0.options.keyCount = count }) { break }
      }
    }
    if PlanOption.maxTxnLength.matters(to: plan) {
      minimize(&plan, from: 1, to: plan.options.maxTxnLength) { $0.options.maxTxnLength = $1 }
    }
    if PlanOption.maxWritesPerKey.matters(to: plan) {
      minimize(&plan, from: 1, to: plan.options.maxWritesPerKey) { $0.options.maxWritesPerKey = $1 }
    }
    return plan != before
  }

  /// Disks that are needed keep only the faults that are.
  private mutating func shrinkDisks(_ plan: inout SimulationPlan) {
    guard let disks = plan.conditions.disks else { return }
    _ = attempt(&plan) {
      $0.conditions = Conditions()
      $0.conditions.disks = disks
    }
    for name in disks.faultNames {
      _ = attempt(&plan) { $0.conditions.disks?.faultNames.removeAll { $0 == name } }
    }
    _ = attempt(&plan) { $0.conditions.disks?.latency = DiskConditions().latency }
  }

  private mutating func shrinkConditions(_ plan: inout SimulationPlan) {
    if plan.conditions != Conditions() { _ = attempt(&plan) { $0.conditions = Conditions() } }
    shrinkDisks(&plan)
    for condition in RunCondition.all(in: plan) { _ = attempt(&plan, condition.unset) }
    _ = attempt(&plan) { $0.conditions.linkSpread = 0 }
    _ = attempt(&plan) { $0.options.longPause = nil }
    _ = attempt(&plan) { $0.options.idlePeriod = nil }
    _ = attempt(&plan) { $0.options.readOnlyNodes = 0 }
    _ = attempt(&plan) { $0.options.valueSize = nil }
    _ = attempt(&plan) { $0.options.maximumLineLength = nil }
    if plan.options.latency.distribution != .constant {
      _ = attempt(&plan) { $0.options.latency.distribution = .constant }
    }
    if plan.options.deliveryOrder != .independent, plan.target.hasMessages {
      _ = attempt(&plan) { $0.options.deliveryOrder = .independent }
    }
    if PlanOption.topology.matters(to: plan) {
      _ = attempt(&plan) { $0.options.topology = .grid }
    } else {
      plan.options.topology = .grid
    }
  }
}

extension TestOptions {
  /// The operations that the rate leads to on average.
  fileprivate var pacedOperations: Int { Int(min(1e6, timeLimit.milliseconds / 1000 * rate).rounded(.up)) }
  fileprivate var keptOperations: Int { operationLimit - skippedOperations.count }

  fileprivate mutating func limitOperations(to limit: Int) {
    operationLimit = limit
    skippedOperations = skippedOperations.filter { $0 < limit }
  }
}
