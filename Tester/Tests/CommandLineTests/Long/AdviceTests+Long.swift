import TesterSupport
import Testing

@testable import CommandLineTests

extension AdviceTests {
  @Suite(.long) struct Long {
    private let suite = AdviceTests()

    @Test(arguments: [
      ("--suite true --shrink", "select fewer tests"),
      ("--suite true --fault 'partition db'", "Use --suite-fault 'partition db'"),
      ("--suite true --list-faults --findings f", "takes no --findings"),
    ])
    func aMistakeLeadsToTheRightFlag(flags: String, advice: String) throws {
      try suite.aMistakeLeadsToTheRightFlag(flags: flags, advice: advice)
    }
  }
}
