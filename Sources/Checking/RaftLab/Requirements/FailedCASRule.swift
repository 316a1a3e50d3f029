import EddyHistory
import EddyTiming
import EddyVerdicts
import EddyWire

/// Checks the errors of `cas`, which the linearizability checker ignores, as Maelstrom's does.
///
/// An error is wrong if the key's value was certain while the `cas` ran: no other write overlapped the last write, or the `cas`.
struct FailedCASRule {
  private struct Register {
    /// The writes that may yet take effect. A write with an unknown outcome stays open.
    var openWrites = 0
    /// The invocation of the write that began last, unless another write was open then.
    var soleWrite: Int?
    /// The completion of the first successful write.
    var creation: Int?
    /// The certain value, and the completion of its write.
    var known: (value: JSONValue, write: Int)?
  }

  /// O(length of the history).
  static func check(_ history: History) throws(RaftFinding) {
    var registers: [String: Register] = [:]
    for entry in history.clientEntries where entry.function == "write" || entry.function == "cas" {
      let span = history.span(at: history.invocationIndex(of: entry.index))
      guard let request = history[span.invocation].value?.decoded(), let key = request[0]?.description,
        let argument = request[1]
      else { continue }
      var register = registers[key] ?? Register()
      switch entry.kind {
      case .invoke where span.outcome != .fail:
        register.soleWrite = register.openWrites == 0 ? entry.index : nil
        register.openWrites += 1
        register.known = nil
      case .ok:
        register.openWrites -= 1
        register.creation = register.creation ?? entry.index
        let value = entry.function == "cas" ? argument[1] : argument
        if let value, register.soleWrite == span.invocation { register.known = (value, entry.index) }
      case .fail where entry.function == "cas":
        if let write = refutation(of: entry, expecting: argument[0], register), write < span.invocation {
          throw finding(entry, of: key, refutedBy: history[write])
        }
      default: break
      }
      registers[key] = register
    }
  }

  /// The write that contradicts an error, provided that it completed before the `cas` began.
  private static func refutation(of failure: Operation, expecting value: JSONValue?, _ register: Register)
    -> Int?
  {
    switch failure.error?.name {
    case "key-does-not-exist": register.creation
    case "precondition-failed" where register.known?.value == value: register.known?.write
    default: nil
    }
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
