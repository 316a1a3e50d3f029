import EddyWire
import Foundation
import TestSupport
import Testing

extension JSONFuzzTests {
  @Suite(.long) struct Long {
    private let suite = JSONFuzzTests()

    @Test(arguments: UInt64(101)..<108)
    func mutatedValuesAreAcceptedAsFoundationAcceptsThem(seed: UInt64) throws {
      try suite.mutatedValuesAreAcceptedAsFoundationAcceptsThem(seed: seed)
    }
  }
}
