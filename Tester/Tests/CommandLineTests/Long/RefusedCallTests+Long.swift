import TesterSupport
import Testing

@testable import CommandLineTests

extension RefusedCallTests {
  @Suite(.long) struct Long {
    @Test(arguments: ["438", "135,165,272,308,312,438"])
    func aRunIsTheSameWithoutPidfdGetfd(_ calls: String) throws {
      try RefusedCallTests().aRunIsTheSameWithoutPidfdGetfd(calls, nodes: 2)
    }
  }
}
