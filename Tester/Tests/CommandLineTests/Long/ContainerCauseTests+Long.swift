import TesterSupport
import Testing

@testable import CommandLineTests

extension ContainerCauseTests {
  @Suite(.long) struct Long {
    private let suite = ContainerCauseTests()

    @Test func `the old address`() throws {
      try suite.expectCause(
        "with a new address at 2.000 s (fault 0), but client kept connecting to the old address, 10.0.0.1",
        check: "sleep 3; (: </dev/tcp/10.0.0.1/1) 2>&1 | grep -q refused", flags: "--fault 'recreate db 1..2'"
      )
    }
  }
}
