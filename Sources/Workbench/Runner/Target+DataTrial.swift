import EddyProcessCluster
package import EddyRun
import EddySimulation
import EddyTiming

extension Target {
  /// Finds out by a short run without faults whether the program of a workload writes to `EDDY_DATA_DIR`. The result is the
  /// same for each seed.
  package func writesData(in original: SimulationPlan) throws(Runner.Problem) -> Bool {
    guard case .program(let program, var settings) = self else { return false }
    settings.execs = []
    var options = TestOptions(
      workload: original.options.workload,
      nodes: program.others.isEmpty ? TestOptions.nodeNames(3) : original.options.nodes)
    (options.concurrency, options.initTimeout) = (2 * options.nodes.count, original.options.initTimeout)
    (options.timeLimit, options.rate) = (.seconds(1), 20)
    return try ProgramRunner(self, settings).writesData(under: SimulationPlan(options))
  }
}
