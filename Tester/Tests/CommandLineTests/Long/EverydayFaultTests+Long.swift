import TesterSupport
import Testing

@testable import CommandLineTests

extension EverydayFaultTests {
  @Suite(.long) struct Long {
    private let suite = EverydayFaultTests()

    @Test(arguments: ["split", "reset"]) func `a TCP fault breaks a careless client`(fault: String)
      throws
    {
      let text = try suite.download(of: 4000, fault: fault)
      expectContains(text, "Invalid")
    }
  }
}
