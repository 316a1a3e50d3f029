/// The program that this process runs: `eddy`, or one with a workload of its own.
///
/// Set before anything is parsed or run, and never again.
package enum ThisProgram {
  /// The word that starts it, as it stands in the lines that repeat a run.
  nonisolated(unsafe) package static var name = "eddy"
  /// Its arguments, which begin with a command.
  nonisolated(unsafe) package static var arguments = Array(CommandLine.arguments.dropFirst())
  /// Its workloads beside Eddy's. The first one is the default.
  nonisolated(unsafe) package static var workloads: [any Workload.Type] = []

  /// The line that starts it with these arguments, quoted for a shell.
  package static func command(_ arguments: [String]) -> String {
    ([name] + arguments).map(\.shellQuoted).joined(separator: " ")
  }
}
