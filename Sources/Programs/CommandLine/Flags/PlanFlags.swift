/// The flags that define a plan: those of runs, of simulations and of the nodes.
///
/// It is not an option group, because each level of nested groups makes parsing four times slower in a debug build.
struct PlanFlags {
  var run: RunFlags
  var simulation: SimulationFlags
  var programs: ProgramFlags
  var project: ProjectFlags
  var checker: CheckerFlags
  var nodeArguments: [String]
  var knownFailures: [String]

  /// `--suite` is a sweep unless `--seed` selects one run.
  var isSweep: Bool { simulation.seeds != nil || (project.suite != nil && run.seed == nil) }
}
