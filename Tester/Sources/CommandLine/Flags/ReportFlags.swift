import ArgumentParser
import EddyEngine

/// The flags for files that other tools read.
struct ReportFlags: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      "Write a JUnit XML report.",
      valueName: "file"), transform: FlagValue.path)
  var junit: String?

  @Option(
    help: ArgumentHelp(
      "Write a SARIF report. It locates the assertions that failed or never passed.",
      valueName: "file"),
    transform: FlagValue.path)
  var sarif: String?

  var files: ReportFiles { ReportFiles(junit: junit, sarif: sarif) }
}

/// The flag that makes a sweep fail by what it has not seen.
struct CoverageFlags: ParsableArguments {
  @Flag(
    help:
      "Fail if an assertion or a test command passed in none of the seeds."
  )
  var requireSeen = false
}
