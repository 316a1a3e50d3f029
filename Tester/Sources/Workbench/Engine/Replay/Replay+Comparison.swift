import EddyCheckers
package import EddyHistory
import EddyReport
import EddyRun
package import EddyRunner
import EddyServices
package import EddySimulatedRuns
import EddyStore
package import EddyTiming
import EddyWire

// Compares a replay with the stored run, and explains a difference.

extension Replay {
  /// The most changed inputs that are listed.
  private static let differenceLimit = 12

  package struct Differences {
    /// Lines on the inputs that have changed, including Eddy itself.
    package var inputs: [String] = []
    /// Lines on the properties of the machine that differ. They matter only if the replay diverges.
    package var host: [String] = []
    /// Whether the user has changed an input, and Eddy is the same.
    var areTheUsers: Bool = false
  }

  /// - Parameter outcome: Nil before the replay has run.
  package func differences(in target: Target, _ outcome: SimulationOutcome?) -> Differences {
    guard let inputs else { return Differences() }
    let current = RunInputs(
      of: target, outcome, storedAt: path, ignoring: [store, path], isByContent: inputs.isByContent)
    var changes: [String] = current.differences(from: inputs)
    let rest: Int = changes.count - Self.differenceLimit
    if rest > 0 {
      changes.replaceSubrange(Self.differenceLimit..., with: ["… and \(rest.counted("more input"))"])
    }
    var facts: [String] = current.hostDifferences(from: inputs)
    // The checkout's directory gives the project its name, and the containers their host names.
    if let name = target.project?.test.composition.name, let before = stored.options["project"]?.text,
      name != before
    {
      facts.append(
        "the project's name (COMPOSE_PROJECT_NAME) is \(name), and was \(before.visible(limit: 80))")
    }
    var host: [String] = facts.map { "differs: \($0)" }
    if inputs.hasJVM, current.host.hasOtherCPU(than: inputs.host) {
      let rank: String = changes.isEmpty ? "The likely" : "One possible"
      host.append("\(rank) reason is the CPU: a JVM adapts to it. Replay on the same CPU model.")
    }
    return Differences(
      inputs: changes.map { "differs: \($0)" }, host: host,
      areTheUsers: !changes.isEmpty && current.differenceOfEddy(from: inputs) == nil)
  }

  /// Whether a replay has the history and the messages of the stored run.
  func matches(_ outcome: SimulationOutcome) -> Bool {
    inputs?.matches(outcome) ?? matchesWithoutDigest(outcome)
  }

  /// The user's command of the stored run; nil if the replay is another run, or only all flags were stored.
  func storedCommand(of outcome: SimulationOutcome) -> String? {
    let isSame: Bool = stored.options["replay"]?.text == outcome.command && matches(outcome)
    return isSame && stored.replay != outcome.command ? stored.replay : nil
  }

  /// The gap in the evidence of a replay that passes, but is another run although no input has changed. Nil for other replays.
  func gap(in outcome: SimulationOutcome, _ target: Target) -> Evidence.Item? {
    guard let inputs, inputs.interrupted == nil, !addsCommands(to: outcome.plan), outcome.passes,
      !matches(outcome), case let found = differences(in: target, outcome), found.inputs.isEmpty
    else { return nil }
    let reason: String =
      found.host.isEmpty ? "although no input is known to have changed" : "in another environment"
    let text: String =
      "the replay passed, but diverged from the stored run \(reason). "
      + "Replay it on a machine like the original one, or run more seeds here."
    return Evidence.Item(.input, "replay", count: 0, need: .everyRun, gap: text)
  }

  /// When a replay's log first differs from the stored log, and the two lines. Nil if it does not, or if the stored log has no
  /// times.
  ///
  /// - Parameter isWhole: False for the log of a replay that has stopped early.
  package func firstDifference(in log: [LogLine], of nodes: [String], origin: Instant, isWhole: Bool)
    -> (time: Instant, lines: [String])?
  {
    let recording: Recording = stored.recording
    guard inputs != nil, recording.untimedLineCount == 0 else { return nil }
    let lead: Int = (stored.options["origin"]?.integer ?? 0) &- origin.nanoseconds
    func words(_ line: LogLine?, _ nodes: [String], beside other: LogLine?) -> String? {
      guard let line else { return nil }
      let text: String = line.text.visible(limit: 120, beside: other?.text)
      return "\(line.time.clock(beside: other?.time)), \(nodes[line.node]) | \(text)"
    }
    for index in 0..<(isWhole ? max(log.count, recording.marks.count) : log.count) {
      let before: LogLine? = recording.marks.dropFirst(index).first
      let now: LogLine? = log.dropFirst(index).first.map { (line: LogLine) -> LogLine in
        LogLine(time: Instant.zero + (line.time - origin), node: line.node, text: line.text)
      }
      // Eddy leaves out the middle of a very long log, and how much depends on the length.
      if !isWhole, before?.text.hasPrefix("…") == true { return nil }
      if let before, let now, before.text == now.text, recording.nodes[before.node] == nodes[now.node],
        RunDifference.isSame(before.time, now.time, lead: lead)
      {
        continue
      }
      let times: [Instant] = [before, now].compactMap { $0?.time }
      let sides: [String?] = [words(before, recording.nodes, beside: now), words(now, nodes, beside: before)]
      return (times.min() ?? Instant.zero, Self.lines("log line", sides))
    }
    return nil
  }

