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
      if word.hasSuffix("\(self)") || word.hasSuffix(".py") || word == "--" { isOwn = true }
      if [";", "&", "|"].contains(word) { isOwn = false }
    }
    return nil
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
    let spaced: [String] = map { $0 == "\n" ? " ; " : ";&|".contains($0) ? " \($0) " : String($0) }
    return spaced.joined().split(whereSeparator: { " \t='\"()".contains($0) }).map { String($0) }
  }
}
