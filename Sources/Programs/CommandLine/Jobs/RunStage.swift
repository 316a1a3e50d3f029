import EddyWire

/// What a job with a single run reports while it runs: whether its nodes do. Only their time is bounded.
enum RunStage {
  case nodesStarted
  case nodesEnded
  /// The run is not valid, and is repeated with changes to find its causes.
  case repeating(Finding)

  /// What is known of a run before it is repeated.
  struct Finding {
    /// Why the run is not valid.
    var explanation: String
    /// The command that repeats it.
    var command: String
  }

  var json: String {
    let object: JSONValue =
      switch self {
      case .nodesStarted: ["stage": "started"]
      case .nodesEnded: ["stage": "ended"]
      case .repeating(let finding):
        [
          "stage": "repeating", "explanation": .string(finding.explanation),
          "command": .string(finding.command),
        ]
      }
    return object.description
  }

  /// Reads what ``json`` has written; nil for anything else.
  init?(_ fields: JSONFields) {
    switch fields.text("stage") {
    case "started": self = .nodesStarted
    case "ended": self = .nodesEnded
    case "repeating":
      guard let explanation = fields.text("explanation"), let command = fields.text("command") else {
        return nil
      }
      self = .repeating(Finding(explanation: explanation, command: command))
    default: return nil
    }
  }
}

extension LogFlags {
  /// Tells the process whose job this is, if there is one.
  func pass(_ stage: RunStage) { if batch { Console().pass(stage.json) } }

  /// Calls `body`, which runs nodes, and tells when that begins and ends.
  func timing<Value>(_ body: () throws -> Value) rethrows -> Value {
    pass(.nodesStarted)
    defer { pass(.nodesEnded) }
    return try body()
  }
}
