package import EddyHistory
import EddyStore

/// The HTML report that a command has written.
package enum ReportOutcome {
  case written(String)
  case failed(Diagnostic)

  /// The console line. From now on, `eddy open` opens this page.
  package func announce(in store: String) -> String {
    switch self {
    case .written(let path):
      RunName.setLatestPage(path, in: store)
      return "Page: \(path)"
    case .failed(let error): return error.line
    }
  }
}
