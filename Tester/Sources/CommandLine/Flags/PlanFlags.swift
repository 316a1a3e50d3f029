/// The flags that define a plan: those of runs, of simulations and of the nodes.
///
/// It is not an option group, because each level of nested groups makes parsing four times slower in a debug build.
struct PlanFlags {
  let run: RunFlags
  let simulation: SimulationFlags
  let programs: ProgramFlags
  let project: ProjectFlags
  let checker: CheckerFlags
  var nodeArguments: [String]
  let knownFailures: [String]
  /// The values of `--ctl-needs`, and those that other flags imply.
  var controlNeeds: [String]
  /// The files and directories that the command writes.
  let outputs: [String]

  /// `--suite` is a sweep unless `--seed` selects one run.
  var isSweep: Bool { simulation.seeds != nil || (project.suite != nil && run.seed == nil) }
}
