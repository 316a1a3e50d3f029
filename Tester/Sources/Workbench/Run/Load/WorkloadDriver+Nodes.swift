import EddyHistory
import EddyTiming

// Stops and restarts of a workload's nodes.

extension WorkloadDriver {
  func status(of node: Int) -> NodeStatus {
    terminating[node].map { .stopping(restarts: $0.restarts) } ?? .normal
  }
  func faultsDidChange(_ run: TestRun) {}

  func take(_ order: NodeOrder, for node: Int, _ run: TestRun) {
    if terminating[node] != nil, order == .start || order == .terminate {
      terminating[node]?.restarts = order == .start
      return
    }
    run.carryOut(order, on: node)
    if order == .terminate {
      terminating[node] = (
        run.context.schedule(.endOfGrace(node: node), at: run.now + Fault.gracePeriod), false
      )
    } else if order == .start {
      setup.initialize(node, in: &run.context)
      if run.faults.isPaused(node) { run.carryOut(.pause, on: node) }
      run.planFaults(afterRestartOf: node)
    }
  }

  func noteEnd(of node: Int, _ run: TestRun) {
    if let timer = terminating.removeValue(forKey: node)?.timer { run.context.cancel(timer) }
    setup.abandon(node, in: &run.context)
  }

  func endGracePeriod(of node: Int, _ run: TestRun) {
    if !run.faults.isPaused(node) { run.warnOfSlowStop(of: node, after: Fault.gracePeriod) }
    run.perform(.order(.kill, node: node))
    run.noteTermination(of: node, at: run.now)
  }
}
