package import EddyHistory
import EddyRun
import EddyRunner
import EddyServices
import EddySimulatedRuns

extension TestRequest {
  /// Warnings on the flags that are not part of a plan and have no effect.
  func warningsOnFlags(_ target: Target) -> [Diagnostic] {
    let unused: [(Bool, String)] = [
      (isSweep && testCount > 1, "--test-count has no effect with --seeds, which sets the number of runs."),
      (
        !isSweep && testCount > 1 && (reports.junit ?? reports.sarif) != nil,
        "with --test-count, --junit and --sarif report only the last run. Use --seeds for a report on all runs."
      ),
      (
        project.asGiven && target.project?.test.composition.isOneCommand != true,
        "--as-given has no effect: it applies only to --run without services."
      ),
      (!isSweep && sweep.endsAtFailure, "--until-failure has no effect without --seeds."),
      (
        target.kind.runsPrograms && stepTimeout != nil,
        "--step-timeout has no effect: it applies only to the built-in nodes."
      ),
    ]
    let warnings: [Diagnostic] = unused.filter(\.0).map { Diagnostic.warning(.unusedFlag, $0.1) }
    return warnings + [warningOnIgnoredFlags].compactMap(\.self)
  }

  package var warningOnIgnoredFlags: Diagnostic? {
    guard !ignoredFlags.isEmpty else { return nil }
    let names: String = ignoredFlags.joined(separator: ", ")
    return .warning(.ignoredFlags, "ignored flags: \(names). The nodes are child processes on this machine.")
  }

  /// The given flags that act only on the first failing run of a sweep.
  var flagsForFailingRun: [String] {
    let flags: [(name: String, isGiven: Bool)] = [
      ("--transcript", logs.transcript), ("--edn", writesEDN), ("--log-ops", logs.operations),
      ("--log-stderr", logs.standardError), ("--log-net-send", logs.sentMessages),
      ("--log-net-recv", logs.receivedMessages), ("--shrink", shrinks),
    ]
    return flags.filter(\.isGiven).map(\.name)
  }

  /// Whether a flag makes a failing run print or store more than its failures.
  var showsMoreOfRun: Bool { !flagsForFailingRun.isEmpty || !programs.exec.isEmpty }
}
