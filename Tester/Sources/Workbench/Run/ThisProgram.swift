import EddyText

/// The program that this process runs: `eddy`, or one with a workload of its own.
///
/// Set before anything is parsed or run, and never again.
package enum ThisProgram {
  /// The word that starts it, as it stands in the lines that repeat a run.
  nonisolated(unsafe) package static var name = "eddy"
  /// Its workloads beside Eddy's. The first one is the default.
  nonisolated(unsafe) package static var workloads: [any Workload.Type] = []

  /// The line that starts it with these arguments, quoted for a shell.
  package static func command(_ arguments: [String]) -> String {
    let words: [String] = zip([""] + arguments, arguments).map { (flag: String, word: String) -> String in
      let variable: String = String(word.prefix { $0 != "=" })
      // `--env NAME` copies the value from the shell.
      let isSecret: Bool =
        flag == "--env" && Secrets.known.mask(word, .command) == "\(variable)=${\(variable)}"
      return isSecret ? variable : word
    }
    return ([name] + words).map(\.shellQuoted).joined(separator: " ")
  }
}
