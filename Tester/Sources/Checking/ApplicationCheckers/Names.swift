import EddyHistory
import EddyWire

/// Numbers the accounts, locks, owners, messages or keys of a history from 0, in the order of their first occurrence.
struct Names {
  private var table = ByteTable()

  var count: Int { table.count }
  /// O(count).
  var all: [String] { (0..<count).map { table[$0] } }

  mutating func number(of name: String) -> Int { table.number(of: name) }

  func find(_ name: String) -> Int? { table.find(name) }

  /// The name, shortened to fit a sentence.
  subscript(number: Int) -> String { table[number].shortened(to: 80) }
}

extension RawJSON {
  /// The text by which values are compared. `7` and `"7"` have the same: keys of objects are strings, and so are the
  /// answers of many clients.
  var name: String {
    string ?? CanonicalJSON(self).json.description
  }
}

extension JSONValue {
  /// The name of a string or an integer; nil for other values.
  var label: String? { text ?? integer.map { String($0) } }

  /// An integer, also if it is written as `7.0` or `"7"`.
  var wholeNumber: Int? {
    integer ?? text.flatMap { Int($0) }
      ?? (number ?? text.flatMap { Double($0) }).flatMap { Int(exactly: $0) }
  }

  /// The value of the first of these keys that an object has, unless it is null.
  func member(_ keys: String...) -> JSONValue? { keys.lazy.compactMap { self[$0] }.first { $0 != .null } }
}
