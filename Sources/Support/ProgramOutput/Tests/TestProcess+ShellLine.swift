extension TestProcess.Origin {
  /// The origin of a process that a shell's command line has started.
  ///
  /// - Parameter names: The file names of the program and of its first argument.
  package init(of names: [String], in line: String) {
    let words: [Substring] = Self.words(in: line)
    let places: [Int] = Self.places(of: names, in: words)
    // A variable or a pattern may stand for the name.
    let isOptional: Bool =
      places.isEmpty ? words.contains("||") : places.contains { Self.isOptional(at: $0, in: words) }
    self = isOptional ? .optionalStep : .step
  }

  /// The origin of a process that a shell script has started. The caller of a function may test its result.
  package init(of names: [String], inScript text: String) {
    let code: [Substring] = text.split(separator: "\n").filter {
      !$0.drop(while: \.isWhitespace).hasPrefix("#")
    }
    let line: String = code.joined(separator: "\n").replacing("\\\n", with: " ")
    let words: [Substring] = Self.words(in: line)
    let named: [Int] = Self.places(of: names, in: words)
    // A loop runs its tests by a variable.
    let places: [Int] =
      named.isEmpty ? words.indices.filter { Self.isVariableCommand(at: $0, in: words) } : named
    let testsResult: Bool = places.contains { (index: Int) -> Bool in
      let isInFunction: Bool = words[..<index].count { $0 == "{" } > words[..<index].count { $0 == "}" }
      return isInFunction || Self.isOptional(at: index, in: words)
        || words[index...].prefix { $0 != ";" }.contains("&&")
    }
    self = places.isEmpty || testsResult ? .script : .step
  }

  private static func isVariableCommand(at index: Int, in words: [Substring]) -> Bool {
    guard index > 0, words[index].hasPrefix("$") || words[index].hasPrefix("./$") else { return false }
    let previous: Substring = words[index - 1]
    return [";", "do", "then", "if", "!", "&&", "sh", "bash", "node", "ruby"].contains(previous)
      || previous.hasPrefix("python")
  }

  private static func places(of names: [String], in words: [Substring]) -> [Int] {
    names.reversed().lazy.map { name in
      words.indices.filter { words[$0] == name || words[$0].hasSuffix("/" + name) }
    }.first { !$0.isEmpty } ?? []
  }

  /// Operators are words of their own. Quotes are ignored.
  private static func words(in line: String) -> [Substring] {
    let spacings: [(String, String)] = [
      (">&", ">"), ("&>", ">"), ("|&", "|"), ("\n", ";"), (";", " ; "), ("&", " & "), ("|", " | "),
      (" &  & ", " && "),
      (" |  | ", " || "),
    ]
    return spacings.reduce(line) { $0.replacing($1.0, with: $1.1) }.split {
      $0.isWhitespace || "()\"'".contains($0)
    }
  }

  private static func isOptional(at index: Int, in words: [Substring]) -> Bool {
    let before: [Substring] = words[..<index].reversed().prefix { $0 != ";" }
    if before.contains(where: { ["if", "elif", "!", "while", "until"].contains($0) }) { return true }
    // The caller reads the output of a substitution.
    if before.contains(where: { $0.hasSuffix("$") || $0.contains("`") }) { return true }
    for (position, word) in words.enumerated().dropFirst(index + 1) {
      if word == "||" || word == "&" { return true }
      // The operator after a group applies to its last step.
      guard word == ";", words.dropFirst(position + 1).first != "}" else { continue }
      return words.dropFirst(position + 1).prefix { $0 != ";" }.contains {
        $0.contains("$?") || $0.contains("PIPESTATUS")
      }
    }
    return false
  }
}
