/// A TLS library's complaint that may come from the date.
package enum CertificateError {
  case notYetValid
  /// The certificate may be too new, or have another problem.
  case vague

  /// The words of OpenSSL, Node.js, Go, Java, rustls, GnuTLS and Mbed TLS, in lowercase.
  private static let earlyPhrases: [String] = [
    "not yet valid", "not_yet_valid", "notyetvalid", "not valid yet", "notvalidyet", "not yet activated",
    "not yet been activated", "validity starts in the future",
  ]
  /// What .NET, Java, libpq and Erlang print both for a new certificate and for other problems.
  private static let vaguePhrases: [String] = [
    "nottimevalid", "validity check failed", "error: certificate verify failed", "cert_expired",
  ]

  package init?(in line: String) {
    guard Self.mayMatch(line) else { return nil }
    let text = line.lowercased()
    // Go has one message for both ends of the validity period. Tokens can be "not yet valid" too.
    if text.contains("cert"), !text.contains(" is after "),
      Self.earlyPhrases.contains(where: { text.contains($0) })
    {
      self = .notYetValid
    } else if Self.vaguePhrases.contains(where: { text.contains($0) }) {
      self = .vague
    } else {
      return nil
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
}
