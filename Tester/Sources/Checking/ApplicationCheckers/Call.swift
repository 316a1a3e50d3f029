import EddyHistory
import EddyTiming
import EddyVerdicts
import EddyWire

/// A client's operation: its invocation with its completion.
///
/// An operation whose outcome is unknown may take effect at any time after its invocation, or never.
struct Call {
  let calls: Calls
  let span: OperationSpan

  /// The index of the invocation.
  var start: Int { span.invocation }
  /// The index by which it has taken effect or failed; `Int.max` if the outcome is unknown.
  var end: Int { span.outcome == .info ? .max : entry }
  /// The index of its last entry, which explanations cite.
  var entry: Int { span.completion ?? start }
  var outcome: Operation.Kind { span.outcome }
  /// The checker's name for the function.
  var function: String { calls.functions[span.label] ?? writtenFunction }
  var writtenFunction: String { calls.history.entryLabels[span.label].function }
  var isFinal: Bool { calls.history.outline(of: start).isFinal || calls.history.outline(of: entry).isFinal }

  /// The client that made the operation; see `History.client(of:)`.
  var client: Int { calls.history.client(of: start) }

  /// The value of the invocation; null if it has none.
  var argument: RawJSON { calls.history.rawValue(of: start) ?? .null }
  /// The value of the completion; null if it has none or the operation did not succeed.
  var result: RawJSON { outcome == .ok ? calls.history.rawValue(of: entry) ?? .null : .null }

  /// Client, node, times and index, such as "by process 2 on n1 from 1.200 s to 1.304 s (operation 17)".
  var place: String {
    let history = calls.history
    let node = history.entryLabels[span.label].node.map { " on \($0)" } ?? ""
    let (began, ended) = (span.start.seconds, outcome == .info ? nil : span.end?.seconds)
    let times = ended.map { $0 == began ? "at \(began)" : "from \(began) to \($0)" } ?? "starting at \(began)"
    return
      "by \(history.name(ofClient: client))\(node)\(history.hasTimes ? " \(times)" : "") (operation \(entry))"
  }

  /// The function and the place.
  var sentence: String { "`\(writtenFunction)` \(place)" }
}

/// The operations of a history. An operation is identified by the index of its invocation.
///
/// It is a class so that a ``Call`` holds one reference instead of a copy of the history.
final class Calls {
  let history: History
  private let names: FunctionNames
  /// By label.
  fileprivate let functions: [String?]

  init(_ history: History, _ names: FunctionNames) {
    self.history = history
    self.names = names
    functions = names.functions(ofLabelsIn: history)
  }

  subscript(start: Int) -> Call { Call(calls: self, span: history.span(at: start)) }

  /// Calls `body` with each operation, in the order of the invocations.
  ///
  /// - Throws: If an operation has an unknown function or no invocation.
  func each(_ body: (Call) throws(MalformedHistory) -> Void) throws(MalformedHistory) {
    for index in history.indices {
      let entry = history.outline(of: index)
      guard entry.isClient, entry.kind == .invoke || entry.partner == nil else { continue }
      guard entry.kind == .invoke else {
        let completion = history[index]
        throw MalformedHistory(
          "the `\(completion.function)` \(completion.whereAndWhen) completes an operation that was not invoked. "
            + "Record each operation as an `invoke` entry followed by an `ok`, `fail` or `info` entry.",
          entry: index)
      }
      let call = self[index]
      guard functions[entry.label] != nil else {
        let known = names.all.map { "`\($0)`" }.enumerated(limit: .max)
        throw MalformedHistory(
          "the \(call.sentence) is not supported by this checker. The supported functions are \(known).",
          entry: call.entry)
      }
      try body(call)
    }
  }
}

extension MalformedHistory {
  /// An operation whose value has another form than `expected`.
  init(_ call: Call, has value: RawJSON, expected: String) {
    self.init(
      "the \(call.sentence) has the value \(value.excerpt). Expected: \(expected).", entry: call.entry)
  }
}

extension CheckResult {
  /// Invalid if there are anomalies; else unknown if the history lacks something, and valid if it does not.
  init(anomalies: [Anomaly], details: JSONObject, lack: String?, remark: Diagnostic? = nil) {
    self.init(
      !anomalies.isEmpty ? .invalid : lack == nil ? .valid : .unknown, details: details, anomalies: anomalies,
      reason: lack)
    self.note = remark
  }
}
