import EddyHistory
import EddyVerdicts

extension Report {
  /// What may be a bug of `--suite`, as a story for the diagram.
  var suspicions: [(name: String, example: Anomaly.Example)] {
    recording.testRecord.commands.enumerated().compactMap { (index: Int, command: CommandRun) in
      guard let suspicion = command.suspicion else { return nil }
      var example = Anomaly.Example(suspicion.story, operations: [])
      (example.sighting, example.messages) = (.command(index), suspicion.messages)
      return (suspicion.name, example)
    }
  }

  /// The finding or suspicion of `--suite` that gives the run its verdict. It is the first story.
  var finding: Anomaly.Example? {
    guard failure == nil, let results else { return nil }
    guard let anomaly = results.anomalies.first else { return suspicions.first?.example }
    return anomaly.category == .suite ? anomaly.examples[0] : nil
  }
}

extension Markup {
  /// Writes a claim, and below it the evidence with the alignment of the console.
  mutating func finding(_ story: String) {
    let lines: [Substring] = story.split(separator: "\n").map { $0.trimmingPrefix("  ") }
    element("p") { $0.element("b", text: String(lines.first ?? "")) }
    guard lines.count > 1 else { return }
    element("pre", ["class": "evidence"], text: lines.dropFirst().joined(separator: "\n"))
  }
}
