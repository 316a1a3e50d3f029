import EddyCheckers
import EddyHistory
import EddyNetwork
package import EddyRun
import EddySimulatedRuns
import EddyTiming
import EddyVirtualProcesses

extension Runner {
  /// Runs the suite of `--run` without faults. The result is the same for the plan of each seed; nil if it did not start.
  package func measureSuite(of original: SimulationPlan, _ settings: RunSettings) throws(Problem)
    -> SuiteTiming?
  {
    guard case .compose(let project, var programs) = target else { return nil }
    programs.execs = []
    programs.verifies = false
    let runner = Runner(.compose(project, programs))
    runner.deadline = deadline
    var plan: SimulationPlan = original.withoutSeed
    (plan.programFlags, plan.composePath) = (original.programFlags, original.composePath)
    (plan.options.spared, plan.options.controlNeeds) = (
      original.options.spared, original.options.controlNeeds
    )
    var times: [Int] = []
    for latency in SuiteTiming.latencies {
      plan.options.latency = Latency(mean: latency)
      let commands: [CommandRun] = try runner.run(plan, settings).run.testRecord.commands
      guard let suite = commands.first(where: { $0.isDriver }) else { return nil }
      times.append(suite.end.nanoseconds - suite.start.nanoseconds)
    }
    return SuiteTiming(nanoseconds: times)
  }
}
