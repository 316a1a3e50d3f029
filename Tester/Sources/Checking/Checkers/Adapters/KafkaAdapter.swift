package import EddyHistory
import EddyWire

package struct KafkaAdapter: HistoryAdapter {
  package init() {}

  package var functions: FunctionNames { .kafka }
  package var expected: String {
    #"`send` with [["send", key, message]], whose `ok` returns [["send", key, [offset, message]]]; `poll`, whose `ok` returns "#
      + #"[["poll", {key: [[offset, message], …]}]]; and `assign` with a list of keys"#
  }

  package func adapted(_ history: History, initial: InitialValues) throws(MalformedHistory) -> History {
    // The checker reads the last entry of each operation.
    let repeatsArguments = history.spans.allSatisfy { span in
      guard span.outcome != .ok, let end = span.completion else { return true }
      return history.repeatsValue(end) || history.rawValue(of: end) == history.rawValue(of: span.invocation)
    }
    if repeatsArguments, let same = renamed(history, ifAll: Self.fits) { return same }
    return try map(history) { (invocation, ok, _) throws(MalformedHistory) in
      guard Self.accessesLogs(invocation.function) else { return }
      if invocation.function == "poll", invocation.givenValue == nil {
        invocation.value = KafkaMicroOperation.encode()
      }
      for entry in [invocation] + (ok.map { [$0] } ?? []) {
        let names = entry.value?.arrayElements?.map { $0.arrayElements?.first?.string }
        guard let names, names.allSatisfy({ $0 == "send" || $0 == "poll" }),
          KafkaMicroOperation.list(entry.value).count == names.count
        else { throw MalformedHistory(entry) }
      }
    }
  }

  private static func accessesLogs(_ function: String) -> Bool {
    function == "send" || function == "poll" || function == "txn"
  }

  private static func fits(_ operation: OperationTexts) -> Bool {
    guard accessesLogs(operation.function) else { return true }
    return
      (operation.function == "poll" && !operation.hasArgument
      || operation.argument?.forEachElement(isStep) == true)
      && (!operation.isOK || operation.result?.forEachElement(isStep) == true)
  }

  private static func isStep(_ step: JSONText) -> Bool {
    guard let (name, second, third) = step.tuple else { return step.isSpelled(#"["poll"]"#) }
    if name.isSpelled(#""send""#) { return third.map(isRecord) ?? false }
    return name.isSpelled(#""poll""#) && second.forEachField { $0.forEachElement(isRecord) }
  }

  private static func isRecord(_ record: JSONText) -> Bool {
    !record.isArray || record.pair?.first.integer != nil
  }
}
