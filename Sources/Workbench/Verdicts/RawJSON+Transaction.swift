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
    guard let steps = value?.arrayElements, !steps.isEmpty else { return nil }
    var texts: [String] = []
    for (place, step) in steps.enumerated() {
      guard let parts = step.arrayElements, let name = try? parts.first?.decoded(as: String.self),
        name == "r" && parts.count == 2 || ["r", "w", "append"].contains(name) && parts.count == 3
      else { return nil }
      let isOpen = name == "r" && kind != .ok && parts.last == .null
      let value = parts.dropFirst(isOpen ? 3 : 2).map { value in
        value.arrayElements?.abridged(separator: ",") { isShown(place, $0) } ?? value.excerpt
      }
      texts.append(([name, parts[1].excerpt] + value).joined(separator: " "))
    }
    return texts
  }
}

extension RawJSON {
  /// The elements of an array; nil for other values.
  fileprivate var arrayElements: [RawJSON]? {
    var reader = self.reader
    return try? reader.readArray { (reader) throws(JSONError) in try reader.readRaw() }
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
