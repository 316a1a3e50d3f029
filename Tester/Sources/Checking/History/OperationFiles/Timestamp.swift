import EddyWire

/// The `time` of an operation as it was written: a number in some unit, or a date.
package struct Timestamp {
  enum Form: UInt8 {
    case integer, decimal
    /// ISO 8601 with a time zone, and without. The number counts seconds since 1970.
    case date, localDate
  }

  /// The number, rounded down.
  private(set) var whole: Int
  /// The rest, in billionths.
  private(set) var fraction: Int32 = 0
  private(set) var form: Form

  /// The Unix times from 2014 to 2039, in seconds. A wider range would take more uptimes for dates.
  private static let epochSeconds = 1_400_000_000..<2_200_000_000

  var isDate: Bool { form == .date || form == .localDate }

  /// The unit in which this is a recent Unix time; nil if there is no such unit.
  var epochUnit: TimeUnit? {
    guard !isDate else { return .seconds }
    return switch whole {
    case ..<Self.epochSeconds.lowerBound: nil
    case Self.epochSeconds: .seconds
    case _ where Self.epochSeconds.contains(whole / 1_000): .milliseconds
    case _ where Self.epochSeconds.contains(whole / 1_000_000): .microseconds
    case _ where Self.epochSeconds.contains(whole / 1_000_000_000): .nanoseconds
    default: nil
    }
  }

  /// Nil if the result does not fit into 64 bits.
  func nanoseconds(in unit: TimeUnit) -> Int? {
    let (product, overflow) = whole.multipliedReportingOverflow(by: unit.inNanoseconds)
    let sum = product.addingReportingOverflow(Int(fraction) * unit.inNanoseconds / 1_000_000_000)
    return overflow || sum.overflow ? nil : sum.partialValue
  }

  /// Whether this is earlier than another time of the same clock.
  func precedes(_ other: Timestamp) -> Bool {
    if isDate != other.isDate, let time = epochUnit.flatMap(nanoseconds),
      let otherTime = other.epochUnit.flatMap(other.nanoseconds)
    {
      return time < otherTime
    }
    return (whole, fraction) < (other.whole, other.fraction)
  }

  /// Reads the value of a field, or throws what it must be.
  init(_ value: JSONText, of field: String) throws(MalformedEntry) {
    guard let timestamp = Self(json: value.bytes) else {
      throw MalformedEntry(
        reason: "\"\(field)\" must be a number or an ISO 8601 date, such as \"2026-01-01T10:00:00.123Z\"")
    }
    self = timestamp
  }

  /// Reads the JSON of a number, or of a string with a number or a date. Nil for any other value.
  init?(json bytes: UnsafeRawBufferPointer) {
    let isString = bytes[0] == UInt8(ascii: "\"")
    let text = isString ? UnsafeRawBufferPointer(rebasing: bytes[1..<bytes.count - 1]) : bytes
    guard let timestamp = Self(plainNumber: text) ?? Self(date: text) ?? Self(otherNumber: text) else {
      return nil
    }
    self = timestamp
  }

  /// The seconds since 1970 of a date with a time, which is in UTC unless it has a zone. Nil for any other text.
  package static func unixTime(of date: String) -> Int? {
    Array(date.utf8).withUnsafeBytes { Self(date: $0)?.whole }
  }

  private init(whole: Int, fraction: Int32, form: Form) {
    self.whole = whole
    self.fraction = fraction
    self.form = form
  }

  /// Digits with an optional fraction. A `Double` would round the nanoseconds of a Unix time.
  private init?(plainNumber bytes: UnsafeRawBufferPointer) {
    var scanner = DigitScanner(bytes: bytes)
    guard let whole = scanner.integer() else { return nil }
    let fraction = scanner.take(".") ? scanner.fraction() : nil
    guard scanner.isAtEnd else { return nil }
    self.init(whole: whole, fraction: fraction ?? 0, form: fraction == nil ? .integer : .decimal)
  }

  /// A number with a sign or an exponent.
  private init?(otherNumber bytes: UnsafeRawBufferPointer) {
    let text = String(decoding: bytes, as: UTF8.self)
    if let integer = Int(text) {
      self.init(whole: integer, fraction: 0, form: .integer)
    } else if let number = Double(text), let whole = Int(exactly: number.rounded(.down)) {
      self.init(
        whole: whole, fraction: Int32(min((number - Double(whole)) * 1e9, 999_999_999).rounded()),
        form: .decimal)
    } else {
      return nil
    }
  }

  /// `2026-01-01T10:00:00.123+01:00`. A space may replace the `T` and slashes the hyphens. The hour may have one digit,
  /// and the seconds and the zone are optional.
  private init?(date bytes: UnsafeRawBufferPointer) {
    var scanner = DigitScanner(bytes: bytes)
    guard let year = scanner.digits(4), scanner.take("-") || scanner.take("/"), let month = scanner.integer(),
      scanner.take("-") || scanner.take("/"), let day = scanner.integer(),
      scanner.take("T") || scanner.take("t") || scanner.take(" "), let hour = scanner.integer(),
      scanner.take(":"),
      let minute = scanner.digits(2), let second = scanner.take(":") ? scanner.digits(2) : 0,
      1...12 ~= month, 1...31 ~= day, hour < 24, minute < 60, second <= 60
    else { return nil }
    let fraction = scanner.take(".") || scanner.take(",") ? scanner.fraction() : nil
    let isLocal = scanner.isAtEnd
    // After the offset, Go prints the zone's name and its monotonic clock.
    guard let offset = isLocal ? 0 : scanner.zoneOffset(), scanner.isAtEnd || scanner.take(" ") else {
      return nil
    }
    let seconds = 86_400 * Self.daysSince1970(year, month, day) + 3_600 * hour + 60 * minute + second - offset
    self.init(whole: seconds, fraction: fraction ?? 0, form: isLocal ? .localDate : .date)
  }

  /// Years are counted from March, so that the leap day is the last day of its year.
  private static func daysSince1970(_ year: Int, _ month: Int, _ day: Int) -> Int {
    let years = month <= 2 ? year - 1 : year
    let daysSinceMarch = (153 * ((month + 9) % 12) + 2) / 5 + day - 1
    return 365 * years + years / 4 - years / 100 + years / 400 + daysSinceMarch - 719_468
  }
}

