import EddyHistory
import EddyNetwork
import EddyTiming

extension TestOptions {
  /// The value of ``workload`` in a self-driven test. Stored runs contain it.
  package static let selfDriven = "own-test"

  /// Whether the programs generate the load, as in a Compose test, instead of Eddy's clients.
  package var isSelfDriven: Bool { workload == Self.selfDriven }

  /// The numbers of the nodes that are neither clients nor exempt from pauses.
  package var servers: [Int] {
    spared.targets(of: .pause, among: nodes).filter { !spared.byMostPartitions.contains(nodes[$0]) }
  }
}

extension SimulationPlan {
  /// The plan of a self-driven test without any option.
  ///
  /// Each command starts programs, so there are fewer than a workload has operations. Messages take time, or no two commands
  /// would overlap.
  static let selfDrivenDefaults: SimulationPlan = {
    var plan = standard
    plan.options.workload = TestOptions.selfDriven
    (plan.options.timeLimit, plan.options.rate, plan.options.concurrency) = (.seconds(20), 0.75, 4)
    (plan.options.latency, plan.options.nemesisInterval) = (Latency(mean: 1), .seconds(3))
    plan.options.initTimeout = .seconds(30)
    return plan
  }()

  /// The plan of the same nodes without anything that a seed, a swarm or a shrink changes.
  package var withoutSeed: SimulationPlan {
    var plan = Self.selfDrivenDefaults
    (plan.options.nodes, plan.options.initTimeout) = (options.nodes, options.initTimeout)
    return plan
  }
}
