import TesterSupport
import Testing

@testable import CommandLineTests

extension ScriptOutputTests {
  @Suite(.long) struct Long {
    private let suite = ScriptOutputTests()

    /// Scripts rely on these lines too. Do not adapt them to new output.
    @Test(arguments: [
      ("true", "--seeds 1..1", ["1 seed, 0 failing", "Valid"]),
      ("false", "--seeds 1..9 --until-failure --jobs 1", ["1 of 9 seeds, 1 failing"]),
    ])
    func `lines keep their beginnings`(command: String, flags: String, prefixes: [String]) throws {
      try suite.`lines keep their beginnings`(command: command, flags: flags, prefixes: prefixes)
    }
  }
}