  private static func lines(_ noun: String, _ sides: [String?]) -> [String] {
    ["First differing \(noun):", "  stored:   \(sides[0] ?? "none")", "  replayed: \(sides[1] ?? "none")"]
  }

  /// Lines on the first message, operation, assertion or exit that differs, or else on the ends of the runs.
  private func firstDifferingEvent(of outcome: SimulationOutcome) -> [String] {
    var options: JSONObject = stored.options
    options["origin"] = JSONValue.integer(outcome.run.origin.nanoseconds)
    let before = Comparison.Run(
      name: "", recording: stored.recording, options: stored.options, results: .null)
    let now = Comparison.Run(
      name: "", recording: Recording(outcome.run, log: outcome.log), options: options, results: .null)
    let difference: RunDifference = Comparison(before, now).difference
    guard difference.isEmpty else { return Self.lines("event", difference.sides.map { $0.next }) }
    guard let inputs, let origin = stored.options["origin"]?.integer else { return [] }
    let ends: [Int] = [origin &+ inputs.end, outcome.run.now.nanoseconds]
    return ends[0] == ends[1] ? [] : Self.lines("event", ends.map { "the run ends after \($0) ns" })
  }

  /// The last lines of a replay.
  ///
  /// - Parameter isLast: False if the stored fault is tried at another call next, should this run pass.
  func conclusion(of outcome: SimulationOutcome, _ target: Target, isLast: Bool) -> [String] {
    if outcome.passes, !isLast { return [""] }
    let found: Differences = differences(in: target, outcome)
    let (changes, host) = (found.inputs, found.host)
    if addsCommands(to: outcome.plan) {
      return changes + [
        Diagnostic.note(
          .replayNotCompared,
          "--exec changes a run, so this replay is not compared with the stored run and is not 'latest'."
        ).line
      ]
    }
    if inputs?.interrupted != nil {
      let note = Diagnostic.note(
        .replayNotCompared, "the stored run was interrupted, so this replay is not compared with it.")
      return changes + [note.line]
    }
    let inLog = firstDifference(
      in: outcome.log, of: outcome.plan.options.nodes, origin: outcome.run.origin, isWhole: true)
    if matches(outcome) {
      let line: String? = inLog.map {
        "The replay has the digest of the stored run, but its log differs from \($0.time.seconds) on."
      }
      return changes + [line ?? "The replay matches the stored run."]
    }
    if stored.options[SuiteRunner.faultOption] != nil, stored.originalVerdict == false, outcome.passes,
      !changes.isEmpty
    {
      return changes + [
        "The stored failure did not occur, although its fault was injected.",
        "To try the other faults, run: \(outcome.plan.suiteCommand(with: []))",
      ]
    }
    var lines: [String] = changes + host
    if let doubt = stored.reproducibility?["reasons"]?[0]?["reason"]?.text {
      lines.append("The stored run was not reproducible: \(doubt.visible(limit: 200)).")
    }
    var reason: String = "An earlier version of Eddy stored the run, and seeds can change between versions."
    if let inputs {
      reason =
        inputs.digest == String(outcome.digest) ? "Its messages differ." : "Its digest was \(inputs.digest)."
    }
    if inputs != nil, lines.isEmpty { reason += " Neither the inputs nor the machine are known to differ." }
    lines += firstDifferingEvent(of: outcome)
    lines += inLog?.lines ?? []
    if stored.originalVerdict == false, outcome.passes {
      let result: String =
        "The stored failure did not occur. A change can also hide a bug, so run more seeds."
      // After a fix, another run is what the user hopes for.
      if found.areTheUsers {
        return lines + ["With these changes, the replay does NOT match the stored run.", result]
      }
      lines.append(result)
    }
    return lines + [
      Diagnostic.warning(.replayDiffers, "the replay does NOT match the stored run. \(reason)").line
    ]
  }
}

extension SimulationOutcome {
  fileprivate var passes: Bool { failure == nil && results.validity == .valid }
}
