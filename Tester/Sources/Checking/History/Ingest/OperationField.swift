/// A field of an operation, in any format.
enum OperationField: String {
  case type, value, key, process, node, time, error, final, index, client
  case function = "f"
  case jepsenFinal = "final?"
  /// Jepsen's mark of an `assign` that starts at the beginning of each log.
  case seeksBeginning = "seek-to-beginning?"
  /// What Maelstrom's kafka generator notes for itself.
  case unseen
  case pollTime = "poll-ms"
  /// The stack trace that Jepsen adds to an `error`.
  case exception

  // The other fields count only in the record of a whole call.

  case start, end, input, output
  /// Porcupine's names for `start`, `end` and `process`.
  case call, `return`
  case clientID = "clientid"
  /// What request logs call `f` and `type`.
  case op, status
  /// They stand for `f` and `process` only in a line that has no other field for those.
  case method, worker
  /// Whether the call has succeeded, and another name for `output`.
  case success, result

  /// Letter case is ignored. In the fields of a call, so are separators, as in `start_time` and `Client ID`.
  init?(name: String) {
    let lowercased: String = name.lowercased()
    guard let field = Self(rawValue: lowercased) ?? Self.aliases[lowercased.filter { !"_- ".contains($0) }]
    else { return nil }
    self = field
  }

  private static let aliases: [String: OperationField] = {
    var aliases: [String: OperationField] = [
      "startedat": .start, "endedat": .end, "finishedat": .end, "clientid": .clientID, "operation": .op,
      "function": .op, "outcome": .status,
    ]
    for suffix in ["time", "timestamp", "ts", "ms", "us", "ns"] {
      aliases["start" + suffix] = .start
      aliases["end" + suffix] = .end
    }
    return aliases
  }()

  /// The unit at the end of a name such as `start_ms`.
  static func unit(in name: String) -> String? {
    ["ms", "us", "ns"].first(where: name.lowercased().hasSuffix)
  }

  private static let outcomeWords: Set<Substring> = Set(
    """
    ok success successful succeeded fail failed failure err error errors errno exception status statuscode code rc state \
    outcome result res ret output response resp reason timeout timed timedout unknown aborted committed applied ack acked \
    swapped acquired done completed
    """.split(separator: " "))

  /// Whether an unknown field may say that a call failed, as `http_code`, `isOK` and `"level": "error"` may.
  static func mayBeOutcome(name: String, value: String) -> Bool {
    var spaced: String = ""
    for character in name {
      if character.isUppercase, spaced.last?.isLowercase == true { spaced.append(" ") }
      spaced.append(character)
    }
    let words: [Substring] = spaced.lowercased().split { !$0.isLetter }
    let isDuration: Bool = ["time", "ms", "us", "ns"].contains(words.last ?? "")
    return !isDuration && words.contains(where: outcomeWords.contains)
      || ["error", "warn", "warning", "fail", "failed", "failure", "timeout"].contains(value.lowercased())
  }

  /// Whether an object or a table with these fields is meant to hold whole calls.
  static func describeCall(_ fields: [OperationField?]) -> Bool {
    func has(_ some: OperationField...) -> Bool { some.contains { fields.contains($0) } }
    return (has(.start) || has(.call) && has(.return))
      && (has(.function, .op) || has(.method) && has(.key)
        || has(.value, .input) && has(.type, .status, .process, .clientID))
  }

  /// Whether they are the fields of a call that only `method` names. It needs no key, because a single register has none.
  static func describeRequest(_ fields: [OperationField?]) -> Bool {
    fields.contains(.method) && !fields.contains(.function) && !fields.contains(.op)
      && describeCall(fields + [.key])
  }
}
