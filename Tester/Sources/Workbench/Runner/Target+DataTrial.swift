import EddyProcessCluster
package import EddyRun
import EddySimulatedRuns
import EddyText
import EddyTiming

extension Target {
  /// Finds out by a run without faults whether the program of a workload writes to `EDDY_DATA_DIR`; nil if it fails first.
  ///
  /// The run has the given nodes, rate and time limit, because a program may write only after many updates. The result
  /// is the same for each seed.
  package func writesData(in original: SimulationPlan) throws(Runner.Problem) -> Bool? {
    guard case .program(_, var settings) = self else { return false }
    settings.execs = []
    let given: TestOptions = original.options
    var options = TestOptions(workload: given.workload, nodes: given.nodes)
    (options.concurrency, options.initTimeout) = (given.concurrency, given.initTimeout)
    options.rate = given.rate
    // Most programs write at once.
    for limit in [min(.seconds(1), given.timeLimit), given.timeLimit].uniqued() {
      options.timeLimit = limit
      let writes: Bool? = try ProgramRunner(self, settings).writesData(under: SimulationPlan(options))
      if writes != false { return writes }
    }
    return false
  }
}
