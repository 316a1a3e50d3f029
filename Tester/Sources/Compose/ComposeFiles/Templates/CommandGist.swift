/// Guesses what a command line is for, from the last command in it. Earlier ones install, migrate or wait.
struct CommandGist {
  /// Without arguments, these wait for input or exit at once.
  private static let prompts: [String] = [
    "sh", "bash", "ash", "cat", "true", "python", "python3", "node", "irb",
  ]
  private static let testRunners: [String] = [
    "pytest", "unittest", "tox", "jest", "mocha", "vitest", "rspec", "phpunit", "bats", "newman",
  ]
  /// These have a subcommand `test`.
  private static let buildTools: [String] = [
    "npm", "yarn", "pnpm", "run", "go", "cargo", "make", "mvn", "mvnw", "gradle", "gradlew", "dotnet", "mix",
    "rails", "rake", "manage.py", "playwright",
  ]

  /// Without options, and without the directories of paths.
  private let words: [String]
  private let isCompound: Bool
  private let hasBackgroundJob: Bool

  init(_ arguments: [String]) {
    let line: String = arguments.joined(separator: " ").replacing("&&", with: ";").replacing(">&", with: ">")
    var commands: [[String]] = []
    for command in line.split(whereSeparator: { ";\n".contains($0) }) {
      let all: [Substring] = command.split(whereSeparator: { " \t'\"".contains($0) })
      var words: [String] = []
      for word in all where !word.hasPrefix("-") {
        words.append(String(word.split(separator: "/").last ?? word))
      }
      while words.count > 1, ["sh", "bash", "exec", "do", "busybox"].contains(words[0]) {
        words.removeFirst()
      }
      if !words.isEmpty, words != ["done"] { commands.append(words) }
    }
    words = commands.last ?? []
    isCompound = commands.count > 1
    hasBackgroundJob = line.contains("&")
  }

  /// Whether it does nothing, like `sleep infinity`.
  var isIdle: Bool {
    guard let first = words.first else { return true }
    if isCompound || hasBackgroundJob { return false }
    return first == "sleep" || first == "tail" || Self.prompts.contains(first) && words.count == 1
  }

  /// Whether it does nothing after an entrypoint or a script has prepared the container.
  var endsIdle: Bool {
    let end: [String] = Array(words.suffix(2))
    // A short sleep is that of a worker's loop.
    let seconds: Double = end.last.flatMap { Double($0) } ?? 0
    let sleeps: Bool = end.first == "sleep" && seconds >= 3_600
    return !hasBackgroundJob && (sleeps || end == ["tail", "null"])
  }

  func runsTests(like suite: CommandGist) -> Bool {
    if words.contains(where: { Self.testRunners.contains($0) }) { return true }
    for (tool, task) in zip(words, words.dropFirst()) where task == "test" && Self.buildTools.contains(tool) {
      return true
    }
    return !suite.isIdle && Array(words.suffix(suite.words.count)) == suite.words
  }
}
