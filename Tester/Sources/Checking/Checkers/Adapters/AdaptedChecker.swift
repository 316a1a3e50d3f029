package import EddyHistory
import EddyTiming
import EddyWire

/// A checker for histories that people write. It brings them into the form that the inner checker reads, and gives no
/// verdict that rests on a guess about the input.
package struct AdaptedChecker: Checker {
  /// When the verdict depends on how much time has passed, and not only on the order of operations.
  package enum TimeUse: Sendable {
    case never
    /// Only if no read is marked as final.
    case forFinalReads
    case always
  }

  let name: String
  let adapter: (any HistoryAdapter)?
  let checker: any Checker
  let initial: InitialValues
  /// Whether the verdict depends on which operations belong to one client.
  let needsClients: Bool
  /// Whether it depends on which operations ended before others began.
  let needsRealTime: Bool
  let timeUse: TimeUse
  /// Returns the names of the checkers that understand some functions.
  let alternatives: @Sendable (Set<String>) -> [String]

  package init(
    name: String, adapter: (any HistoryAdapter)?, checker: any Checker, initial: InitialValues,
    needsClients: Bool, needsRealTime: Bool,
    timeUse: TimeUse, alternatives: @escaping @Sendable (Set<String>) -> [String]
  ) {
    self.name = name
    self.adapter = adapter
    self.checker = checker
    self.initial = initial
    self.needsClients = needsClients
    self.needsRealTime = needsRealTime
    self.timeUse = timeUse
    self.alternatives = alternatives
  }

  package func check(_ history: History) -> CheckResult {
    if let (cause, reason) = reasonNotToCheck(history) { return CheckResult.unknown(reason, cause: cause) }
    var result: CheckResult = adaptedResult(of: history)
    if let reason = reasonToDistrustTimes(result, in: history) {
      return CheckResult.unknown(reason, cause: "order")
    }
    if result.validity == .valid, needsRealTime {
      let clock = ClockResolution(of: history)
      if let reason = clock.reasonForDoubt { return CheckResult.unknown(reason, cause: "clock") }
      result.note = result.note ?? clock.note
    }
    guard result.validity == .invalid else {
      let hasSuccess = history.spans.contains { $0.outcome == .ok }
      let cause = history.invocationCount == 0 ? "none" : "none-ok"
      return hasSuccess ? result : CheckResult.unknown(lack(in: history), cause: cause)
    }
    result.anomalies = result.anomalies.map { $0.remarking(adapter?.remark(initial: initial)) }
    return reasonToDistrustOrder(in: history).map { CheckResult.unknown($0, cause: "order") }
      ?? result
  }

  /// The result on the entries in the order that they have.
  func adaptedResult(of history: History) -> CheckResult {
    MalformedHistory.catching(in: history) { () throws(MalformedHistory) in
      let adapted = try adapted(history)
      return checkingTimeUnit(self.result(of: adapted), of: adapted)
    }
  }

  /// The inner checker's result on a history in its form.
  func result(of history: History) -> CheckResult {
    let result = checker.check(history)
    let isCut = result.validity == .invalid && timeUse == .forFinalReads && history.endsEarly
    return isCut ? Results.withoutFinalReads(result) : result
  }

  private func adapted(_ history: History) throws(MalformedHistory) -> History {
    guard let adapter else { return history }
    do {
      return try adapter.adapted(history, initial: initial)
    } catch {
      let others = alternatives(history.clientFunctions)
      let hint =
        others.isEmpty || others.contains(name)
        ? "" : " Your operation names match --check \(others.enumerated(limit: 6, conjunction: "or"))."
      throw MalformedHistory(
        "the \(error.entry.map { history[$0].sentence } ?? "history") does not fit the \(name) checker"
          + "\(error.reason.isEmpty ? "" : ": \(error.reason)"). The checker expects \(adapter.expected).\(hint)",
        entry: error.entry)
    }
  }

  /// Why the history may not be what has happened; nil if it is.
  private func reasonNotToCheck(_ history: History) -> (cause: String, reason: String)? {
    if case let files = LineAmbiguity.missingInput.sentences(in: history), !files.isEmpty {
      return (
        "missing",
        "operations are missing, so the history was not checked. \(files.prefix(3).joined(separator: " "))"
      )
    }
    if case let lines = LineAmbiguity.unusable.sentences(in: history), !lines.isEmpty {
      return (
        "unusable",
        "\(lines.count.counted(history.source.files.isEmpty ? "`eddy_operation` line" : "line")) could not be used, so the history was not checked. "
          + lines.prefix(3).joined(separator: " ")
      )
    }
    guard needsClients, let mixed = LineAmbiguity.mixedClients.sentences(in: history).first else {
      return nil
    }
    return ("mixed", "the \(name) checker must know which client ran each operation, but \(mixed)")
  }

  private func lack(in history: History) -> String {
    guard history.invocationCount == 0 else {
      return
        "none of \(history.invocationCount.counted("operation")) succeeded, so the \(name) checker had nothing to check."
    }
    let advice: String =
      history.source.files.isEmpty
      ? """
      Before each operation, write a line such as {"eddy_operation": {"type": "invoke", "f": …, "value": …}} to \
      $ANTITHESIS_OUTPUT_DIR/sdk.jsonl, or send that event with an SDK. After the operation, write the same line \
      with the type "ok", "fail" or "info".
      """
      : """
      Each operation needs one record with "start" and "end", or one with the type "invoke" and another with the \
      type "ok", "fail" or "info".
      """
    return "the \(name) checker received no operations. \(advice)"
      + (adapter.map { " The checker expects \($0.expected)." } ?? "")
  }
}
