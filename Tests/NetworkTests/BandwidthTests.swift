import EddyNetwork
import EddyNode
import EddyTiming
import TestSupport
import Testing

@Suite(.threaded) struct BandwidthTests {
  /// A byte takes a millisecond.
  @Test(arguments: DeliveryOrder.allCases) func `each direction of a link has its own queue`(
    order: DeliveryOrder
  ) {
    var network = Network(
      nodes: 3, latency: Latency(mean: 10), deliveryOrder: order, random: SeededGenerator(seed: 1))
    network.links = LinkQueues(bitsPerSecond: 8000)
    func line(_ bytes: Int) -> [UInt8] {
      let text = Array(#"{"src":"a","dest":"b","body":{"type":"x"}}"#.utf8)
      return text + repeatElement(32, count: bytes - 1 - text.count)
    }
    network.send(line(1000), from: .node(0), to: .node(1), at: .zero)
    network.send(line(100), from: .node(0), to: .node(1), at: .zero)
    network.send(line(100), from: .node(1), to: .node(0), at: .zero)
    network.send(line(200), from: .node(2), to: .node(1), at: .zero)
    network.send(line(1000), from: .client(0), to: .node(1), at: .zero)
    network.transmit(
      SocketTransmission(line: line(1000), source: 0, destination: 2, isLossy: true, packetLength: 40),
      at: .zero)
    var arrivals = Array(repeating: -1, count: 6)
    while let next = network.nextDeadline {
      while let envelope = network.deliver(at: next) { arrivals[envelope.id] = next.nanoseconds / 1_000_000 }
    }
    expectEqual(arrivals, [1010, 1110, 110, 210, 0, 50])
    expectEqual(network.load.messages, 0)
  }
}
