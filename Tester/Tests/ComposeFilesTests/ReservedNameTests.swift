import EddyNetwork
import TesterSupport
import Testing

@testable import EddyComposeFiles

@Suite(.threaded) struct ReservedNameTests {
  @Test func theReservedNamesAreThoseOfTheMaelstromServices() {
    let names: [String] = [
      LinearizableKV.name, SequentialKV.name, LastWriterWinsKV.name, TimestampService.name,
    ]
    expectEqual(Cluster.reserved.sorted(), names.sorted())
  }
}
