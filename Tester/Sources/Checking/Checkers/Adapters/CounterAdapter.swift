package import EddyHistory
import EddyWire

/// A counter.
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
