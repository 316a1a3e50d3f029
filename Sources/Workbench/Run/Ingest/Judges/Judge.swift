import EddyCheckers
import EddyHistory
import EddyTiming
import EddyWire

/// A checker for histories that people write: it brings them into the checker's form, and gives no verdict that rests on
/// a guess.
struct Judge: Checker {
  let name: String
  let form: (any HistoryForm)?
  let checker: any Checker
  let initial: InitialValues
  /// Whether the verdict depends on which operations are those of one client.
  let needsClients: Bool

  func check(_ history: History) -> CheckResult {
    if let doubt = doubt(about: history) { return CheckResult(.unknown, reason: doubt) }
    guard history.spans.contains(where: { $0.outcome == .ok }) else {
      return CheckResult(.unknown, reason: lack(in: history))
    }
    var judged = history
    do throws(Misfit) {
      if let form { judged = try form.rewritten(history, initial: initial) }
    } catch {
      return CheckResult(.unknown, reason: explain(error, in: history))
    }
    var result = checker.check(judged)
    if result.validity == .invalid, form?.needsFinalOperations == true, judged.endsEarly {
      result = Results(history: judged, workload: Known(result: result)).ofCutHistory.workload
    }
    result.anomalies = result.anomalies.map {
      $0.remarking(form?.remark(on: $0.examples[0].explanation, initial: initial))
    }
    return doubt(about: result, in: history).map { CheckResult(.unknown, reason: $0) } ?? result
  }

  private struct Known: Checker {
    let result: CheckResult

    func check(_ history: History) -> CheckResult { result }
  }

  /// Why the history may not be what has happened; nil if it is.
  private func doubt(about history: History) -> String? {
    let sentences = LineDoubt.unusable.entries(in: history).compactMap { $0.value?.decoded().text }
    guard sentences.isEmpty else {
      let lines = sentences.count.counted("`eddy_operation` line")
      return
        "\(lines) could not be used, so the history is not judged. \(sentences.prefix(3).joined(separator: " "))"
    }
    guard needsClients, let mixed = LineDoubt.mixedClients.entries(in: history).first else { return nil }
    return
      "\(name) must know which operations are those of one client, but \(mixed.value?.decoded().text ?? "")"
  }

  /// Why the anomalies may come from the order that lines of the same time were given; nil if one does not.
  private func doubt(about result: CheckResult, in history: History) -> String? {
    let times = Set(LineDoubt.sameTime.entries(in: history).map(\.time))
    guard result.validity == .invalid, !times.isEmpty else { return nil }
    let found = result.anomalies.flatMap(\.examples).map { example in
      let spans = example.operations.map(history.invocationIndex).uniqued().map(history.span)
      return spans.first { first in
        first.end.map(times.contains) == true
          && spans.contains { $0.start == first.end && $0.invocation != first.invocation }
      }?.end
    }
    guard let first = found.first, let time = first, !found.contains(nil) else { return nil }
    return
      "the operations contradict each other in the order that was tried, but several lines have the same time, "
      + "\(time.seconds), and may have had another order. Take \"time\" from a finer clock."
  }

  private func lack(in history: History) -> String {
    guard history.invocationCount == 0 else {
      return
        "none of \(history.invocationCount.counted("operation")) succeeded, so \(name) had nothing to judge."
    }
    return """
      \(name) got no operation. Before each one write a line such as \
      {"eddy_operation": {"type": "invoke", "f": …, "value": …}} to sdk.jsonl in $ANTITHESIS_OUTPUT_DIR, or send that event \
      with an SDK; after it the same with the type "ok", "fail" or "info".
      """ + (form.map { " \(name) takes \($0.expected)." } ?? "")
  }

  private func explain(_ misfit: Misfit, in history: History) -> String {
    let others = JudgeRegistry.names(knowing: history.clientFunctions)
    let hint = others.contains(name) ? [] : others
    return
      "the \(history[misfit.entry].sentence) does not fit \(name)\(misfit.reason.map { ": \($0)" } ?? ""). "
      + "\(name) takes \(form?.expected ?? "")."
      + (hint.isEmpty ? "" : " These functions are those of \(hint.enumerated(limit: 6)).")
  }
}
