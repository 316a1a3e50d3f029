package import EddyWire

extension JSONValue {
  /// An array of strings.
  package init(strings: [String]) { self = .array(strings.map { .string($0) }) }

  /// The strings among an array's elements; nil if the value is not an array.
  package var strings: [String]? {
    guard case .array(let elements) = self else { return nil }
    return elements.compactMap { if case .string(let string) = $0 { string } else { nil } }
  }
}

extension JSONValue {
  /// The content of a string; nil for other values.
  package var text: String? { if case .string(let text) = self { text } else { nil } }

  /// The elements of an array; none for other values.
  package var elements: [JSONValue] { if case .array(let elements) = self { elements } else { [] } }

  package var integer: Int? { if case .integer(let integer) = self { integer } else { nil } }

  /// An integer or a fraction; nil for other values.
  package var number: Double? {
    if case .double(let double) = self { double } else { integer.map(Double.init) }
  }
}