private struct DigitScanner {
  let bytes: UnsafeRawBufferPointer
  var position = 0

  var isAtEnd: Bool { position == bytes.count }

  mutating func take(_ character: Unicode.Scalar) -> Bool {
    guard !isAtEnd, bytes[position] == UInt8(ascii: character) else { return false }
    position += 1
    return true
  }

  private mutating func digit() -> Int? {
    guard !isAtEnd, case let digit = bytes[position] &- UInt8(ascii: "0"), digit < 10 else { return nil }
    position += 1
    return Int(digit)
  }

  mutating func digits(_ count: Int) -> Int? {
    var number = 0
    for _ in 0..<count {
      guard let digit = digit() else { return nil }
      number = 10 * number + digit
    }
    return number
  }

  mutating func integer() -> Int? {
    guard var number = digit() else { return nil }
    while let digit = digit() {
      guard number < Int.max / 10 else { return nil }
      number = 10 * number + digit
    }
    return number
  }

  /// The digits after a decimal point, in billionths.
  mutating func fraction() -> Int32 {
    var (fraction, count) = (0, 0)
    while let digit = digit() {
      guard count < 9 else { continue }
      fraction = 10 * fraction + digit
      count += 1
    }
    for _ in count..<9 { fraction *= 10 }
    return Int32(fraction)
  }

  /// `Z`, `UTC`, `+01`, `+0100` or `+01:00`, in seconds.
  mutating func zoneOffset() -> Int? {
    if take("Z") || take("z") { return 0 }
    _ = take(" ")
    if take("U") { return take("T") && take("C") ? 0 : nil }
    let sign = take("+") ? 1 : take("-") ? -1 : 0
    guard sign != 0, let hours = digits(2) else { return nil }
    _ = take(":")
    return (isAtEnd ? 0 : digits(2)).map { sign * (3_600 * hours + 60 * $0) }
  }
}
