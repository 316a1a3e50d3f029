package import EddyHistory
import EddyWire

/// A `cas` whose error contradicts a write. The search for a linearization ignores failed operations, as Maelstrom's does.
///
/// Error 20 is wrong once the key has been written. Error 22 is wrong if the key certainly had the expected value: no other
/// write overlapped the last write, or the `cas`.
package struct WrongCASError {
  /// The completions of the `cas` and of the write.
  package let failure, write: Operation

  /// Whether the error says that the key does not exist.
  private var deniesKey: Bool { failure.error?.name == "key-does-not-exist" }

  private struct Register<Value> {
    /// The writes that may yet take effect. A write with an unknown outcome stays open.
    var openWrites = 0
    /// The invocation of the write that began last, unless another write was open then.
    var soleWrite: Int?
    /// The completion of the first successful write.
    var creation: Int?
    var mayBeDeleted = false
    /// The certain value, and the completion of its write.
    var known: (value: Value, write: Int)?
  }

  /// All wrong errors of a history, in order. O(length of the history).
  ///
  /// - Parameters:
  ///   - null: The value whose write deletes a key.
  ///   - arguments: Reads the invocation with this index. Only a `cas` has `from`.
  package static func all<Value: Hashable>(
    in history: History, null: Value,
    arguments: (_ invocation: Int, _ isCAS: Bool) -> (key: Value, from: Value?, to: Value)?
  ) -> [WrongCASError] {
    let isCAS = history.entryLabels.map { $0.function == "cas" }
    let isWrite = history.entryLabels.map { $0.function == "write" }
    let hasErrors: Bool = history.indices.lazy.map(history.outline).contains {
      $0.kind == .fail && $0.hasError && isCAS[$0.label]
    }
    guard hasErrors else { return [] }
    var registers: [Value: Register<Value>] = [:]
    var found: [WrongCASError] = []
    for index in history.indices {
      let entry = history.outline(of: index)
      guard entry.isClient, isCAS[entry.label] || isWrite[entry.label] else { continue }
      if entry.kind == .invoke, history.span(at: index).outcome == .fail { continue }
      let invocation = history.invocationIndex(of: index)
      guard entry.kind == .invoke || invocation < index,
        let request = arguments(invocation, isCAS[entry.label])
      else { continue }
      var register = registers[request.key] ?? Register<Value>()
      switch entry.kind {
      case .invoke:
        register.soleWrite = register.openWrites == 0 ? index : nil
        register.openWrites += 1
        register.known = nil
        if request.to == null { register.mayBeDeleted = true }
      case .ok:
        register.openWrites -= 1
        register.creation = register.creation ?? index
        if register.soleWrite == invocation { register.known = (request.to, index) }
      case .fail:
        if let from = request.from, let error = history.error(of: index),
          let write = refutation(of: error, expecting: from, register), write < invocation
        {
          found.append(WrongCASError(failure: history[index], write: history[write]))
        }
      case .info: break
      }
      registers[request.key] = register
    }
    return found
  }

  /// The write that contradicts an error, provided that it completed before the `cas` began.
  private static func refutation<Value: Equatable>(
    of error: OperationError, expecting value: Value, _ register: Register<Value>
  ) -> Int? {
    if error.name == "key-does-not-exist" { return register.mayBeDeleted ? nil : register.creation }
    guard let known = register.known, known.value == value, error.name == "precondition-failed" else {
      return nil
    }
    return known.write
  }

  package var example: Anomaly.Example {
    let (effect, rest) =
      deniesKey
      ? ("created the key", "")
      : ("stored the expected value", " No other write could have taken effect in between.")
    return Anomaly.Example(
      """
      The `cas` \(failure.shortValue) \(failure.whereAndWhen) failed with \(failure.error?.name ?? ""), but the \
      `\(write.function)` \(write.shortValue) \(write.whereAndWhen) had \(effect).\(rest)
      """, operations: [failure.index, write.index])
  }
}
