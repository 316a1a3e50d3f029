import EddyEventLoop
import EddyProcess
import EddyTiming

/// A date and time as in the names of Maelstrom's directories: `20261123T011500.123+0000`, in UTC.
package struct CalendarTime: CustomStringConvertible {
  private let milliseconds: Int

  /// - Parameter time: Time since 1970-01-01T00:00:00Z; not negative.
  package init(_ time: Duration) { milliseconds = time.nanoseconds / 1_000_000 }

  package var description: String {
    let fraction: Substring = String(1000 + milliseconds % 1000).dropFirst()
    return System.date(milliseconds / 1000, as: "%Y%m%dT%H%M%S.\(fraction)+0000")
  }

  /// Such as `2026-01-01 00:00 UTC`.
  package var readable: String { System.date(milliseconds / 1000, as: "%Y-%m-%d %H:%M UTC") }

  /// Whether a directory's name is a time in this form.
  static func isName(_ name: String) -> Bool {
    let form = String(name.map { ("0"..."9").contains($0) ? "0" : $0 })
    return form == "00000000T000000.000+0000" || form == "00000000T000000.000-0000"
  }
}
