package import EddyHistory

/// Whether this command has failed to write a report. It still prints its verdict, but must not exit with 0.
package enum UnwrittenFiles {
  /// A command has one thread.
  nonisolated(unsafe) private static var exist: Bool = false

  /// Notes the failure, and returns its line for the console.
  package static func error(_ code: Diagnostic.Code, _ text: String) -> Diagnostic {
    exist = true
    return .error(code, text)
  }

  package static func verdict(insteadOf verdict: TestVerdict) -> TestVerdict {
    verdict == .valid && exist ? .aborted : verdict
  }
}
