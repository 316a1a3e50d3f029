import EddyCheckers
import EddyComposeFiles
import EddyHistory
import EddyRun
import EddyServices
import EddySimulatedRuns
import EddyStore
import EddyVirtualKernel

// Eddy cannot know whether a test that fails without faults would pass outside of the simulation, and never tries that itself.

extension ComposeProject {
  /// The sentences for a failure that needs no fault. Empty if Eddy's own load may have caused it.
  ///
  /// - Parameters:
  ///   - limits: Those that the programs of each node have met.
  ///   - date: The value of `--date`.
  func hintOnSimulation(for outcome: SimulationOutcome, limits: [Int: Set<SimulationLimit>], date: Int?)
    -> [String]
  {
    let record: TestRecord = outcome.run.testRecord
    let services: [CommandRun] = record.endedServices.filter { $0.failure != nil }
    guard let file = source?.file,
      (file.run ?? file.suite ?? file.until) != nil || !services.isEmpty || outcome.failure != nil
    else { return [] }
    let start = CalendarTime(.seconds(date ?? NodeClock.defaultDate / 1_000_000_000))
    var sentences: [String] = [
      "The simulation may be the cause. To check natively, \(nativeCommand(of: file))",
      "The simulated clock starts at \(start.readable) (--date), and stands still while a program computes.",
    ]
    if outcome.plan.delays != nil || outcome.plan.conditions.threadOrder != .fair {
      sentences.insert(
        "If other seeds pass, suspect a race condition instead, which native runs may rarely show.", at: 1)
    }
    let failed: [Int] = (services + record.commands.filter { $0.failure != nil }).map(\.node)
    for limit in SimulationLimit.allCases {
      let nodes: [Int] = limits.keys.sorted().filter { limits[$0]?.contains(limit) == true }
      guard let node = nodes.first(where: failed.contains) ?? nodes.first else { continue }
      let place: String = test.composition.isOneCommand ? "" : " in \(outcome.run.options.nodes[node])"
      sentences.append("A program\(place) \(limit.clause).")
    }
    return sentences
  }

  /// The rest of a sentence.
  private func nativeCommand(of file: ComposeFile) -> String {
    let selection: [String] =
      [file.path]
      + ComposeFile.flags(
        files: file.overrides, environmentFiles: file.environmentFiles, profiles: file.profiles)
    let compose: String = Self.commandLines(selecting: selection).compose
    // Docker cannot start a service without an image.
    let hasImages: Bool = versions.allSatisfy { $0.files.image != nil || $0.name == hostService?.name }
    guard var command = file.run ?? file.suite else {
      guard hasImages else { return "start the services without Eddy." }
      return "run: \(compose) up" + (file.until.map { " --exit-code-from \($0.shellQuoted)" } ?? "")
    }
    if test.composition.isOneCommand { return "run: \(command)" }
    guard hasImages else { return "start the services, and then run: \(command)" }
    if ComposeFile.namesService(command) {
      let service: String = command.prefix { $0 != ":" }.filter { !$0.isWhitespace }
      let line: Substring = command.drop { $0 != ":" }.dropFirst().drop(while: \.isWhitespace)
      let words: [String] = [service, "sh", "-c", String(line)]
      command = "\(compose) exec \(words.map(\.shellQuoted).joined(separator: " "))"
    }
    return "run: \(compose) up -d --wait && \(command)"
  }
}
