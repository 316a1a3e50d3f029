import EddyWire

/// A column of numbers in few characters: base64 of LEB128, seven bits per byte, the lowest first.
///
/// `Tester/Sources/Reporting/CAssets/run/columns.js` reads it.
struct NumberColumn {
  private(set) var count = 0
  private var bytes: [UInt8] = []

  /// The column as it is embedded.
  var text: String { bytes.base64 }

  /// Appends a number of at least 0.
  mutating func append(_ number: Int) {
    precondition(number >= 0, "a column has no negative numbers")
    count += 1
    var rest = number
    while rest > 127 {
      bytes.append(UInt8(rest & 127 | 128))
      rest >>= 7
    }
    bytes.append(UInt8(rest))
  }

  /// A number of either sign as one of at least 0, small if its magnitude is: 0, −1, 1, −2, … become 0, 1, 2, 3, ….
  static func unsigned(_ number: Int) -> Int { number >= 0 ? 2 * number : -2 * number - 1 }
}
