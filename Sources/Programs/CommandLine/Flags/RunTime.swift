import ArgumentParser
import EddyTiming

/// A time of a run as the user has read it in Eddy's output, which truncates times to milliseconds.
struct RunTime {
  /// The instants that are printed as this time, since time 0 of the test.
  let range: ClosedRange<Instant>

  /// Reads `1.5`, `1.5s`, `1.5 s` or `1500ms`.
  init(_ text: String) throws {
    let compact = text.lowercased().filter { $0 != " " }
    let (digits, unit): (Substring, Double) =
      compact.hasSuffix("ms")
      ? (compact.dropLast(2), 1e6) : (compact.dropLast(compact.hasSuffix("s") ? 1 : 0), 1e9)
    guard digits.allSatisfy({ "-.0123456789".contains($0) }), let number = Double(digits),
      (number * unit).magnitude < 1e18
    else { throw ValidationError("must be a time in seconds, such as 1.5") }
    let nanoseconds = Int((number * unit).rounded())
    let time = Instant(nanoseconds: nanoseconds)
    let rest = Duration.nanoseconds(nanoseconds % 1_000_000 == 0 ? 999_999 : 0)
    range = nanoseconds < 0 ? time - rest...time : time...time + rest
  }
}
