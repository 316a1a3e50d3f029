import EddyText

/// A number as spreadsheets write it, such as `1100`, `1.1`, `1,1` or `1.100,5`.
struct Numeral {
  /// A separator of thousands or of decimals.
  enum Mark: UInt8 {
    case comma = 0x2C
    case point = 0x2E

    var other: Mark { self == .comma ? .point : .comma }
  }

  enum Form: Equatable {
    case integer
    /// The cell shows which mark separates decimals, even if it has only the other one.
    case decimal(Mark)
    /// `1.100` is 1.1 or 1100.
    case ambiguous(Mark)
  }

  private let bytes: ArraySlice<UInt8>
  let form: Form

  init?(_ bytes: ArraySlice<UInt8>) {
    self.bytes = bytes
    let unsigned: ArraySlice<UInt8> = bytes.first == UInt8(ascii: "-") ? bytes.dropFirst() : bytes
    guard unsigned.first?.isDigit == true, unsigned.last?.isDigit == true,
      unsigned.allSatisfy({ $0.isDigit || Mark(rawValue: $0) != nil })
    else { return nil }
    guard let last = unsigned.lastIndex(where: { !$0.isDigit }), let mark = Mark(rawValue: unsigned[last])
    else {
      form = .integer
      return
    }
    if unsigned[..<last].allSatisfy(\.isDigit) {
      form = Self.isGrouped(unsigned, by: mark) ? .ambiguous(mark) : .decimal(mark)
    } else if Self.isGrouped(unsigned, by: mark) {
      form = .decimal(mark.other)
    } else if Self.isGrouped(unsigned[..<last], by: mark.other) {
      form = .decimal(mark)
    } else {
      return nil
    }
  }

  private static func isGrouped(_ digits: ArraySlice<UInt8>, by mark: Mark) -> Bool {
    guard digits.first != UInt8(ascii: "0"), digits.count % 4 != 0 else { return false }
    return digits.reversed().enumerated().allSatisfy { $0 % 4 == 3 ? $1 == mark.rawValue : $1.isDigit }
  }

  /// With a decimal point, and without separators of thousands.
  func text(decimalMark: Mark) -> String {
    let plain: [UInt8] = bytes.compactMap {
      $0 == decimalMark.rawValue ? Mark.point.rawValue : $0 == decimalMark.other.rawValue ? nil : $0
    }
    return String(decoding: plain, as: UTF8.self)
  }
}

/// Decides from all numbers of some columns what their commas and points mean.
struct NumberFormat {
  private var decimalMarks: Set<Numeral.Mark> = []
  private var hasIntegers: Bool = false

  mutating func note(_ numeral: Numeral) {
    switch numeral.form {
    case .integer: hasIntegers = true
    case .decimal(let mark): decimalMarks.insert(mark)
    case .ambiguous: break
    }
  }

  /// Nil if the numbers do not tell.
  ///
  /// - Parameter delimiter: Spreadsheets use commas only where the point separates decimals.
  func decimalMark(of numeral: Numeral, delimiter: UInt8) -> Numeral.Mark? {
    switch numeral.form {
    case .integer: return .point
    case .decimal(let mark): return mark
    case .ambiguous(let mark):
      if decimalMarks.contains(mark) { return mark }
      if decimalMarks.contains(mark.other) { return mark.other }
      if delimiter == UInt8(ascii: ",") { return .point }
      // If all numbers have the mark, both readings give the same order.
      return hasIntegers ? nil : mark
    }
  }
}
