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
  /// Whether the user has typed `eddy challenge` or `eddy grade`, which choose the flags of their runs.
  nonisolated(unsafe) package static var hasFixedFlags: Bool = false
  /// The first argument of a process that inherits ``hasFixedFlags``. It is no part of ``arguments``.
  package static let fixedFlagsWord: String = "--fixed-flags"

  /// The arguments that come before the command when it starts itself.
  package static var inheritedWords: [String] { hasFixedFlags ? [fixedFlagsWord] : [] }

  /// The line that starts it with these arguments, quoted for a shell.
  package static func command(_ arguments: [String]) -> String {
    ([name] + arguments).map(\.shellQuoted).joined(separator: " ")
  }
}

extension String {
  /// Advice to change the flags of a run; empty if the command that the user has typed does not accept them.
  package static func flagAdvice(_ text: String) -> String { ThisProgram.hasFixedFlags ? "" : text }
}
