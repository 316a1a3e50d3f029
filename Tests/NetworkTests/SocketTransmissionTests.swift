import EddyNetwork
import EddyNode
import EddyRecords
import EddyTiming
import TestSupport
import Testing

/// What hosts send each other for the sockets of their programs.
@Suite(.threaded) struct TransmissionTests {
  private var network = Network(nodes: 2, latency: Latency(mean: 10), random: SeededGenerator(seed: 1))

  private mutating func transmit(isLossy: Bool = false) {
    let line = #"{"src":"n0","dest":"n1","body":{"type":"tcp"}}"#
    network.transmit(
      SocketTransmission(line: Array(line.utf8), source: 0, destination: 1, isLossy: isLossy), at: .zero)
  }

  private mutating func cut() { network.partition = Partition(components: [[0], [1]], nodes: 2) }

  @Test mutating func aDiscardedWriteIsRecordedButKeepsTheDigest() {
    let line = Array(#"{"src":"n0","dest":"n1","body":{"type":"tcp"}}"#.utf8)
    var write = SocketTransmission(line: line, source: 0, destination: 1, isLossy: true)
    write.isDiscarded = true
    network.transmit(write, isLost: true, at: .zero)
    expectEqual([network.nextID, network.transmissionCount], [1, 0])
  }

  private static func at(_ milliseconds: Int) -> Instant { .zero + .milliseconds(milliseconds) }

  /// The receivers of all deliveries, all of which are due after the latency.
  private mutating func deliveries() -> [Network.Endpoint] {
    var found: [Network.Endpoint] = []
    while let next = network.nextDeadline {
      expectEqual(next, Self.at(10))
      while let envelope = network.deliver(at: next) { found.append(envelope.destination) }
    }
    return found
  }

  @Test mutating func aSegmentThatIsLostComesBackToItsSender() {
    cut()
    transmit()
    expectEqual(deliveries(), [.node(0)])
  }

  @Test mutating func soDoesOneWhoseAcknowledgementIsLost() {
    network.partition.drop(from: 1, to: 0)
    transmit()
    expectEqual(deliveries(), [.node(1), .node(0)])
  }

  @Test mutating func aDatagramIsLostSilently() {
    cut()
    transmit(isLossy: true)
    expectEqual(deliveries(), [])
  }

  /// Otherwise each of two copies that are lost would lead to two more.
  @Test mutating func copiesDoNotMultiply() {
    cut()
    network.duplication = 1
    transmit()
    expectEqual(deliveries(), [.node(0)])
  }

  /// The host of a killed program stays up.
  @Test mutating func aHostReceivesWhileItsNodeIsDown() {
    network.kill(1, at: .zero)
    transmit()
    expectEqual(deliveries(), [.node(1)])
  }
}
