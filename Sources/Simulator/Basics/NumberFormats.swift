package import EddyTiming

// Formats of numbers in messages and reports. They do not use the C library, so all machines write the same.

extension Double {
  /// The number with exactly `decimals` decimals, rounded half away from zero: `3.14`.
  package func fixed(_ decimals: Int) -> String {
    let scaled = scaled(by: decimals)
    guard scaled.magnitude < Self.exactLimit else { return description }
    return Self.text(Int(scaled.magnitude), decimals, isNegative: scaled < 0)
  }

  /// The number with at most `decimals` decimals, without trailing zeros: `2.5`, `3`.
  package func short(_ decimals: Int) -> String {
    let scaled = scaled(by: decimals)
    guard scaled.magnitude < Self.exactLimit else { return shortest }
    var (digits, decimals) = (Int(scaled.magnitude), decimals)
    while decimals > 0, digits % 10 == 0 {
      digits /= 10
      decimals -= 1
    }
    return Self.text(digits, decimals, isNegative: scaled < 0)
  }

  /// Below it, a whole number is exact.
  private static let exactLimit = 9e15

  /// The number times ten to the power of `decimals`, rounded.
  private func scaled(by decimals: Int) -> Double {
    var scale = 1.0
    for _ in 0..<decimals { scale *= 10 }
    return (self * scale).rounded()
  }

  /// The digits of a number, the last `decimals` of them behind a point, and at least one before it.
  private static func text(_ number: Int, _ decimals: Int, isNegative: Bool) -> String {
    var (digits, rest) = (1, number)
    while rest >= 10 {
      rest /= 10
      digits += 1
    }
    digits = Swift.max(digits, decimals + 1)
    let length = digits + (decimals > 0 ? 1 : 0) + (isNegative ? 1 : 0)
    return String(unsafeUninitializedCapacity: length) { text in
      var (place, rest) = (length, number)
      for digit in 0..<digits {
        if digit == decimals, decimals > 0 {
          place -= 1
          text[place] = UInt8(ascii: ".")
        }
        place -= 1
        text[place] = UInt8(ascii: "0") + UInt8(rest % 10)
        rest /= 10
      }
      if isNegative { text[0] = UInt8(ascii: "-") }
      return length
    }
  }

  /// The number as an axis labels it: whole and with its digits in groups from 10,000 on, else `short`. Numbers that
  /// no `Int` holds are written with an exponent: `20,000`, `0.25`, `1e+19`.
  package var axisLabel: String {
    magnitude < 10_000 ? short(6) : Int(exactly: rounded())?.grouped ?? description
  }
}

extension Double {
  /// The shortest text with the same value, without ".0": `60`, `2.5`.
  package var shortest: String {
    let text = description
    return text.hasSuffix(".0") ? String(text.dropLast(2)) : text
  }
}

extension Int {
  /// The number with its digits in groups of three: `12,345`.
  package var grouped: String {
    var groups: [Substring] = []
    var rest = Substring(String(magnitude))
    while rest.count > 3 {
      groups.insert(rest.suffix(3), at: 0)
      rest = rest.dropLast(3)
    }
    groups.insert(rest, at: 0)
    return (self < 0 ? "-" : "") + groups.joined(separator: ",")
  }

  /// The number with its noun: `1 message`, `2,000 messages`.
  package func counted(_ noun: String) -> String { "\(grouped) \(noun)\(self == 1 ? "" : "s")" }
}

extension Duration {
  /// The duration in a unit of its magnitude: `0 ms`, `12 µs`, `3.4 ms`, `1.25 s`.
  package var short: String {
    let nanoseconds = Double(self.nanoseconds)
    let size = nanoseconds.magnitude
    // What is rounded to a thousand belongs to the next unit.
    return switch size {
    case 0: "0 ms"
    case ..<999.5e3: "\((nanoseconds / 1e3).short(size < 1e4 ? 1 : 0)) µs"
    case ..<999.5e6: "\((nanoseconds / 1e6).short(size < 1e7 ? 2 : size < 1e8 ? 1 : 0)) ms"
    default: "\((nanoseconds / 1e9).short(size < 1e10 ? 2 : 1)) s"
    }
  }
}

extension Instant {
  /// Seconds since the start of operations.
  package var inSeconds: Double { Double(nanoseconds) / 1e9 }

  /// Seconds with three decimals if that is exact, else with six, truncated: `1.204 s`, `1.204031 s`.
  package var clock: String {
    let decimals = nanoseconds % 1_000_000 == 0 ? 3 : 6
    let microseconds = nanoseconds / 1000
    return "\((Double(microseconds) / 1e6).fixed(decimals)) s"
  }

  /// Like ``clock``, with nanoseconds if only they tell the time from another one.
  package func clock(beside other: Instant?) -> String {
    guard let other, other != self, other.clock == clock else { return clock }
    return "\((Double(nanoseconds) / 1e9).fixed(9)) s"
  }
}

extension Int {
  /// The share of a total, rounded down, such as `61%`. A share above zero is never `0%`.
  package func percent(of total: Int) -> String {
    let percent = total == 0 ? 0 : 100 * self / total
    return percent == 0 && self > 0 ? "less than 1%" : "\(percent)%"
  }
}

extension Instant {
  /// Seconds since the start of operations, truncated to three decimals, such as `1.204 s`.
  package var seconds: String { "\((nanoseconds / 1_000_000).inThousandths) s" }
}
