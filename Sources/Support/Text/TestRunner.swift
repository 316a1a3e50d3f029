/// A test runner whose output Eddy reads.
enum TestRunner: CaseIterable {
  case pytest, unittest, go, cargo, jest, vitest, mocha, node, tap, rspec, maven, gradle

  /// Whether it lists the failed tests after its totals.
  var countsFirst: Bool { self == .mocha || self == .rspec }

  func exitCode(failures: Int) -> Int {
    switch self {
    case .cargo: 101
    case .mocha, .tap: min(failures, 255)
    default: 1
    }
  }

  /// How to make it run the whole suite.
  var advice: String {
    switch self {
    case .pytest: "Run pytest without -x, --maxfail or --stepwise, or skip the test that stops it."
    case .cargo: "Pass --no-fail-fast to cargo test."
    case .jest, .vitest: "Run it without --bail."
    case .maven: "Pass --fail-at-end to Maven, or give each module its own command."
    case .gradle: "Pass --continue to Gradle."
    default: "Fix or skip the test that stops it."
    }
  }

  /// The flags with which it stops at a failure without saying so.
  private var stopFlags: (long: [String], short: Character?) {
    switch self {
    case .unittest: (["--failfast"], "f")
    case .go: (["-failfast", "--failfast", "-test.failfast"], nil)
    case .mocha: (["--bail"], "b")
    case .vitest, .tap: (["--bail"], nil)
    case .rspec, .gradle: (["--fail-fast"], nil)
    default: ([], nil)
    }
  }

  /// The word of a command that makes it stop silently after this many failures.
  func stopFlag(in command: [String], failures: Int) -> String? {
    let stopFlags: (long: [String], short: Character?) = stopFlags
    let hasFlag: Bool = command.contains { (word: String) -> Bool in
      word.utf8.first == UInt8(ascii: "-")
        && (stopFlags.long.contains(word) || word.count <= 4 && word.contains { $0 == stopFlags.short })
    }
    guard hasFlag else { return nil }
    let name: String = "\(self)"
    // A short flag may belong to another program of a script, as in `rm -f`.
    var isOwn = false
    for (word, next) in zip(command, command.dropFirst() + [""]) {
      if stopFlags.long.contains(word), next != "false", (1...failures).contains(Int(next) ?? 1) {
        return word
      }
      guard let short = stopFlags.short else { continue }
      if isOwn, word.count <= 4, word.hasPrefix("-"), !word.hasPrefix("--"), word.contains(short) {
        return word
      }
      if word.hasSuffix(name) || word.hasSuffix(".py") || word == "--" { isOwn = true }
      if [";", "&", "&&", "|"].contains(word) { isOwn = false }
    }
    return nil
  }

  /// Whether `&&` skips a step of a command after it has failed in the last of so many runs.
  func skipsStep(of command: [String], runs: Int) -> Bool {
    let setup: [String] = [
      "cd", "install", "mkdir", "rm", "cp", "chmod", "export", "which", "--version", "--no-run",
    ]
    let steps: [[String]] = command.reduce(into: [[]]) { (steps: inout [[String]], word: String) in
      if word == ";", steps.last == ["&&"] { return }
      if word == ";" || word == "&&" { steps.append([]) }
      let name: String = String(word.split(separator: "/").last ?? "")
      // A directory of tests may be named like a setup command.
      steps[steps.count - 1].append(setup.contains(name) ? word : name)
    }
    let work: [Int] = steps.indices.filter { self == .maven || !steps[$0].contains(where: setup.contains) }
    let direct: [Int] = work.filter { isStarted(by: steps[$0]) }
    let own: [Int] = direct.isEmpty ? work.filter({ Self.wrapsTests(steps[$0]) }) : direct
    return own.dropFirst(max(min(runs, own.count) - 1, 0)).contains { (index: Int) -> Bool in
      let skipped: ArraySlice<[String]> = steps[(index + 1)...].prefix { $0.first == "&&" }
      return skipped.contains { !["echo", "exit", "touch", "rm", "cd"].contains($0.dropFirst().first) }
    }
  }

  private func isStarted(by step: [String]) -> Bool {
    switch self {
    case .go, .cargo: step.contains("\(self)") && step.contains("test")
    case .node, .tap: step.contains { ["--test", "bats", "prove"].contains($0) || $0.hasSuffix(".t") }
    case .maven, .gradle:
      step.contains(where: ["mvn", "mvnw", "gradle", "gradlew"].contains)
        && step.contains(where: ["test", "verify", "check", "build", "package", "install"].contains)
        && !step.contains("-DskipTests")
    default: step.contains("\(self)")
    }
  }

  /// Such as `npm test` or `./run-tests.sh`.
  private static func wrapsTests(_ step: [String]) -> Bool {
    let hasTasks: Bool = step.contains(where: ["make", "npm", "yarn", "pnpm", "rake", "manage.py"].contains)
    return step.contains {
      $0.hasPrefix("test") && (hasTasks || $0.hasSuffix(".py")) || $0.containsAny("test.sh", "tests.sh")
    }
  }

  /// Whether it may have skipped other targets or modules after this one failed.
  func mayStop(after target: String, command: [String]) -> Bool {
    func has(_ flags: String...) -> Bool { flags.contains(where: { command.contains($0) }) }
    switch self {
    case .cargo:
      let selectors: [String] = ["--lib", "--bin", "--test", "--example", "-p", "--package"]
      let selected: Int = command.count(where: { selectors.contains($0) })
      let isOnly: Bool =
        target.commandWords.allSatisfy({ command.contains($0) })
        && selected <= (has("-p", "--package") ? 2 : 1) && !has("--bins", "--tests", "--examples")
      // Documentation tests run last.
      return target != "--doc" && !isOnly && !has("--no-fail-fast")
    case .gradle: return target.dropFirst().contains(":") && !has("--continue", target)
    // Maven lists the skipped modules unless it is quiet.
    case .maven: return has("-q", "--quiet") && has("-rf") && !has("-fae", "--fail-at-end")
    default: return false
    }
  }
}

extension String {
  /// The words and operators of a command line. The value of a flag is a word of its own.
  var commandWords: [String] {
    withBytes { (bytes: UnsafeBufferPointer<UInt8>) -> [String] in
      var words: [String] = []
      var start: Int = 0
      for end in 0...bytes.count where end >= start {
        let mark: String
        switch end < bytes.count ? Unicode.Scalar(bytes[end]) : " " {
        case " ", "\t", "=", "'", "\"", "(", ")": mark = ""
        case "\n", ";": mark = ";"
        case "|": mark = "|"
        case "&": mark = bytes[end...].starts(with: "&&".utf8) ? "&&" : "&"
        default: continue
        }
        if start < end { words.append(String(decoding: bytes[start..<end], as: UTF8.self)) }
        if !mark.isEmpty { words.append(mark) }
        start = end + max(1, mark.utf8.count)
      }
      return words
    }
  }
}
