/// The calls that have a result or the type `ok`, but no end, for a warning.
struct EndlessCalls {
  private var count: Int = 0
  private var firstPlace: String = ""
  private var hasResult: Bool = false

  /// - Parameter place: Where the call is, such as `calls.csv:7`.
  mutating func add(_ call: CallRecord, at place: @autoclosure () -> String) {
    if count == 0 { firstPlace = place() }
    count += 1
    if call.hasResult { hasResult = true }
  }

  /// A result that is not checked could hide an anomaly, so it is a gap.
  func note(in report: inout InputReport) {
    guard count > 0 else { return }
    let sentence: String =
      "found \(count.counted("call")) with a result or the type \"ok\", but no \"end\" (first at \(firstPlace)). "
      + "Such a call has an unknown outcome"
    guard hasResult else { return report.warnings.append(sentence) }
    report.gaps.append(
      sentence + ", so its result was not checked. Add the \"end\", or use the type \"info\"")
  }
}
