import EddyHistory
import Foundation
import TesterSupport
import Testing

@testable import EddyRunner

@Suite(.threaded) struct CertificateErrorsTests {
  private func errors(_ line: String) -> CertificateErrors {
    var errors = CertificateErrors()
    errors.read(line, of: 1)
    return errors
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
  func `a rejected certificate needs the current date, unless the user has chosen one`(line: String) throws {
    let date = try require(errors(line).neededDate(insteadOf: nil))
    let yesterday = Int(Date.now.timeIntervalSince1970) - 86_400
    #expect(date > yesterday)
    expectEqual(errors(line).neededDate(insteadOf: 1_700_000_000), nil)
    expectEqual(errors(line).warning(nodes: ["db", "web"], date: date), nil)
  }

  @Test func `a date that is too early gets a warning`() throws {
    let warning = errors("code: 'CERT_NOT_YET_VALID'").warning(nodes: ["db", "web"], date: 1_767_225_600)
    let text = try require(warning?.text)
    expectPrefix(text, "web ")
    expectContains(text, "2026-01-01 00:00 UTC")
  }

  @Test(arguments: [
    "x509: certificate has expired or is not yet valid: current time 2026-01-01T00:00:01Z is after 2025-06-01T00:00:00Z",
    "The token is not yet valid", "[SSL] certificate verify failed: self-signed certificate",
  ])
  func `other errors need no date`(line: String) {
    expectEqual(errors(line).neededDate(insteadOf: nil), nil)
  }
}
