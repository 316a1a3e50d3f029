import EddyHistory
package import EddyWire

extension RawJSON {
  /// The value's type in words, and the value of another type that a node may have made it from: nodes turn integers into
  /// strings and floating-point numbers, and strings into numbers. Nil if there is none.
  package var inOtherType: (type: String, original: RawJSON)? {
    switch decoded() {
    case .string(let text): (try? RawJSON(parsing: text)).map { ("a string", $0) }
    case .double(let number): Int(exactly: number).map { ("a floating-point number", RawJSON($0)) }
    case .integer: ("an integer", RawJSON(string: description))
    default: nil
    }
  }
}
