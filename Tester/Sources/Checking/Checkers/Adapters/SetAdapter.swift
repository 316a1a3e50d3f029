package import EddyHistory
import EddyWire

/// A grow-only set.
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
      } else if invocation.givenValue?.arrayElements?.isEmpty == false, invocation.value != ok?.value {
        throw MalformedHistory(invocation, "the checker supports only one set, so a read takes no key")
      } else if let ok, ok.givenValue?.withText(\.isArray) == false {
        throw MalformedHistory(ok)
      }
    }
  }
}
