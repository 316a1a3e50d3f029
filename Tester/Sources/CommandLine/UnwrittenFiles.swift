import ArgumentParser
import EddyHistory

/// Whether this command has failed to write a report. It still prints its verdict, but must not exit with 0.
enum UnwrittenFiles {
  /// A command has one thread.
  nonisolated(unsafe) private static var exist: Bool = false

  /// Notes the failure, and returns its line for the console.
  static func error(_ code: Diagnostic.Code, _ text: String) -> Diagnostic {
    exist = true
    return .error(code, text)
  }

  static func exitCode(insteadOf code: ExitCode) -> ExitCode {
    code == .success && exist ? .notCarriedOut : code
  }
}
