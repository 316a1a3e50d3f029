import EddyHistory
import Expectations
import TestThreads
import Testing

@testable import EddyRunner

@Suite(.threaded) struct CertificateErrorsTests {
  private func hint(_ line: String, date: Int? = nil) -> String? {
    var errors = CertificateErrors()
    errors.read(line, of: 1)
    return errors.warning(nodes: ["db", "web"], date: date, now: 1_800_000_001)?.text
  }

  @Test(arguments: [
    "curl: (60) SSL certificate problem: certificate is not yet valid",
    "x509: certificate has expired or is not yet valid: current time 2026-01-01T00:00:01Z is before 2026-06-01T00:00:00Z",
    "java.security.cert.CertificateNotYetValidException: NotBefore: Mon Jun 01 00:00:00 UTC 2026",
    "java.security.cert.CertPathValidatorException: validity check failed",
    "code: 'CERT_NOT_YET_VALID'", "errors in the certificate chain: NotTimeValid",
    "InvalidCertificate(NotValidYet)", "invalid peer certificate: certificate not valid yet",
    "SSL error: certificate verify failed",
  ])
  func `the hint names the service and both dates`(line: String) throws {
    let text = try require(hint(line))
    expectPrefix(text, "web ")
    expectContains(text, "2026-01-01 00:00 UTC")
    expectContains(text, "--date 1800000060")
    expectEqual(hint(line, date: 1_800_000_060), nil)
  }

  @Test(arguments: [
    "x509: certificate has expired or is not yet valid: current time 2026-01-01T00:00:01Z is after 2025-06-01T00:00:00Z",
    "The token is not yet valid", "[SSL] certificate verify failed: self-signed certificate",
  ])
  func `other errors get no hint`(line: String) {
    expectEqual(hint(line), nil)
  }
}
