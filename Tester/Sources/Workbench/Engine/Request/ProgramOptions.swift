import EddyRunner
import EddyText
import EddyTiming
package import EddyVirtualProcesses

/// The programs that the nodes run. Each field has the name and the meaning of its flag.
package struct ProgramOptions {
  package var bins: [String] = []
  package var env: [String] = []
  /// A Unix time, in seconds.
  package var date: Int?
  package var verify: Bool = false
  package var exec: [String] = []
  /// The processor that this process and the programs share.
  package var processor: Int32?

  package init() {}

  var settings: ProgramSettings {
    var settings = ProgramSettings()
    settings.environment = env
    settings.date = date
    settings.verifies = verify
    settings.processor = processor
    settings.execs = exec.compactMap(Self.scheduledCommand)
    return settings
  }

  /// Nil unless the text has the form `TIME:NODE:COMMAND`.
  package static func scheduledCommand(_ text: String) -> ScheduledCommand? {
    let parts = text.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false).map(String.init)
    guard parts.count == 3, let time = try? RunTime(parts[0]).range.lowerBound, time >= .zero,
      !parts[1].isEmpty,
      !parts[2].allSatisfy(\.isWhitespace)
    else { return nil }
    return ScheduledCommand(at: time - .zero, node: parts[1], command: parts[2])
  }

  /// The given flags that only programs can follow.
  var givenFlags: [String] {
    [
      ("--env", !env.isEmpty), ("--date", date != nil), ("--verify", verify), ("--exec", !exec.isEmpty),
    ].filter(\.1).map(\.0)
  }

  /// A warning about a `--date` such as 20270301, which is a Unix timestamp.
  var dateWarning: Diagnostic? {
    guard let date, (2000...2100).contains(date) || (20_000_101...21_000_101).contains(date) else {
      return nil
    }
    return .warning(
      .plan, "--date \(date) is a Unix timestamp in 1970. Write a date with hyphens, as in --date 2027-03-01."
    )
  }

  /// The words of the command line that repeat these flags.
  var words: [String] {
    var words = bins.flatMap { ["--bin", $0] }
    for entry in env { words += ["--env", entry] }
    for command in exec { words += ["--exec", command] }
    if let date { words += ["--date", "\(date)"] }
    return words
  }
}
