import EddyHistory
import EddyTiming
import EddyVerdicts
import EddyWire

/// Explains a `WrongCASError` in terms of Raft.
struct FailedCASRule {
  /// O(length of the history).
  static func check(_ history: History) throws(RaftFinding) {
    func arguments(_ invocation: Int, _ isCAS: Bool) -> (key: JSONValue, from: JSONValue?, to: JSONValue)? {
      guard let request = history.rawValue(of: invocation)?.decoded(), let key = request[0],
        let value = request[1]
      else { return nil }
      guard isCAS else { return (key, Optional<JSONValue>.none, value) }
      guard let to = value[1] else { return nil }
      return (key, value[0], to)
    }
    guard let wrong = WrongCASError.all(in: history, null: JSONValue.null, arguments: arguments).first else {
      return
    }
    let key = arguments(history.invocationIndex(of: wrong.failure.index), true)?.key.description ?? ""
    throw finding(wrong.failure, of: key, refutedBy: wrong.write)
  }

  private static func finding(_ failure: Operation, of key: String, refutedBy write: Operation) -> RaftFinding
  {
    let argument = write.value?.decoded()[1]
    let value = (write.function == "cas" ? argument?[1] : argument) ?? .null
    let isMissing = failure.error?.name == "key-does-not-exist"
    return RaftFinding(
      "wrong-error",
      "\(failure.node ?? "A node") rejected a `cas` on key \(key) with \(failure.error?.name ?? "") at \(failure.time.seconds), but "
        + "\(isMissing ? "the value" : "the expected value") \(value) had been written at \(write.time.seconds).",
      isMissing ? nil : "No other write could have taken effect in between.",
      question: (isMissing ? "How does the node test whether a key exists? " : "")
        + "Is a `cas` decided when its entry is applied, and does the client get the result of its own entry?"
    ).citing([failure.index, write.index])
  }
}
