/// The end of a run's command line: the programs of the nodes, and their arguments.
package struct NodeCommand {
  /// The values of `--bin`.
  package var bins: [String]
  package var arguments: [String]

  package init(bins: [String], arguments: [String]) {
    self.bins = bins
    self.arguments = arguments
  }

  package var words: [String] { words(around: []) }

  /// The words, with other flags between the programs and their arguments.
  package func words(around flags: [String]) -> [String] {
    bins.flatMap { ["--bin", $0] } + flags + (arguments.isEmpty ? [] : ["--"] + arguments)
  }

  /// Fills in a variable such as `{workload}`.
  package func replacing(_ variable: String, with value: String) -> NodeCommand {
    NodeCommand(
      bins: bins.map { $0.replacing(variable, with: value) },
      arguments: arguments.map { $0.replacing(variable, with: value) })
  }
}
