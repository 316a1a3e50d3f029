package import EddyHistory

/// Why a checker cannot read a history. The verdict is then unknown.
package struct MalformedHistory: Error {
  /// Sentences, of which the first begins in lower case.
  package let reason: String
  /// The index of the entry at fault; nil if no single entry is.
  package let entry: Int?

  package init(_ reason: String, entry: Int? = nil) {
    self.reason = reason
    self.entry = entry
  }

  /// The result of `check`; unknown if `check` throws.
  package static func catching(in history: History, _ check: () throws(MalformedHistory) -> CheckResult)
    -> CheckResult
  {
    do {
      return try check()
    } catch {
      let place = error.entry.flatMap(history.place).map { " The operation is at \($0)." }
      return CheckResult.unknown(error.reason + (place ?? ""), cause: "malformed")
    }
  }
}
