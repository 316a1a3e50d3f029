import ArgumentParser
import EddyCheckers
import EddyRun

/// Advice on a flag whose meaning is clear, where the parser would suggest an unrelated one with a similar spelling.
enum MistakenFlag {
  private static let ofSimulate: [(flags: [String], advice: String)] = [
    (["--shards"], "To run the second of four shards, use --part 2/4"),
    (["--parallel", "--workers"], "To run several seeds at a time, use --jobs"),
    (["--fail-fast", "--failfast", "--bail"], "To stop at the first failing seed, use --until-failure"),
    (["--runs", "--iterations", "--repeat"], "To run 100 seeds, use --seeds 1..100"),
  ]

  /// Nil unless there is better advice than the parser's message.
  static func error(in arguments: [String], message: String) -> ValidationError? {
    let words: [String] = arguments.prefix { $0 != "--" }.flatMap { (word: String) -> [String] in
      word.hasPrefix("--") ? word.split(separator: "=", maxSplits: 1).map { String($0) } : [word]
    }
    let (isSimulation, isSuite): (Bool, Bool) = (words.first == "simulate", words.contains("--suite"))
    guard isSimulation || words.first == "test" else { return nil }
    for (flag, value) in zip(words, words.dropFirst()) where isSimulation && flag == "--fault" {
      // Both flags have partitions, but only those of `--fault` have times.
      guard message.contains("--fault"), let name = SuiteFaultName(value),
        name.kind != .partition || isSuite && !name.target.contains(" ")
      else { continue }
      return ValidationError(
        "--fault does not take the faults of --suite. Use \(isSuite ? "" : "--suite with ")--suite-fault \(name.text.shellQuoted)"
      )
    }
    let limits: [String?] = [
      isSimulation ? "To limit a sweep's real time, use --budget" : nil,
      isSuite ? nil : "To set the length of a run, use --time-limit",
    ]
    let onTime: String = limits.compactMap(\.self).joined(separator: ". ")
    for (flags, advice) in [(["--timeout", "--duration"], onTime)] + (isSimulation ? ofSimulate : []) {
      guard let flag = flags.first(where: { message.hasPrefix("Unknown option '\($0)'") }) else { continue }
      return ValidationError("Unknown option '\(flag)'. \(advice)")
    }
    return nil
  }
}
