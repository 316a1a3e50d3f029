import EddyEventLoop
import EddyHistory
import EddyStore
import EddyVirtualKernel

/// Finds signs in the output of programs that a certificate is newer than the simulated date.
struct CertificateErrors {
  /// The next full minute, at which any certificate is valid that works outside of the simulation. In seconds since 1970.
  private static let today: Int = (Int(System.wallClockNow.components.seconds) / 60 + 1) * 60

  /// The first node that has printed each kind of error.
  private var early: Int?
  private var vague: Int?

  mutating func read(_ line: String, of node: Int) {
    guard early == nil, let error = CertificateError(in: line) else { return }
    if error == .notYetValid { early = node } else { vague = vague ?? node }
  }

  /// The date at which the run must start again; nil if no certificate was rejected, or if the user has chosen the date.
  func neededDate(insteadOf date: Int?) -> Int? {
    date == nil && early ?? vague != nil && NodeClock.defaultDate / 1_000_000_000 < Self.today
      ? Self.today : nil
  }

  /// - Parameter date: The value of `--date`.
  func warning(nodes: [String], date: Int?) -> Diagnostic? {
    guard let date, date < Self.today - 60, let early else { return nil }
    let text: String = """
      \(nodes[early]) reported a certificate that is not yet valid. The simulated clock starts at \
      \(CalendarTime(.seconds(date)).readable). If the certificate is newer, remove --date.
      """
    return Diagnostic.warning(.certificateDate, text)
  }
}
