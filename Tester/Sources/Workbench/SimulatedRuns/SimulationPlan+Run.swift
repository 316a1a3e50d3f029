import EddyCheckers
public import EddyNode
public import EddyRun
import EddySimulation
import EddyTiming

extension SimulationPlan {
  /// Runs the plan with the workload that its options name. Returns nil if there is none of that name.
  ///
  /// - Parameters:
  ///   - recordsStates: Whether to record what the nodes know after each step.
  ///   - makeHandler: Makes the handler of a node; called for each start.
  public func run(
    recordsStates: Bool = false, makeHandler: @escaping (_ node: Int) -> any Handler
  ) -> SimulationOutcome? {
    WorkloadRegistry.workload(options).map { run($0, recordsStates: recordsStates, makeHandler: makeHandler) }
  }

  /// Runs the plan with any workload; the name in its options does not count.
  ///
  /// - Parameters:
  ///   - workload: The client's side.
  ///   - recordsStates: Whether to record what the nodes know after each step.
  ///   - makeHandler: Makes the handler of a node; called for each start.
  public func run(
    _ workload: any Workload, recordsStates: Bool = false,
    makeHandler: @escaping (_ node: Int) -> any Handler
  ) -> SimulationOutcome {
    run(workload, recordsStates: recordsStates, calls: nil, makeHandler: makeHandler)
  }

  /// The same, and counts the calls into the nodes' code.
  package func run(
    _ workload: any Workload, recordsStates: Bool, calls: NodeCalls?,
    makeHandler: @escaping (_ node: Int) -> any Handler
  ) -> SimulationOutcome {
    let run = TestRun(options, workload: workload)
    let cluster = SimulatedRun(
      run, conditions: conditions, recordsStates: recordsStates, calls: calls, makeHandler: makeHandler)
    return self.run(cluster, checking: workload)
  }

  /// Runs the plan with nodes of any kind. Returns nil if there is no workload that its options name.
  ///
  /// - Parameter makeNodes: Makes the nodes of a run from a seed; called once.
  package func run(makeNodes: (TestRun, _ seed: UInt64) throws -> any VirtualNodes) rethrows
    -> SimulationOutcome?
  {
    guard let workload = WorkloadRegistry.workload(options) else { return nil }
    let run = TestRun(options, workload: workload)
    let nodes = try makeNodes(run, SimulatedRun.seed(of: options))
    return self.run(SimulatedRun(run, conditions: conditions, nodes: nodes), checking: workload)
  }

  private func run(_ cluster: SimulatedRun, checking workload: any Workload) -> SimulationOutcome {
    cluster.runToEnd()
    cluster.run.record(cluster.workerCrashes)
    return SimulationOutcome(plan: self, cluster, checker: workload.checker)
  }
}
