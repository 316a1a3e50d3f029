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
