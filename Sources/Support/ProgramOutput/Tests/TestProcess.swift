/// A process that runs tests, so that its exit code says whether they have passed.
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
  /// With these flags, a runner runs no test.
  private static let idleFlags: [String] = [
    "--version", "--help", "-h", "--no-run", "-DskipTests", "--collect-only", "--co", "-list", "--list",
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

  /// Such as `pytest` or `go test`.
  let name: String
  /// Whether Eddy knows the line with which it ends. Gradle has none after a pass.
  var printsTotals: Bool { isRunner && !name.hasPrefix("gradle") && !hasOwnFormat }
  /// False for a script or a task that is only named like a test.
  package let isRunner: Bool
  /// The arguments that may select tests.
  private let operands: [String]
  private let directory: String
  private let hasOwnFormat: Bool

  /// Nil for any other program.
  ///
  /// - Parameter isTyped: Whether it is a step of the test's own command line. Then a name such as `test_api.py` is enough.
  package init?(arguments: [String], isTyped: Bool, directory: @autoclosure () -> String) {
    guard let first = arguments.first.map(Self.fileName), !arguments.contains(where: Self.idleFlags.contains)
    else { return nil }
    var words: ArraySlice<String> = zip(arguments, arguments.dropFirst()).filter { flag, word in
      !word.hasPrefix("-") && !Self.settingFlags.contains(flag)
    }.map(\.1)[...]
    var program: String = first
    let isNodeTest: Bool = ["node", "nodejs"].contains(first) && arguments.contains("--test")
    if !isNodeTest,
      Self.interpreters.contains(where: {
        first.hasPrefix($0) && !first.dropFirst($0.count).contains(where: \.isLetter)
      })
    {
      guard !arguments.prefix(2).contains(where: ["-c", "-e"].contains), let script = words.popFirst() else {
        return nil
      }
      program = Self.fileName(script)
    }
    let stem: String = [".js", ".mjs", ".phar"].reduce(program) { $0.upTo($1) }
    if isNodeTest {
      (name, isRunner) = ("node --test", true)
    } else if let subcommands = Self.runners[stem],
      subcommands.isEmpty || words.contains(where: subcommands.contains)
    {
      guard stem != "go" || !arguments.contains("-c") else { return nil }
      (name, isRunner) = (subcommands.isEmpty ? stem : "\(stem) test", true)
    } else if isTyped, program != "test", Self.namesTests(program) {
      (name, isRunner) = (program, false)
    } else if isTyped, Self.taskRunners.contains(program), let task = words.first(where: Self.namesTests) {
      (name, isRunner) = ("\(program) \(task)", false)
    } else {
      return nil
    }
    operands = arguments.contains("--lf") ? [] : Array(words)
    self.directory = directory()
    hasOwnFormat = arguments.contains { word in Self.formatFlags.contains(where: word.hasPrefix) }
  }

  /// Whether an exit code reports a failure. With 5, pytest says that no test was selected.
  func isFailure(_ code: Int) -> Bool { code != 0 && !(code == 5 && ["pytest", "py.test"].contains(name)) }

  /// Whether it may be a retry: of the same tests, of some of them, or of more.
  func repeats(_ earlier: TestProcess) -> Bool {
    guard name == earlier.name, directory == earlier.directory else { return false }
    func isPart(_ new: String, of old: String) -> Bool {
      new == old || [":", "/", "."].contains { new.hasPrefix(old.hasSuffix("/") ? old : old + $0) }
    }
    return operands.allSatisfy { new in earlier.operands.contains { isPart(new, of: $0) } }
      || earlier.operands.allSatisfy { old in operands.contains { isPart($0, of: old) } }
  }

  private static func fileName(_ path: String) -> String { String(path.split(separator: "/").last ?? "") }

  private static func namesTests(_ name: String) -> Bool {
    name.lowercased().split { !$0.isLetter }.contains { ["test", "tests", "spec", "specs"].contains($0) }
  }
}
