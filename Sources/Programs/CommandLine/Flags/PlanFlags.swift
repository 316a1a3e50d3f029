import ArgumentParser

/// The flags that define a plan: those of runs, of simulations and of the nodes.
struct PlanFlags: ParsableArguments {
  @OptionGroup var run: RunFlags
  @OptionGroup var simulation: SimulationFlags
  @OptionGroup var programs: ProgramFlags
  @OptionGroup var project: ProjectFlags
  @OptionGroup var judge: JudgeFlags

  @Argument(
    help: ArgumentHelp(
      """
      A Compose file (default: the one in the working directory, unless -w or --bin is given); or the arguments of the program that --bin names, or the flags of Eddy's own nodes. Put -- before \
      those that begin with a dash. {dir} stands for a directory of the program's own, as for 'eddy test'.
      """, valueName: "node-flags"))
  var nodeArguments: [String] = []
}
