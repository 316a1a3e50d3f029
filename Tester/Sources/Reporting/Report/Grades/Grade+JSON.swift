import EddyHistory
package import EddyWire

/// A grade as a submission of `grades.json`.
extension Grade {
  package var json: JSONObject {
    var object: JSONObject = [
      "submission": .string(submission), "points": JSONValue(points), "possible": JSONValue(possible),
      "runs": .array(runs.map { .object($0.json) }),
    ]
    object["path"] = path.map { .string($0) }
    object["plan-digest"] = planDigest.map { .string($0) }
    if isOfOtherPlan { object["other-plan"] = true }
    return object
  }

  /// Reads what ``json`` has written; nil for anything else.
  package init?(_ json: JSONValue) {
    guard let submission = json["submission"]?.text, case .array(let all)? = json["runs"] else { return nil }
    let runs = all.compactMap { Run($0) }
    guard runs.count == all.count else { return nil }
    self.init(
      submission: submission, runs: runs, path: json["path"]?.text, planDigest: json["plan-digest"]?.text)
  }
}

extension Grade.Run {
  fileprivate var json: JSONObject {
    var object: JSONObject = [
      "challenge": .string(challenge), "seed": seed.map { .string("\($0)") } ?? .null,
      "passed": .bool(problem == nil),
      "points": JSONValue(problem == nil ? points : 0), "possible": JSONValue(points),
      "figures": JSONValue(strings: figures), "seconds": JSONValue(seconds), "command": .string(command),
    ]
    object["status"] = .string(status)
    object["problem"] = problem.map { .string($0) }
    object["page"] = page.map { .string($0) }
    return object
  }

  fileprivate init?(_ json: JSONValue) {
    let seed = json["seed"]?.text.flatMap { UInt64($0) }
    guard let challenge = json["challenge"]?.text, seed != nil || json["seed"] == JSONValue.null,
      let points = json["possible"]?.number, (0...1e6).contains(points),
      let seconds = json["seconds"]?.number, (0...1e9).contains(seconds), let command = json["command"]?.text
    else { return nil }
    self.init(
      challenge: challenge, seed: seed, points: points, problem: json["problem"]?.text, command: command,
      seconds: seconds)
    figures = json["figures"]?.strings ?? []
    obstacle = json["status"]?.text.flatMap { Grade.Obstacle(rawValue: $0) }
    page = json["page"]?.text
  }
}
