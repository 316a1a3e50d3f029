import EddyHistory
import EddyNetwork
import EddyTiming
package import EddyWire

/// Two runs side by side on a page: verdicts, commands, the options that differ, and both diagrams around the first
/// difference, at one scale.
package struct Comparison: Sendable {
  /// A stored run.
  package struct Run: Sendable {
    /// The run's name: its directory.
    package let name: String
    package let recording: Recording
    /// The members of `options.json`.
    package let options: JSONObject
    /// `results.json`; null if there is none.
    package let results: JSONValue

    package init(name: String, recording: Recording, options: JSONObject, results: JSONValue) {
      self.name = name
      self.recording = recording
      self.options = options
      self.results = results
    }

    /// Whether the run was simulated: then its options have the command that repeats it, or its clock began at 0.
    fileprivate var isSimulated: Bool { options["replay"] != nil || options["origin"] == 0 }

    /// The numbers of the messages that `--delay` delivered later: those of `1042:250,7-9:20` are 1042, and 7 to 9.
    fileprivate var delayed: [ClosedRange<Int>] {
      guard case .string(let text)? = options["delay"] else { return [] }
      return text.split(separator: ",").compactMap { part -> ClosedRange<Int>? in
        let bounds = part.prefix { $0 != ":" }.split(separator: "-").compactMap { Int($0) }
        guard let first = bounds.first, let last = bounds.last, first <= last else { return nil }
        return first...last
      }
    }
  }

  /// Where the runs part.
  package let difference: RunDifference
  let runs: [Run]

  /// Compares two runs. O(n log n) in their messages and entries.
  package init(_ first: Run, _ second: Run) {
    runs = [first, second]
    let origins: [Int] = [first, second].map { $0.options["origin"]?.integer ?? 0 }
    difference =
      first.isSimulated && second.isSimulated
      ? RunDifference(
        RunSteps(first.recording, delayed: first.delayed),
        RunSteps(second.recording, delayed: second.delayed),
        lead: origins[0] &- origins[1])
      : RunDifference(ofClients: first.recording, second.recording)
  }

  /// The page, which needs no other file.
  package var html: String { ComparisonReport(self).html }

  /// The names and the texts of the options that are not the same in both, in order of their names. Those that say
  /// what happened, rather than what was asked for, are left out.
  var differingOptions: [(name: String, texts: [String])] {
    let names = runs.flatMap { $0.options.keys }.uniqued().sorted()
    let outcomes = [
      "replay", "origin", "aborted", "abort-cause", "notes", "event-lines", "history-lines", "raft-trace",
    ]
    return names.filter { !outcomes.contains($0) }.compactMap { name in
      let values = runs.map { $0.options[name] }
      guard values[0] != values[1] else { return nil }
      return (name, values.map { $0.map(Self.text) ?? "–" })
    }
  }

  private static func text(_ value: JSONValue) -> String {
    if case .string(let text) = value { text } else { value.description }
  }

  // MARK: The part that is drawn

  /// The number of messages drawn before the difference, and after it.
  private static let shown = (before: 30, after: 45)
  /// The largest number of messages in a diagram: with more it would have another scale.
  static let limit = 200

  /// The time that both diagrams show.
  var window: (from: Instant, to: Instant) {
    let time = difference.time ?? .zero
    let before = runs[0].recording.messages.filter { $0.sent <= time }.suffix(Self.shown.before)
    let ends = runs.map { run in
      run.recording.messages.lazy.filter { $0.sent > time }.prefix(Self.shown.after).map(\.sent).max() ?? time
    }
    return (before.map(\.sent).min() ?? time, max(ends[0], ends[1], time + .milliseconds(1)))
  }
}
