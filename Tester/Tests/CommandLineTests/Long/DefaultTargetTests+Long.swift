import TesterSupport
import Testing

@testable import CommandLineTests

extension DefaultTargetTests {
  @Suite(.long) struct Long {
    private let suite = DefaultTargetTests()

    @Test(.needsNamespaces, arguments: ["--store store"])
    func sourcesInStoreAreInput(flags: String) throws {
      try suite.sourcesInStoreAreInput(flags: flags)
    }
  }
}
