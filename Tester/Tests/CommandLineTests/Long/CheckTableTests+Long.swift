import TesterSupport
import Testing

@testable import CommandLineTests

extension CheckTableTests {
  @Suite(.long) struct Long {
    @Test(.needs("cc"), .needsNamespaces) func everyCellFailsAWrongProgramOrGivesAReason() throws {
      try CheckTableTests().check("*")
    }
  }
}
