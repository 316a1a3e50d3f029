import TesterSupport
import Testing

@testable import WorkloadFaultsTests
@testable import WorkloadsTests

extension GuaranteeTests {
  @Suite(.long) struct Long {
    private let suite = GuaranteeTests()

    @Test(arguments: cases)
    func `a guarantee holds`(guarantee: Guarantee, subject: Subject) throws {
      try suite.`a guarantee holds`(guarantee: guarantee, subject: subject)
    }

    @Test(arguments: cases)
    func `it holds if init does not announce a restart`(guarantee: Guarantee, subject: Subject) throws {
      try suite.`it holds if init does not announce a restart`(guarantee: guarantee, subject: subject)
    }
  }
}
