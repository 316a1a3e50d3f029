import EddyText

extension RunnerName {
  /// The word of a command that makes it stop silently after this many failures.
  func stopFlag(in command: [String], failures: Int) -> String? {
    let stopFlags: (long: [String], short: Character?) = type.stopFlags
    let hasFlag: Bool = command.contains { (word: String) -> Bool in
      word.utf8.first == UInt8(ascii: "-")
        && (stopFlags.long.contains(word) || word.count <= 4 && word.contains { $0 == stopFlags.short })
    }
    guard hasFlag else { return nil }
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
      if word.hasSuffix(rawValue) || word.hasSuffix(".py") || word == "--" { isOwn = true }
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
    let direct: [Int] = work.filter { type.isStarted(by: steps[$0]) }
    let own: [Int] = direct.isEmpty ? work.filter({ Self.wrapsTests(steps[$0]) }) : direct
    return own.dropFirst(max(min(runs, own.count) - 1, 0)).contains { (index: Int) -> Bool in
      let skipped: ArraySlice<[String]> = steps[(index + 1)...].prefix { $0.first == "&&" }
      return skipped.contains { !["echo", "exit", "touch", "rm", "cd"].contains($0.dropFirst().first) }
    }
  }

  /// Such as `npm test` or `./run-tests.sh`.
  private static func wrapsTests(_ step: [String]) -> Bool {
    let hasTasks: Bool = step.contains(where: ["make", "npm", "yarn", "pnpm", "rake", "manage.py"].contains)
    return step.contains {
      $0.hasPrefix("test") && (hasTasks || $0.hasSuffix(".py")) || $0.containsAny("test.sh", "tests.sh")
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
