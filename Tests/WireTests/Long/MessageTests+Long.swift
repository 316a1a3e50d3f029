import EddyWire
import TestSupport
import Testing

extension QuickIndexTests {
  @Suite(.long) struct Long {
    private let suite = QuickIndexTests()

    @Test(arguments: UInt64(1)..<8)
    func bothWaysSayTheSame(seed: UInt64) {
      suite.bothWaysSayTheSame(seed: seed)
    }
  }
}
