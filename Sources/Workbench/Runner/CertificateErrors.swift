import EddyHistory
import EddyStore
import EddyVirtualKernel

/// Finds signs in the output of programs that a certificate is newer than the simulated date.
struct CertificateErrors {
  /// The words of OpenSSL, Node.js, Go, Java, rustls, GnuTLS and Mbed TLS, in lowercase.
  private static let earlyPhrases: [String] = [
    "not yet valid", "not_yet_valid", "notyetvalid", "not valid yet", "notvalidyet", "not yet activated",
    "not yet been activated", "validity starts in the future",
  ]
  /// What .NET, Java, libpq and Erlang print both for a new certificate and for other problems.
  private static let vaguePhrases: [String] = [
    "nottimevalid", "validity check failed", "error: certificate verify failed", "cert_expired",
  ]

  /// The first node that has printed each kind of phrase.
  private var early: Int?
  private var vague: Int?

  mutating func read(_ line: String, of node: Int) {
    guard early == nil, Self.mayMatch(line) else { return }
    let text = line.lowercased()
    // Go has one message for both ends of the validity period. Tokens can be "not yet valid" too.
    if text.contains("cert"), !text.contains(" is after "),
      Self.earlyPhrases.contains(where: { text.contains($0) })
    {
      early = node
    } else if vague == nil, Self.vaguePhrases.contains(where: { text.contains($0) }) {
      vague = node
    }
  }

  /// Whether a line contains `cert` or `vali` in any case. Searching a long log for each phrase would take seconds.
  private static func mayMatch(_ line: String) -> Bool {
    var window: UInt32 = 0
    for byte in line.utf8 {
      window = (window << 8) | UInt32(byte | 0x20)
      if window == 0x6365_7274 || window == 0x7661_6C69 { return true }
    }
    return false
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
