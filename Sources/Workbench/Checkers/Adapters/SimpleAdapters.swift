package import EddyHistory
import EddyWire

/// One function with any values.
package struct PlainAdapter: HistoryAdapter {
  package let functions: FunctionNames
  package let expected: String

  /// - Parameter result: The value of a completion, in words.
  package init(function: String, result: String) {
    functions = FunctionNames(function)
    expected = "`\(function)`, whose `ok` returns \(result)"
  }

  package func adapted(_ history: History, initial: InitialValues) throws(MalformedHistory) -> History {
    if let same = renamed(history, ifAll: { !$0.isOK || $0.hasArgument || $0.result?.isNull == false }) {
      return same
    }
    return try map(history) { (invocation, ok, _) throws(MalformedHistory) in
      if let ok, ok.givenValue == nil, invocation.givenValue == nil {
        throw MalformedHistory(ok, "it has no value")
      }
    }
  }
}

package struct SetAdapter: HistoryAdapter {
  private let add: String

  package init(add: String) { self.add = add }

  package var functions: FunctionNames { .set(add: add) }
  package var expected: String {
    "`\(add)` with an element, and `read`, whose `ok` returns the list of all elements"
  }

  package func adapted(_ history: History, initial: InitialValues) throws(MalformedHistory) -> History {
    let same = renamed(history) {
      $0.function == add
        ? $0.hasArgument : !$0.hasArgument && ($0.result.map { $0.isArray || $0.isNull } ?? true)
    }
    if let same { return same }
    return try map(history) { (invocation, ok, _) throws(MalformedHistory) in
      if invocation.function == add {
        guard invocation.givenValue != nil else { throw MalformedHistory(invocation, "it has no value") }
      } else if invocation.givenValue?.arrayElements?.isEmpty == false {
        throw MalformedHistory(invocation, "the checker supports only one set, so a read takes no key")
      } else if let ok, ok.givenValue?.withText(\.isArray) == false {
        throw MalformedHistory(ok)
      }
    }
  }
}

package struct CounterAdapter: HistoryAdapter {
  package init() {}

  package var functions: FunctionNames { .counter }
  package var expected: String { "`add` with a whole number, and `read`, whose `ok` returns the sum" }

  package func adapted(_ history: History, initial: InitialValues) throws(MalformedHistory) -> History {
    let same = renamed(history) {
      $0.function == "add" ? $0.argument?.integer != nil : !$0.isOK || $0.result?.integer != nil
    }
    if let same { return same }
    return try map(history) { (invocation, ok, _) throws(MalformedHistory) in
      // A counter that nothing was added to may be missing.
      if invocation.function == "read", ok?.value == .null { ok?.value = RawJSON(0) }
      guard let entry = invocation.function == "add" ? invocation : ok else { return }
      guard entry.integer != nil else { throw MalformedHistory(entry) }
    }
  }
}
