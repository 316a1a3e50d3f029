/// A process that runs tests, or a program of the user that may, so that its exit code says whether they have passed.
package struct TestProcess {
  private static let interpreters: [String] = [
    "python", "pypy", "node", "ruby", "perl", "php", "bash", "sh", "dash",
  ]
  private static let taskRunners: [String] = [
    "make", "npm", "yarn", "pnpm", "rake", "deno", "bun", "dotnet", "swift", "mix",
  ]
  /// The programs that are runners, with the subcommands of which they need one.
  private static let runners: [String: [String]] = [
    "pytest": [], "py.test": [], "unittest": [], "jest": [], "vitest": [], "mocha": [], "rspec": [],
    "phpunit": [],
    "prove": [], "bats": [], "go": ["test"], "cargo": ["test"], "mvn": ["test", "verify"],
    "mvnw": ["test", "verify"],
    "gradle": ["test", "check"], "gradlew": ["test", "check"],
  ]
  /// What the paths of installed tools contain, including those of version managers.
  private static let toolDirectories: [String] = [
    "/bin/", "/sbin/", "/lib/", "/libexec/", "/node_modules/", "/.",
  ]
  /// With these flags, a runner runs no test.
  private static let idleFlags: [String] = [
    "--version", "--help", "--no-run", "-DskipTests", "--collect-only", "--co", "-list", "--list",
    "--listTests",
    "--dry-run",
  ]
  /// The word after one of these flags selects no tests.
  private static let settingFlags: [String] = [
    "-X", "-W", "-o", "-n", "--junitxml", "--junit-xml", "--html", "--cov-report", "--tb", "--maxfail",
    "--timeout",
    "--basetemp", "-count", "-timeout", "-coverprofile", "--out", "--outputFile",
  ]
  /// With a flag that begins so, a runner may print a report that Eddy does not know.
  private static let formatFlags: [String] = ["--test-reporter", "--reporter", "--format", "--json"]

  /// These flags leave out no test, unless their values do.
  private static let neutralFlags: [String] = [
    "-q", "-v", "-x", "-s", "-r", "-p", "--lf", "--last-failed", "--ff", "--verbose", "--quiet", "--color",
    "--only-failures",
    "--onlyFailures", "-k", "-run", "-test.run", "-test.v", "-t", "-g", "--grep", "--tests",
  ]

  /// How a process was started.
  package enum Origin {
    /// By the command line or a script that expects it to pass.
    case step
    /// By the command line, which tests its result or does not wait for it.
    case optionalStep
    case script
    /// By another program, which may expect it to fail.
    case program
  }

  /// Such as `pytest` or `go test`.
  let name: String
  /// Whether Eddy knows the line with which it ends. Gradle has none after a pass.
  var printsTotals: Bool { isRunner && origin != .program && !name.hasPrefix("gradle") && !hasOwnFormat }
  /// False for a script or a task that is only named like a test.
  package let isRunner: Bool
  /// False for a script or a program of the project whose name does not say what it does.
  package let isTest: Bool
  package var origin: Origin = .step
  /// Whether its exit code counts even if no totals have had a failure.
  var isCertain: Bool { origin == .step || isRunner && origin == .script }
  /// Where it runs, and with which variables.
  package var context: (directory: String, environment: [Substring]) = ("", [])
  /// The IDs of the process and of its ancestors in the command.
  package var lineage: [Int32] = []
  let arguments: [String]
  /// The arguments that may select tests.
  private let operands: [String]
  /// The flags that may leave tests out.
  private let filters: [String]
  private let hasOwnFormat: Bool

  /// Nil for any other program.
  package init?(arguments: [String]) {
    guard let first = arguments.first.map(Self.fileName), !arguments.contains(where: Self.idleFlags.contains),
      arguments.last != "-h"
    else { return nil }
    self.arguments = arguments
    var isOfProject: Bool = first != arguments[0] && !Self.isTool(arguments[0])
    var words: ArraySlice<String> = zip(arguments, arguments.dropFirst()).filter { flag, word in
      !word.hasPrefix("-") && !Self.settingFlags.contains(flag)
    }.map(\.1)[...]
    var program: String = first
    let isNodeTest: Bool = ["node", "nodejs"].contains(first) && arguments.contains("--test")
    if !isNodeTest, Self.isInterpreter(first) {
      guard !arguments.prefix(2).contains(where: ["-c", "-e"].contains), let script = words.popFirst() else {
        return nil
      }
      program = Self.fileName(script)
      isOfProject =
        !Self.isTool(script)
        && !arguments.prefix { $0 != script }.contains(where: { $0.hasPrefix("-") && $0.hasSuffix("m") })
    }
    let stem: String = [".js", ".mjs", ".phar"].reduce(program) { $0.upTo($1) }
    if isNodeTest {
      (name, isRunner, isTest) = ("node --test", true, true)
    } else if let subcommands = Self.runners[stem],
      subcommands.isEmpty || words.contains(where: subcommands.contains)
    {
      guard stem != "go" || !arguments.contains("-c") else { return nil }
      (name, isRunner, isTest) = (subcommands.isEmpty ? stem : "\(stem) test", true, true)
    } else if program != "test", Self.namesTests(program) {
      (name, isRunner, isTest) = (program, false, true)
    } else if Self.taskRunners.contains(program), let task = words.first(where: Self.namesTests) {
      (name, isRunner, isTest) = ("\(program) \(task)", false, true)
    } else if isOfProject {
      (name, isRunner, isTest) = (program, false, false)
    } else {
      return nil
    }
    let patterns: [String] = arguments.filter { word in
      ["-run=", "-test.run="].contains(where: word.hasPrefix)
    }
    operands = arguments.contains("--lf") ? [] : words + patterns
    filters = arguments.filter { word in
      word.hasPrefix("-") && !(Self.neutralFlags + Self.settingFlags).contains { word.upTo("=") == $0 }
        && !word.dropFirst().allSatisfy("qvxs".contains)
    }
    hasOwnFormat = arguments.contains { word in Self.formatFlags.contains(where: word.hasPrefix) }
  }

  /// The arguments by which a script may name it, the most telling first.
  var namingArguments: [(position: Int, text: String)] {
    guard !isTest else { return arguments.prefix(2).enumerated().reversed().map { ($0.offset, $0.element) } }
    return arguments.firstIndex { Self.fileName($0) == name }.map { [($0, arguments[$0])] } ?? []
  }

  /// Whether an exit code reports a failure. With 5, pytest says that no test was selected.
  func isFailure(_ code: Int) -> Bool { code != 0 && !(code == 5 && ["pytest", "py.test"].contains(name)) }

  /// Whether it may be a retry: of the same tests, of some of them, or of more.
  func repeats(_ earlier: TestProcess) -> Bool {
    guard name == earlier.name, context.directory == earlier.context.directory else { return false }
    func isPart(_ new: String, of old: String) -> Bool {
      new == old || [":", "/", "."].contains { new.hasPrefix(old.hasSuffix("/") ? old : old + $0) }
    }
    return operands.allSatisfy { new in earlier.operands.contains { isPart(new, of: $0) } }
      || earlier.operands.allSatisfy { old in operands.contains { isPart($0, of: old) } }
  }

  /// The arguments that select the tests of a retry; empty if it runs all tests of an earlier run. If it may leave out any
  /// test, the result is a word that names none.
  func selection(after earlier: TestProcess) -> [String] {
    // Python's `-m` comes before that of pytest.
    guard context.environment == earlier.context.environment, filters.count <= earlier.filters.count,
      filters.allSatisfy(earlier.filters.contains)
    else { return ["?"] }
    let added: [String] = operands.filter { !earlier.operands.contains($0) }
    if added.contains(where: { $0.hasPrefix("not ") }) { return ["?"] }
    let hasFewer: Bool = earlier.operands.contains { !operands.contains($0) }
    return added.isEmpty && hasFewer ? operands : added
  }

  func clause(onIgnored code: Int) -> String { "ignored the exit code \(code) of `\(name)`" }

  static func fileName(_ path: String) -> String { String(path.split(separator: "/").last ?? "") }

  static func isInterpreter(_ name: String) -> Bool {
    interpreters.contains { name.hasPrefix($0) && !name.dropFirst($0.count).contains(where: \.isLetter) }
  }

  private static func isTool(_ path: String) -> Bool {
    path.hasPrefix("/") && toolDirectories.contains(where: path.replacing("/../", with: "/").contains)
  }

  /// Whether a shell says that it has not found a test, as in `sh: 1: jest: not found`.
  static func isMissing(in line: String) -> Bool {
    guard
      [": not found", ": command not found", ": No such file or directory", ": Permission denied"].contains(
        where: line.hasSuffix)
    else { return false }
    let parts: [Substring] = line.split(separator: ": ")
    guard parts.count > 2, parts[0].hasSuffix("sh") else { return false }
    return TestProcess(arguments: [String(parts[parts.count - 2]), "test"])?.isTest == true
  }

  private static func namesTests(_ name: String) -> Bool {
    name.lowercased().split { !$0.isLetter }.contains { ["test", "tests", "spec", "specs"].contains($0) }
  }
}
