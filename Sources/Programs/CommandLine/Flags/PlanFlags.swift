import ArgumentParser

/// The flags that define a plan: those of runs, of simulations and of the nodes.
struct PlanFlags: ParsableArguments {
  @OptionGroup var run: RunFlags
  @OptionGroup var simulation: SimulationFlags
  @OptionGroup var programs: ProgramFlags
  @OptionGroup var project: ProjectFlags
  @OptionGroup var checker: CheckerFlags

  @Argument(
    help: ArgumentHelp(
      """
      A Compose file, or the arguments for the nodes. Without -w and --bin, Eddy looks for a Compose file in \
      the working directory. Put -- before node arguments that begin with a dash. With --bin, {dir} stands \
      for the node's data directory, which survives a restart.
      """, valueName: "file-or-arguments"))
  var nodeArguments: [String] = []
}
