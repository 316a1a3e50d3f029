import Foundation
import TesterSupport
import Testing

/// `eddy challenge` and `eddy grade` reject the flags of their runs, so advice on those must use `TestOptions.advice(onFlags:)`.
@Suite(.threaded) struct FlagAdviceTests {
  /// The code that reports on a run.
  private static let directories: [String] =
    ["Sources/Simulator/Simulation", "Sources/Simulator/Diagram"]
    + [
      "Workbench/Run", "Workbench/SimulatedRuns", "Workbench/Sweeps", "Workbench/ProcessCluster",
      "Reporting/Diagnosis", "Checking/RaftLab", "Checking/Checkers/Challenges", "Workbench/Engine/OneSeed",
      "Workbench/Engine/ManySeeds",
    ].map { "Tester/Sources/\($0)" }
  /// Usage errors, and what concerns only Compose tests, built-in nodes, `--budget` or `eddy replay`.
  private static let exempt: [String] = [
    "Plan/", "Services/", "TestRun+TestFaults", "TestRun+Lasting", "NodePromise", "Replay", "SeedRanges",
    "CheckerOptions", "SeedSweep",
  ]

  @Test func adviceOnFlagsIsMarked() throws {
    let advice = /(?i)\b(add|choose|give|increase|lower|pass|raise|replace|specify|try|use)\b[^."]* --[a-z]/
    var unmarked: [String] = []
    for directory in Self.directories {
      let root: String = TestPath.root.appending(path: directory).path
      for file in try FileManager.default.subpathsOfDirectory(atPath: root)
      where file.hasSuffix(".swift") && !Self.exempt.contains(where: file.contains) {
        let lines: [String] = try SourceTree.text("\(directory)/\(file)").components(
          separatedBy: "\n")
        for (previous, line) in zip(lines, lines.dropFirst())
        where line.contains(" --") && !line.contains("// ") {
          // Advice may also name the command that accepts the flag.
          let isMarked: Bool =
            line.contains("onFlags: ") || previous.hasSuffix("onFlags:") || line.contains("hasFixedFlags ?")
            || line.contains("'eddy ")
          if !isMarked, line.contains(advice) { unmarked.append("\(file): \(line)") }
        }
      }
    }
    expectEqual(unmarked, [])
  }
}
