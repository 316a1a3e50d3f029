import EddyNetwork
package import EddyRun
package import EddySimulation

extension NodeHost: VirtualNodes {
  package func observeFailures(_ report: @escaping (RunFailure.Cause, Int, RunFailure.Termination?) -> Void) {
    failed = { failure, node in report(RunFailure.Cause(failure), node, nil) }
  }
}

extension RunFailure.Cause {
  fileprivate init(_ failure: NodeFailure) {
    self =
      switch failure {
      case .crashed(let status): .crashed(status: status)
      case .endlessTimers(let count): .endlessTimers(count: count)
      case .unreadInput(let bytes): .unreadInput(bytes: bytes)
      }
  }
}
