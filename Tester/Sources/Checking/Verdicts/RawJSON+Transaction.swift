package import EddyHistory
package import EddyWire

// Transactions and lists in sentences, tables and figures.

extension Operation {
  /// The micro-operations, such as `append 3 12, r 3 [10,11]`; nil if the value is no transaction.
  ///
  /// Only an acknowledged transaction has results of reads. The reads of others are written as `r 3`.
  package var transactionText: String? { microOperations()?.joined(separator: ", ") }

  /// The text of each micro-operation; nil if the value is no transaction. A long list keeps its end.
  ///
  /// - Parameter isShown: Whether a long list keeps an element, by the place of the read and the element.
  package func microOperations(showing isShown: (Int, RawJSON) -> Bool = { _, _ in false }) -> [String]? {
    value?.stepParts?.enumerated().map { place, step in
      let isOpen = step.function == "r" && kind != .ok && step.arguments.last == .null
      let values = step.arguments.dropFirst().dropLast(isOpen ? 1 : 0).map { value in
        value.arrayElements?.abridged(separator: ",") { isShown(place, $0) } ?? value.excerpt
      }
      return ([step.function] + step.arguments.prefix(1).map(\.excerpt) + values).joined(separator: " ")
    }
  }
}

extension RawJSON {
  /// The steps of a transaction or of an operation of kafka; nil for any other value.
  fileprivate var stepParts: [(function: String, arguments: [RawJSON])]? {
    var reader = self.reader
    guard reader.peek() == .array, (try? reader.beginArray()) != nil else { return nil }
    var steps: [(function: String, arguments: [RawJSON])] = []
    while (try? reader.nextElement()) == true {
      guard let parts = (try? reader.readRaw())?.arrayElements, let function = parts.first?.decoded().text,
        Self.stepFunctions.contains(function),
        parts.count == 3 || parts.count < 3 && ["r", "poll"].contains(function)
      else { return nil }
      steps.append((function, Array(parts.dropFirst())))
    }
    return steps.isEmpty ? nil : steps
  }
}

extension [RawJSON] {
  /// The list in brackets. Of more than six elements it has the last three and those that matter, each with its
  /// predecessor: `[… 3, 4, … 9, 10, 15]`.
  package func abridged(separator: String = ", ", showing matters: (RawJSON) -> Bool) -> String {
    let isShown = indices.map { count <= 6 || $0 >= count - 3 || matters(self[$0]) || matters(self[$0 + 1]) }
    let texts = indices.filter { isShown[$0] }.map {
      ($0 > 0 && !isShown[$0 - 1] ? "… " : "") + self[$0].excerpt
    }
    return "[\(texts.joined(separator: separator))]"
  }
}
