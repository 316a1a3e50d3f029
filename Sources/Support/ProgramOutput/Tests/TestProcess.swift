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
  private static let idleFlags: [String] = ["--version", "--help", "-h", "--no-run", "-DskipTests"]

  /// Such as `pytest` or `go test`.
  let name: String
  /// Whether Eddy knows the line with which it ends. Gradle has none after a pass.
  var printsTotals: Bool { isRunner && !name.hasPrefix("gradle") }
  /// False for a script or a task that is only named like a test.
  package let isRunner: Bool
  /// The arguments that may select tests.
  private let operands: [String]
  private let directory: String

  /// Nil for any other program.
  ///
  /// - Parameter isTyped: Whether it is a step of the test's own command line. Then a name such as `test_api.py` is enough.
  package init?(arguments: [String], isTyped: Bool, directory: @autoclosure () -> String) {
    guard let first = arguments.first.map(Self.fileName), !arguments.contains(where: Self.idleFlags.contains)
    else { return nil }
    var words: ArraySlice<String> = arguments.dropFirst().filter { !$0.hasPrefix("-") }[...]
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
  }

  /// Whether it may be a retry: of the same tests, of some of them, or of more.
  func repeats(_ earlier: TestProcess) -> Bool {
    guard name == earlier.name, directory == earlier.directory else { return false }
    return operands.allSatisfy(earlier.operands.contains)
      || earlier.operands.allSatisfy { old in operands.contains { $0.hasPrefix(old) } }
  }

  private static func fileName(_ path: String) -> String { String(path.split(separator: "/").last ?? "") }

  private static func namesTests(_ name: String) -> Bool {
    name.lowercased().split { !$0.isLetter }.contains { ["test", "tests", "spec", "specs"].contains($0) }
  }
}
