import TestSupport
import Testing

@testable import EddyRaft

/// What counts as durable of a log whose end is replaced.
@Suite(.threaded) struct DurabilityTests {
  @Test func entriesThatReplaceDurableOnesAreNotDurableUntilTheyAreSynced() {
    var durability = Durability(durableIndex: 10)
    durability.write(keeping: 6, lastIndex: 12)
    expectEqual(durability.durableIndex, 6)
    _ = durability.note(1)
    expectEqual(durability.durableIndex, 12)
  }

  @Test func aRecordOfEntriesThatWereReplacedMakesOnlyTheOthersDurable() {
    var durability = Durability(durableIndex: 0)
    durability.write(keeping: 0, lastIndex: 8)
    durability.write(keeping: 3, lastIndex: 9)
    _ = durability.note(1)
    expectEqual(durability.durableIndex, 3)
    _ = durability.note(2)
    expectEqual(durability.durableIndex, 9)
  }
}
