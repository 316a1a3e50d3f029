import ArgumentParser
import EddyHistory
import EddyStore

/// Parsers of flag values. Each throws the reason if it refuses a value.
enum FlagValue {
  /// A positive whole number.
  static func positive(_ text: String) throws -> Int {
    guard let number = Int(text) else { throw ValidationError("must be a whole number") }
    guard number > 0 else { throw ValidationError("must be positive") }
    return number
  }

  /// A whole number of MiB. Returns the bytes.
  static func mebibytes(_ text: String) throws -> Int {
    guard let number = Int(text), (0..<1 << 40).contains(number) else {
      throw ValidationError("must be a whole number of MiB, such as 256")
    }
    return number << 20
  }

  /// A time in a run, in seconds.
  static func seconds(_ text: String) throws -> Double {
    guard let seconds = TimeText.number(text), seconds.magnitude < 1e9 else {
      throw ValidationError("must be a number of seconds, or a time such as 500ms or 1m30s")
    }
    guard seconds >= 0 else { throw ValidationError("must not be negative") }
    return seconds
  }

  /// A positive time. A bare number is in seconds.
  static func duration(_ text: String) throws -> Duration {
    let nanoseconds = Int((try seconds(text) * 1e9).rounded())
    guard nanoseconds > 0 else { throw ValidationError("must be positive") }
    return .nanoseconds(nanoseconds)
  }

  /// A positive time as a whole number of `unit`, which is also the unit of a bare number.
  static func wholeTime(_ text: String, of unit: Duration) throws -> Int {
    guard let number = TimeText.number(text, of: unit), let whole = Int(exactly: number), whole > 0 else {
      throw ValidationError("must be a positive multiple of \(unit.short)")
    }
    return whole
  }

  /// A Unix time in seconds, or a date with an optional time and zone.
  static func date(_ text: String) throws -> Int {
    if let seconds = Int(text) { return seconds }
    let day: Substring = text.prefix(10)
    var time: String = String(text.dropFirst(day.count)).replacing(" UTC", with: "")
    if time.isEmpty { time = "T00:00" }
    if time.dropFirst(6).first != ":" { time = "\(time.prefix(6)):00\(time.dropFirst(6))" }
    guard let midnight = Timestamp.unixTime(of: "\(day)T00:00:00"),
      let seconds = Timestamp.unixTime(of: day + time)
    else {
      throw ValidationError("must be a date such as 2027-03-01 or 2027-03-01T12:30, or a Unix timestamp")
    }
    // A day beyond the end of its month comes back as a day of the next month.
    if ProgramFlags.dates.contains(midnight), !CalendarTime(.seconds(midnight)).readable.hasPrefix(day) {
      throw ValidationError("that month has no day \(day.suffix(2))")
    }
    return seconds
  }

  /// Non-negative whole numbers, separated by commas.
  static func indices(_ text: String) throws -> [Int] {
    let numbers = text.split(separator: ",").compactMap { Int($0) }
    guard !numbers.isEmpty, numbers.count == text.split(separator: ",").count, numbers.allSatisfy({ $0 >= 0 })
    else {
      throw ValidationError("must be non-negative numbers, separated by commas")
    }
    return numbers
  }

  /// The path of a file or directory. An empty one, such as that of a shell's variable that is not set, would stand for
  /// the root of the file system when the name of a file is appended.
  static func path(_ text: String) throws -> String {
    if text.isEmpty { throw ValidationError("must not be empty") }
    return text
  }

  static func timeUnit(_ text: String) throws -> TimeUnit {
    let name = text.lowercased().replacing("µ", with: "u")
    guard let unit = TimeUnit.allCases.first(where: { [$0.rawValue, $0.name].contains(name) }) else {
      throw ValidationError("must be s, ms, us or ns")
    }
    return unit
  }

  /// Names, separated by commas.
  static func names(_ text: String) throws -> [String] {
    let names = text.split(separator: ",").map(String.init)
    if names.isEmpty { throw ValidationError("must contain at least one name") }
    return names
  }
}
