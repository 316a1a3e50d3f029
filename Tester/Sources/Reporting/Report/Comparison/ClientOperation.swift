import EddyHistory
import EddyTiming
import EddyVerdicts
import EddyWire

/// An operation as a client saw it: its request and its outcome.
struct ClientOperation {
  let invocation: Operation
  /// Nil if it never completed.
  let completion: Operation?

  /// The operations of a history, in the order of their invocations.
  static func list(_ history: History) -> [ClientOperation] {
    history.clientEntries.filter { $0.kind == .invoke }.map {
      ClientOperation(invocation: $0, completion: history.completion(of: $0))
    }
  }

  /// Whether both were asked for the same by the same process.
  func isInvoked(as other: ClientOperation) -> Bool { invocation.isSame(as: other.invocation) }

  /// Whether clients cannot tell the two apart, but for their times.
  func isSame(as other: ClientOperation) -> Bool {
    guard isInvoked(as: other) else { return false }
    switch (completion, other.completion) {
    case (let mine?, let its?): return mine.isSame(as: its)
    case (nil, nil): return true
    default: return false
    }
  }

  /// When a client could tell the operation from another one: at its completion if they were invoked alike.
  func time(isInvokedAlike: Bool) -> Instant {
    isInvokedAlike ? completion?.time ?? invocation.time : invocation.time
  }

  /// The operation as clauses, with its times.
  func words(beside other: ClientOperation?) -> String {
    let end =
      completion.map { "\($0.time.clock), \($0.clause(beside: other?.completion))" } ?? "it never completes"
    return "\(invocation.time.clock), \(invocation.clause(beside: other?.invocation)); \(end)"
  }
}

extension Operation {
  /// Whether two entries are the same, but for their times and indices.
  func isSame(as other: Operation) -> Bool {
    (process, kind, function, value) == (other.process, other.kind, other.function, other.value)
      && error == other.error
  }

  /// The entry as a clause, such as "process 0 invokes write 7 (history entry 0)".
  func clause(beside other: Operation?) -> String {
    let argument =
      value.map { " \($0.description.visible(limit: 80, beside: other?.value?.description))" } ?? ""
    let place = "history entry \(index)"
    guard case .client(let number) = process else {
      return "the nemesis: \(function.visible(limit: 60))\(argument) (\(place))"
    }
    let act = kind == .invoke ? "invokes" : "completes"
    let outcome = kind == .invoke ? "" : ", \(kind.rawValue)"
    let reason =
      error.map { ": \($0.description.visible(limit: 80, beside: other?.error?.description))" } ?? ""
    return "process \(number) \(act) \(function.visible(limit: 60))\(argument)\(outcome)\(reason) (\(place))"
  }
}
