import TesterSupport
import Testing

@testable import EddyDiagnosis
@testable import EddyReport

@Suite(.threaded) struct ContentSecurityPolicyTests {
  @Test func aPolicyNamesWhatMayRun() {
    let policy = ReportShell(title: "", stylesheet: "p{}", script: "alert(1)").text { _ in }
    expectContains(policy, "default-src 'none'")
    expectContains(policy, "style-src 'sha256-")
    expectContains(policy, "script-src 'sha256-bhHHL3z2vDgxUt0W3dWQOrprscmda2Y5pLsLg4GF+pI='")
    expectLacks(ReportShell(title: "", stylesheet: "p{}").text { _ in }, "script-src")
    expectLacks(policy, "unsafe")
  }
}
