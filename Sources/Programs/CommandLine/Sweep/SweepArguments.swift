import EddyRun

/// The command lines that derive from that of this sweep or batch.
enum SweepArguments {
  /// What a findings file must agree with to be resumed.
  static var identity: [String] { without(["--store"], switches: []) }

  /// The user's command for a single seed.
  static func command(seed: UInt64) -> String {
    var words: [String] = without(
      [
        "--store", "--test-count", "--processor", "--kept-plan", "--awaits-setup", "--suite-cache",
        "--run-duration", "--suite-fault",
      ],
      switches: ["--until-failure", "--shrink", "--batch", "--batch-files"])
    let end: Int = words.firstIndex(of: "--") ?? words.count
    words.insert(contentsOf: ["--seed", "\(seed)"], at: end)
    return ThisProgram.command(words)
  }

  /// Leaves out the flags that say which seeds are run, how, and where reports go, and these flags with and without a value.
  /// The arguments after `--` belong to the nodes.
  private static func without(_ options: [String], switches: [String]) -> [String] {
    let options: [String] =
      ["--seeds", "--jobs", "--budget", "--part", "--findings"] + ReportFlags.names + options
    let switches: [String] = [CoverageFlags.name, "--no-reruns", "--verbose"] + switches
    var rest: ArraySlice<String> = ThisProgram.arguments[...]
    var kept: [String] = []
    while rest.first != "--", let word = rest.popFirst() {
      if options.contains(word) {
        rest = rest.dropFirst()
      } else if !switches.contains(word), !options.contains(where: { word.hasPrefix($0 + "=") }) {
        kept.append(word)
      }
    }
    return kept + Array(rest)
  }
}
