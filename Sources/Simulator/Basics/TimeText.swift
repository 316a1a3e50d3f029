import EddyTiming

/// Reads the times of flags and of Compose files.
package enum TimeText {
  private static let units: [Substring: Double] = [
    "ns": 1, "us": 1e3, "µs": 1e3, "ms": 1e6, "s": 1e9, "m": 60e9, "h": 3600e9, "d": 86400e9, "w": 604800e9,
  ]

  /// Reads numbers with units, such as `1m30s` and `0.5s`.
  package static func nanoseconds(_ text: Substring) -> Double? {
    var rest: Substring = text
    var total: Double = 0
    repeat {
      let number: Substring = rest.prefix { $0.isNumber || $0 == "." }
      let unit: Substring = rest[number.endIndex...].prefix { $0.isLetter }
      guard let count = Double(number), let factor = units[unit] else { return nil }
      total += count * factor
      rest = rest[unit.endIndex...]
    } while !rest.isEmpty
    return total
  }

  /// Reads a time as a multiple of `unit`, which is also the unit of a bare number.
  ///
  /// Returns nil for other text, and for units that give a fraction of a nanosecond.
  package static func number(_ text: String, of unit: Duration = .seconds(1)) -> Double? {
    if let bare = Double(text) { return bare.isFinite ? bare : nil }
    let isNegative: Bool = text.hasPrefix("-")
    guard let total = nanoseconds(text.dropFirst(isNegative ? 1 : 0)) else { return nil }
    let whole: Double = total.rounded()
    // Decimal fractions are inexact as a Double.
    guard (total - whole).magnitude <= 4 * total.ulp else { return nil }
    return (isNegative ? -whole : whole) / Double(unit.nanoseconds)
  }
}
