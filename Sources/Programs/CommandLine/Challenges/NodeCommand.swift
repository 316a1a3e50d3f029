/// The end of a run's command line: the programs of the nodes, and their arguments.
struct NodeCommand {
  /// The values of `--bin`.
  var bins: [String]
  var arguments: [String]

  var words: [String] { bins.flatMap { ["--bin", $0] } + (arguments.isEmpty ? [] : ["--"] + arguments) }

  /// Fills in a variable such as `{workload}`.
  func replacing(_ variable: String, with value: String) -> NodeCommand {
    NodeCommand(
      bins: bins.map { $0.replacing(variable, with: value) },
      arguments: arguments.map { $0.replacing(variable, with: value) })
  }
}
