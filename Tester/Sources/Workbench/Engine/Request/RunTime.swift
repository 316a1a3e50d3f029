import EddyText
package import EddyTiming

/// A time of a run as the user has read it in Eddy's output, which truncates times to milliseconds.
package struct RunTime {
  /// The instants that are printed as this time, since time 0 of the test.
  package let range: ClosedRange<Instant>

  /// Reads `1.5`, `1.5s`, `1.5 s` or `1500ms`.
  package init(_ text: String) throws {
    let compact = text.lowercased().filter { $0 != " " }
    guard let seconds = TimeText.number(compact), seconds.magnitude < 1e9 else {
      throw UsageError("must be a time in seconds or with a unit, such as 1.5 or 1500ms")
    }
    let nanoseconds = Int((seconds * 1e9).rounded())
    let time = Instant(nanoseconds: nanoseconds)
    let rest = Duration.nanoseconds(nanoseconds % 1_000_000 == 0 ? 999_999 : 0)
    range = nanoseconds < 0 ? time - rest...time : time...time + rest
  }
}
