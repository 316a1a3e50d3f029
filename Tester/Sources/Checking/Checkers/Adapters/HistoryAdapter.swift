package import EddyHistory
import EddyWire

/// Converts the ways in which people write operations into the form that a checker reads.
package protocol HistoryAdapter: Sendable {
  var functions: FunctionNames { get }
  /// The operations in words, to follow "expects".
  var expected: String { get }

  /// The history as the checker reads it. Each entry keeps its index.
  ///
  /// - Throws: The entry that does not fit, with a reason that follows a colon, or an empty reason.
  func adapted(_ history: History, initial: InitialValues) throws(MalformedHistory) -> History
  /// A sentence for each anomaly, on how its explanation shows initial values; nil for none.
  func remark(initial: InitialValues) -> String?
}

/// The values of an operation, without copying them.
struct OperationTexts {
  /// The checker's name for the function.
  let function: String
  let argument: JSONText?
  /// The value of an `ok` completion.
  let result: JSONText?
  let isOK: Bool

  var hasArgument: Bool { argument?.isNull == false }
}

extension MalformedHistory {
  init(_ entry: Operation, _ reason: String = "") { self.init(reason, entry: entry.index) }
}

extension HistoryAdapter {
  package func remark(initial: InitialValues) -> String? { nil }

  /// The history with the checker's names of functions, if no value has to change; else nil.
  ///
  /// Most histories are already in the checker's form, and copying a million operations takes longer than checking them.
  ///
  /// - Parameter fits: Whether the checker can read an operation as it is. It may reject an operation that fits.
  func renamed(_ history: History, ifAll fits: (OperationTexts) -> Bool) -> History? {
    let names = functions.functions(ofLabelsIn: history)
    for index in history.indices {
      let entry = history.outline(of: index)
      guard entry.isClient, entry.kind == .invoke || entry.partner == nil else { continue }
      guard entry.kind == .invoke, let function = names[entry.label] else { return nil }
      let ok = entry.partner.flatMap { history.outline(of: $0).kind == .ok ? $0 : nil }
      let isFitting = history.withValue(of: index) { argument in
        guard let ok, !history.repeatsValue(ok) else {
          return fits(
            OperationTexts(
              function: function, argument: argument, result: ok == nil ? nil : argument, isOK: ok != nil))
        }
        return history.withValue(of: ok) {
          fits(OperationTexts(function: function, argument: argument, result: $0, isOK: true))
        }
      }
      guard isFitting else { return nil }
    }
    let labels = history.entryLabels
    guard zip(labels, names).contains(where: { $0.function != $1 ?? $0.function }) else { return history }
    return history.renamingFunctions(to: zip(labels, names).map { $1 ?? $0.function })
  }

  /// A copy of the history with the checker's names of functions and with other values.
  ///
  /// - Parameter change: Gets an invocation, its completion if that is `ok`, and the function as it was written. Other
  ///   completions get the invocation's value.
  func map(
    _ history: History, _ change: (inout Operation, inout Operation?, String) throws(MalformedHistory) -> Void
  ) throws(MalformedHistory) -> History {
    let names = functions.functions(ofLabelsIn: history)
    let written = history.entryLabels.map { $0.function.lowercased() }
    var adapted = History()
    var completions: [Int: Operation] = [:]
    for index in history.indices {
      let outline = history.outline(of: index)
      var entry = (outline.kind == .invoke ? nil : completions.removeValue(forKey: index)) ?? history[index]
      if outline.isClient, outline.kind != .invoke, outline.partner == nil {
        throw MalformedHistory(entry, "it has no matching invocation")
      }
      if outline.isClient, outline.kind == .invoke {
        guard let function = names[outline.label] else { throw MalformedHistory(entry) }
        entry.function = function
        var end = history.completion(of: entry)
        end?.function = function
        var ok = end?.kind == .ok ? end : nil
        try change(&entry, &ok, written[outline.label])
        end?.value = entry.value
        if let end = ok ?? end { completions[end.index] = end }
      }
      _ = adapted.add(entry)
    }
    adapted.source = history.source
    return adapted
  }
}

extension Operation {
  /// The value, unless it is `null`.
  var givenValue: RawJSON? { value.flatMap { $0 == .null ? nil : $0 } }
}
