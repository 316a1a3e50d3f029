package import EddyRecords
import EddyWire

extension Operation {
  /// The function with its argument and result, each of at most `limit` characters: `broadcast 7`, `read → [1,2]`. Of a
  /// transaction only the steps, with their results if it has some: `append 3 12, r 3 [10,11]`.
  package func label(_ completion: Operation?, limit: Int = 60) -> String {
    let result = completion?.kind == .ok && completion?.value != value ? completion?.value : nil
    if let steps = (result ?? value)?.steps { return steps.shortened(to: 2 * limit) }
    var text = function
    if let value, value != .null { text += " \(value.description.shortened(to: limit))" }
    if let result, result != .null { text += " → \(result.description.shortened(to: limit))" }
    return text
  }
}

extension History {
  /// What pictures call the operation with this invocation if a proof begins with it.
  package func blame(ofOperation invocation: Int) -> String {
    let completion = partner(of: invocation)
    return completion.map { error(of: $0)?.name == "net-timeout" } ?? true ? "no answer" : "wrong answer"
  }
}

extension RawJSON {
  /// The value for a reader: the steps of a transaction, or else its JSON.
  package var readable: String { steps ?? description }

  /// The steps of a transaction, such as `append 3 12, r 3 [10,11], r 4`, or of an operation of kafka; nil for any other value.
  ///
  /// A page has the steps of thousands of operations, so this is one pass over the text that only drops brackets, white space and
  /// nulls. It ends after more text than any label shows.
  package var steps: String? {
    withUnsafeBytes { bytes in
      let start = bytes.lazy.filter { $0 > UInt8(ascii: " ") }
      guard start.starts(with: "[[".utf8), Self.beginnings.contains(where: { start.starts(with: $0) }) else {
        return nil
      }
      var text: [UInt8] = []
      text.reserveCapacity(Self.stepsLimit)
      // `isName` holds while a step has had nothing but its function.
      var (depth, isName, isInString, isEscaped) = (0, false, false, false)
      for byte in bytes where text.count < Self.stepsLimit {
        let isQuote = byte == UInt8(ascii: "\"") && !isEscaped
        isEscaped = !isEscaped && byte == UInt8(ascii: "\\")
        if isQuote { isInString.toggle() }
        switch isQuote || isInString ? nil : Unicode.Scalar(byte) {
        case nil: if !(isQuote && isName) { text.append(byte) }
        case " ", "\t", "\n", "\r": break
        case "[", "{":
          depth += 1
          isName = depth == 2
          if depth > 2 { text.append(byte) }
        case "]", "}":
          if depth > 2 { text.append(byte) }
          if depth == 2, text.suffix(5).elementsEqual(" null".utf8) { text.removeLast(5) }
          depth -= 1
        case ",":
          isName = false
          if depth != 2 { text.append(byte) }
          if depth <= 2 { text.append(UInt8(ascii: " ")) }
        default: text.append(byte)
        }
      }
      return String(decoding: text, as: UTF8.self)
    }
  }

  private static let beginnings = stepFunctions.map { Array("[[\"\($0)\"".utf8) }
  private static let stepsLimit = 500
}
