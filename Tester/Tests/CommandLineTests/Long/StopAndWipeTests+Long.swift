import TesterSupport
import Testing

@testable import CommandLineTests

extension StopAndWipeTests {
  @Suite(.long) struct Long {
    @Test(.needsPtrace) func `a failed shutdown is named in virtual time`() throws {
      try StopAndWipeTests().checkFailedShutdowns("simulate")
    }
  }
}
