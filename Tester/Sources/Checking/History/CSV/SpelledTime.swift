import EddyText

/// A time that is not in ISO 8601, such as `3/14/2026 9:00:01 AM`, `14.03.2026 09:00` or `09:00:01.120`.
struct SpelledTime {
  /// A date whose first number may be the day or the month.
  struct Day: Hashable {
    let year, first, second: Int

    func reading(isDayFirst: Bool) -> (year: Int, month: Int, day: Int) {
      isDayFirst ? (year, second, first) : (year, first, second)
    }
  }

  fileprivate var date: Day?
  /// Nil if the spelling does not tell.
  fileprivate var isDayFirst: Bool?
  fileprivate let hour, minute: Int
  /// The seconds, with their fraction and the time zone.
  private let rest: String

  init?(_ text: String) {
    guard text.utf8.first?.isDigit == true, text.utf8.contains(UInt8(ascii: ":")) else { return nil }
    let isISO: Bool = text.utf8.prefix(4).allSatisfy(\.isDigit) && text.last?.lowercased() != "m"
    guard !isISO else { return nil }
    var words: [Substring] = text.split(whereSeparator: \.isWhitespace)
    if !words[0].contains(":") {
      let word: Substring = words.removeFirst()
      let parts: [Substring] = word.split { "/.-,".contains($0) }
      guard case let numbers = parts.compactMap({ Int($0) }), parts.count == 3, numbers.count == 3 else {
        return nil
      }
      if parts[0].count == 4 {
        (date, isDayFirst) = (Day(year: numbers[0], first: numbers[1], second: numbers[2]), false)
      } else {
        date = Day(
          year: numbers[2] < 100 ? 2000 + numbers[2] : numbers[2], first: numbers[0], second: numbers[1])
        isDayFirst = word.contains(".") ? true : nil
      }
    }
    let clock: [Substring] = words.removeFirst().split(separator: ":", maxSplits: 2)
    guard clock.count >= 2, var hour = Int(clock[0]), let minute = Int(clock[1]), 0..<24 ~= hour,
      0..<60 ~= minute
    else { return nil }
    if let half = words.first.flatMap({ ["am", "pm"].firstIndex(of: $0.lowercased()) }) {
      hour = hour % 12 + 12 * half
      words.removeFirst()
    }
    (self.hour, self.minute) = (hour, minute)
    rest = ([clock.count == 3 ? clock[2] : "00"] + words).joined(separator: " ")
  }

  fileprivate func text(isDayFirst: Bool) -> String {
    func padded(_ number: Int) -> String { number < 10 ? "0\(number)" : "\(number)" }
    // Any day will do for a time of day.
    let (year, month, day): (Int, Int, Int) = date?.reading(isDayFirst: isDayFirst) ?? (2020, 1, 1)
    return "\(year)-\(padded(month))-\(padded(day)) \(padded(hour)):\(padded(minute)):\(rest)"
  }
}

/// Decides from all times of a table what they mean.
struct TimeFormat {
  private var dates: Set<SpelledTime.Day> = []
  /// Of the times without a date.
  private var minutes: ClosedRange<Int>?
  private var hasDates: Bool = false
  /// Nil if the order of the dates depends on it, and they do not tell.
  private lazy var isDayFirst: Bool? = decideOrder()
  /// How the dates of earlier files were read.
  private let expected: Bool?

  /// What later files must agree with.
  var order: Bool? { dates.isEmpty ? expected : decideOrder() ?? expected }

  init(expecting isDayFirst: Bool?) { expected = isDayFirst }

  mutating func note(_ time: SpelledTime) {
    guard let date = time.date else {
      let minute: Int = 60 * time.hour + time.minute
      minutes = min(minutes?.lowerBound ?? minute, minute)...max(minutes?.upperBound ?? minute, minute)
      return
    }
    hasDates = true
    if time.isDayFirst == nil { dates.insert(date) }
  }

  private func decideOrder() -> Bool? {
    let possible: [Bool] = [false, true].filter { isDayFirst in
      dates.allSatisfy { $0.reading(isDayFirst: isDayFirst).month <= 12 }
    }
    if let expected { return possible.contains(expected) ? expected : nil }
    guard possible.count == 2 else { return possible.first }
    let orders: [[SpelledTime.Day]] = possible.map { isDayFirst in
      dates.sorted { $0.reading(isDayFirst: isDayFirst) < $1.reading(isDayFirst: isDayFirst) }
    }
    // Any order gives the same counts. A test lasts days rather than months.
    return orders[0] == orders[1] ? Set(dates.map(\.first)).count > Set(dates.map(\.second)).count : nil
  }

  /// The time in ISO 8601. Throws why that is uncertain, as the rest of a sentence.
  mutating func text(of time: SpelledTime) throws(MalformedEntry) -> String {
    guard time.date != nil || !hasDates && minutes?.count ?? 0 <= 6 * 60 else {
      throw MalformedEntry(reason: "has no date, and the times span more than six hours. Add the dates")
    }
    guard let isDayFirst = time.date == nil ? false : time.isDayFirst ?? isDayFirst else {
      throw MalformedEntry(reason: "may begin with the day or with the month. Write dates as 2026-03-14")
    }
    return time.text(isDayFirst: isDayFirst)
  }
}
