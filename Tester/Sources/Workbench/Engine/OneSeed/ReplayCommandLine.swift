import EddyCheckers
import EddyHistory
import EddyRun
import EddyRunner
import EddyServices
import EddySimulatedRuns

/// The one command that repeats a run. The console, the pages and all files show it.
package struct ReplayCommandLine {
  /// The words after the program's name.
  let words: [String]
  let line: String
  /// The same run with every setting as a flag; nil if that is ``line``.
  private(set) var expanded: String?

  /// - Parameter line: The command as a run has stored it.
  package init(_ words: [String], line: String? = nil, expanded: String? = nil) {
    (self.words, self.line, self.expanded) = (words, line ?? ThisProgram.command(words), expanded)
  }

  /// The user's own command if it gives this run, or else the run's whole plan.
  ///
  /// - Parameters:
  ///   - isOwnPlan: Whether the user's flags and the seed give the run's plan.
  ///   - fault: The name of the run's fault of `--suite`.
  ///   - ownSelection: The flags that select the run in the user's command, if its seed does not.
  init(
    of outcome: SimulationOutcome, _ request: TestRequest, isOwnPlan: Bool, fault: String?,
    ownSelection: [String]? = nil
  ) {
    let seed: UInt64 = outcome.plan.seed
    let name: String? = outcome.results.validity == .valid ? nil : fault.flatMap(Self.lastingName)
    let selection: [String] = name.map { ["--suite-fault", $0] } ?? ["--seed", "\(seed)"]
    let setup: [String] = outcome.isSetupIgnored ? ["--awaits-setup", "false"] : []
    let whole: [String] = ["simulate"] + outcome.plan.neededArguments
    if let crash = request.project.crash, let command = request.project.run {
      let options: [PlanOption] = [.diskFaults, .fault, .keepWrites, .withoutFaults, .faults]
      words =
        ["crash", command] + crash.words + request.programs.words
        + options.flatMap { option in option.text(outcome.plan).map { ["--\(option.name)", $0] } ?? [] }
    } else if isOwnPlan, let challenge = request.challenge {
      words = challenge.adding(flags: ["--seeds", "\(seed)..\(seed)"])
    } else if isOwnPlan, request.arguments.first == "simulate" {
      let added: [String] = setup + (ownSelection ?? selection)
      words = request.argumentsOfOneRun.without(added.filter { $0.hasPrefix("--") }, switches: []).adding(
        flags: added)
    } else {
      words = (name == nil ? whole : whole.without(["--seed"], switches: []) + selection).adding(flags: setup)
    }
    line = ThisProgram.command(words)
    if line != outcome.command { expanded = outcome.command }
  }

  /// The command, with shell comments on what else a replay needs.
  func forPage(_ reproducibility: Reproducibility?) -> String {
    let comments: [String?] = [
      expanded.map { "all flags: \($0)" }, reproducibility?.dependencies.map { "depends on: \($0)" },
      reproducibility.map { "reproducible: \($0)" },
    ]
    return line + comments.compactMap(\.self).map { "\n\($0)".replacing("\n", with: "\n# ") }.joined()
  }

  /// A position means another call once the tests are reordered, and a few more runs are cheap.
  private static func lastingName(of fault: String) -> String? {
    guard var name = SuiteFaultName(fault) else { return nil }
    if name.position?.count ?? 0 <= 10 { name.position = nil }
    return name.text
  }
}

extension TestRequest {
  /// What a findings file must agree with to be resumed: the arguments without those that select seeds or reports.
  var identityOfSweep: [String] {
    arguments.without(
      ["--seeds", "--jobs", "--budget", "--part", "--findings", "--store"] + ReportFiles.flags,
      switches: ["--require-seen", "--no-reruns", "--verbose"])
  }

  fileprivate var argumentsOfOneRun: [String] {
    identityOfSweep.without(
      ["--seed", "--suite-fault", "--test-count", "--processor"],
      switches: ["--until-failure", "--shrink"])
  }
}

// The arguments after `--` belong to the nodes.
extension [String] {
  func adding(flags: [String]) -> [String] {
    let end: Int = firstIndex(of: "--") ?? count
    return self[..<end] + flags + self[end...]
  }

  /// Leaves out flags with a value, and flags without one.
  func without(_ options: some Collection<String>, switches: [String]) -> [String] {
    var rest: ArraySlice<String> = self[...]
    var kept: [String] = []
    while rest.first != "--", let word = rest.popFirst() {
      if options.contains(word) {
        rest = rest.dropFirst()
      } else if !switches.contains(word), !options.contains(where: { word.hasPrefix($0 + "=") }) {
        kept.append(word)
      }
    }
    return kept + rest
  }
}
