/// A command line or a script, read far enough to tell whether the shell looks at the result of a process.
package struct ShellCode {
  private static let operators: [Substring] = [";", "&", "&&", "|", "||"]
  private static let conditions: [Substring] = ["if", "elif", "while", "until"]
  private static let openers: [Substring] = conditions + ["then", "else", "do", "!", "{", ")"]
  private static let closers: [Substring] = ["}", ")", "fi", "done"]
  /// These commands only name a program, or clean up.
  private static let nonRunners: [Substring] = [
    "[", "[[", "test", "chmod", "which", "type", "cp", "ls", "echo", "trap",
  ]
  /// These commands pass their input on, and do not judge it.
  private static let filters: [Substring] = ["tee", "cat", "tail", "sed", "ts"]

  /// Operators are words of their own.
  private let words: [Substring]
  private let isScript: Bool

  package init(_ text: String, isScript: Bool) {
    let lines: [String] = text.replacing("\\\n", with: " ").split(separator: "\n").map(Self.withoutQuotes)
      .filter { !$0.allSatisfy(\.isWhitespace) }
    let spacings: [(String, String)] = [
      (">&", ">"), ("&>", ">"), ("|&", "|"), (";", " ; "), ("&", " & "), ("|", " | "), (" &  & ", " && "),
      (" |  | ", " || "), (")", " ) "),
    ]
    words = spacings.reduce(lines.joined(separator: ";")) { $0.replacing($1.0, with: $1.1) }.split {
      $0.isWhitespace || $0 == "("
    }
    self.isScript = isScript
  }

  /// The line without its comment, its quotes, and the separators in them.
  private static func withoutQuotes(_ line: Substring) -> String {
    var code: String = ""
    var quote: Character?
    for character in line {
      if character == quote {
        quote = nil
      } else if quote != nil {
        code.append(";&".contains(character) ? " " : character)
      } else if character == "#", code.last?.isWhitespace != false {
        break
      } else if "\"'".contains(character) {
        quote = character
      } else {
        code.append(character)
      }
    }
    return code
  }

  package func origin(of process: TestProcess) -> TestProcess.Origin {
    let named: [Int] = places(of: process)
    // A variable or a pattern may stand for the name, as in a loop over tests.
    if named.isEmpty, !process.isTest { return .script }
    if named.isEmpty, !isScript { return words.contains("||") ? .optionalStep : .step }
    let places: [Int] = named.isEmpty ? words.indices.filter(isVariableCommand) : named
    let isOptional: Bool = places.contains {
      isTested(at: $0) || !process.isTest && isOutputRead(at: $0) || isScript && mayBeTested(at: $0)
    }
    guard isScript else { return isOptional ? .optionalStep : .step }
    return places.isEmpty || isOptional ? .script : .step
  }

  /// The indices of the words that may have started a process.
  private func places(of process: TestProcess) -> [Int] {
    for (position, argument) in process.namingArguments {
      let name: String = TestProcess.fileName(argument)
      let all: [Int] = words.indices.filter { (index: Int) -> Bool in
        (words[index] == name || words[index].hasSuffix("/" + name)) && !words[index].contains("=")
          && !Self.nonRunners.contains(command(at: index))
      }
      // A script may wait for a server with the program that then tests it.
      let next: Substring? = process.arguments.dropFirst(position + 1).first?[...]
      let alike: [Int] = all.filter { (index: Int) -> Bool in
        guard let word = words.dropFirst(index + 1).first else { return next == nil }
        let isArgument: Bool = !(Self.operators + [")"]).contains(word) && !word.contains(">")
        return isArgument ? word == next || word.contains("$") : next == nil
      }
      if !all.isEmpty { return alike.isEmpty ? all : alike }
    }
    return []
  }

  /// The first word of the simple command that has this word.
  private func command(at index: Int) -> Substring {
    let start: Int? = words[..<index].lastIndex { Self.operators.contains($0) || Self.openers.contains($0) }
    return words[start.map { $0 + 1 } ?? 0]
  }

  private func isVariableCommand(at index: Int) -> Bool {
    guard index > 0, words[index].hasPrefix("$") || words[index].hasPrefix("./$") else { return false }
    let previous: Substring = words[index - 1]
    return [";", "do", "then", "if", "!", "&&", "sh", "bash", "node", "ruby"].contains(previous)
      || previous.hasPrefix("python")
  }

  /// Whether the shell tests the result of a step, or does not wait for it.
  private func isTested(at index: Int) -> Bool {
    let keyword: Int? = words[..<index].indices.last {
      (Self.conditions + ["then", "do"]).contains(words[$0]) && command(at: $0) == words[$0]
    }
    if let keyword, Self.conditions.contains(words[keyword]) { return true }
    // The caller reads the output of a substitution.
    let before: [Substring] = words[..<index].reversed().prefix { $0 != ";" }
    if before.contains(where: { $0 == "!" || $0.hasSuffix("$") || $0.contains("`") }) { return true }
    for (position, word) in words.enumerated().dropFirst(index + 1) {
      if word == "||" || word == "&" { return true }
      let rest: ArraySlice<Substring> = words.dropFirst(position + 1)
      // The operator after a group applies to its last step.
      guard word == ";", rest.first.map(Self.closers.contains) != true else { continue }
      return rest.prefix { $0 != ";" }.contains { $0.contains("$?") || $0.contains("PIPESTATUS") }
    }
    return false
  }

  /// Whether a step is in a function, is the argument of one, or comes before `&&`.
  private func mayBeTested(at index: Int) -> Bool {
    let command: Substring = command(at: index)
    return words[..<index].count { $0 == "{" } > words[..<index].count { $0 == "}" }
      || words.contains([command, ")"]) && words[index] != command
      || words[index...].prefix { $0 != ";" }.contains("&&")
  }

  /// Whether the pipeline of a step judges its output, as `grep` does, or stops reading it.
  private func isOutputRead(at index: Int) -> Bool {
    let pipeline: ArraySlice<Substring> = words[index...].prefix { $0 == "|" || !Self.operators.contains($0) }
    return zip(pipeline, pipeline.dropFirst()).contains { $0 == "|" && !Self.filters.contains($1) }
  }
}
