import EddyText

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
  private static let fixedFlagsWord: String = "--fixed-flags"

  /// The arguments of the `eddy challenge` that has started this process, without its seeds.
  nonisolated(unsafe) package static var challenge: [String]?
  /// Follows ``fixedFlagsWord`` in such a process, with the number of those arguments, and then the arguments.
  private static let challengeWord: String = "--for-challenge"

  /// The arguments that come before the command when it starts itself.
  package static var inheritedWords: [String] { hasFixedFlags ? [fixedFlagsWord] : [] }

  package static func inheritedWords(ofChallenge words: [String]) -> [String] {
    [fixedFlagsWord, challengeWord, "\(words.count)"] + words
  }

  /// Removes those words from ``arguments``.
  package static func takeInheritedWords() {
    guard arguments.first == fixedFlagsWord else { return }
    hasFixedFlags = true
    arguments.removeFirst()
    guard arguments.count > 1, arguments[0] == challengeWord, let count = Int(arguments[1]), count >= 0 else {
      return
    }
    challenge = Array(arguments.dropFirst(2).prefix(count))
    arguments = Array(arguments.dropFirst(2).dropFirst(count))
  }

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

extension String {
  /// Advice to change the flags of a run; empty if the command that the user has typed does not accept them.
  package static func flagAdvice(_ text: String) -> String { ThisProgram.hasFixedFlags ? "" : text }
}
