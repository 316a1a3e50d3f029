import EddyNetwork
import Expectations
import TestThreads
import Testing

@testable import EddyCompose

@Suite(.threaded) struct ReservedNameTests {
  @Test func theReservedNamesAreThoseOfTheMaelstromServices() {
    let names: [String] = [
      LinearizableKV.name, SequentialKV.name, LastWriterWinsKV.name, TimestampService.name,
    ]
    expectEqual(Cluster.reserved.sorted(), names.sorted())
  }
}
