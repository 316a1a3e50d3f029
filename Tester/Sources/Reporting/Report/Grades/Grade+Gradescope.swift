import EddyHistory
import EddyWire

extension Grade {
  /// The `results.json` of a Gradescope autograder, with a test for each challenge. All formats are `text`, so that
  /// Gradescope interprets nothing that a student's program has printed.
  ///
  /// - Parameters:
  ///   - title: The plan's name.
  ///   - error: Why grading could not begin.
  package func gradescope(title: String, error: String? = nil) -> String {
    let seconds = runs.reduce(0) { $0 + $1.seconds }
    let output: String = error ?? "\(title): \(score) points"
    let json: JSONValue = [
      "extra_data": ["generator": "eddy grade"], "score": JSONValue(points),
      "execution_time": .integer(Int(seconds.rounded(.up))),
      "output": .string(output.visible), "output_format": "text",
      "test_output_format": "text", "test_name_format": "text",
      "tests": .array([self].challenges.map(gradescopeTest)),
    ]
    return json.prettyPrinted + "\n"
  }

  private func gradescopeTest(_ challenge: String) -> JSONValue {
    let part = part(for: challenge)
    let output = part.runs.map { run -> String in
      let replay = run.problem == nil || run.command.isEmpty ? nil : "replay: \(run.command)"
      let lines: [String?] = ["\(run.title): \(run.status)", run.problem, replay]
      return (lines.compactMap(\.self) + run.figures).joined(separator: "\n")
    }
    return [
      "name": .string(challenge.visibleOnOneLine), "score": JSONValue(part.points),
      "max_score": JSONValue(part.possible),
      "status": .string(tally(of: challenge).isPassed ? "passed" : "failed"),
      "output": .string(output.joined(separator: "\n\n").visible), "output_format": "text",
    ]
  }
}
