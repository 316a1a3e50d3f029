import EddyHistory
import EddyStore
import EddyVirtualKernel

/// Finds signs in the output of programs that a certificate is newer than the simulated date.
struct CertificateErrors {
  /// The first node that has printed each kind of error.
  private var early: Int?
  private var vague: Int?

  mutating func read(_ line: String, of node: Int) {
    guard early == nil, let error = CertificateError(in: line) else { return }
    if error == .notYetValid { early = node } else { vague = vague ?? node }
  }

  /// Suggests the real time, at which any certificate is valid that works outside of the simulation.
  ///
  /// - Parameters:
  ///   - date: The value of `--date`.
  ///   - now: The real time, in seconds since 1970.
  func warning(nodes: [String], date: Int?, now: Int) -> Diagnostic? {
    let start: Int = date ?? NodeClock.defaultDate / 1_000_000_000
    let suspect: Int? = date == nil ? vague : nil
    guard start < now, let node = early ?? suspect else { return nil }
    let problem = early == nil ? "could not be verified" : "is not yet valid"
    let nextMinute: Int = (now / 60 + 1) * 60
    let text = """
      \(nodes[node]) reported a certificate that \(problem). The simulated clock starts at \
      \(CalendarTime(.seconds(start)).readable). If the certificate is newer, pass --date \(nextMinute) to start \
      at the current time.
      """
    return Diagnostic.warning(.certificateDate, text)
  }
}
