package import EddyNode
import EddyTiming

/// Broadcast with one set and two timers: `eddy-node broadcast --simple`. It solves the challenges 3a to 3e.
///
/// The nodes form a star around the first node, the hub, so a value takes two hops from any node to any other. A node
/// remembers which values each neighbor has not acknowledged:
///
/// - The **flush timer** sends the new values as one batch per neighbor. That saves most messages.
/// - The **retransmit timer** fires every 100 ms, and sends values again whose acknowledgement is overdue. That repairs
///   lost messages and healed partitions.
///
/// ```
/// n3 → n0  {"type": "batch", "values": [7, 9], "sent": 1200000000}
/// n0 → n3  {"type": "batch_ack", "values": [7, 9], "sent": 1200000000}
/// ```
///
/// It does not survive everything. While the hub is down or cut off, no value spreads. A node that restarts has forgotten
/// its values, and nobody sends them again. ``Broadcast`` handles both.
package final class SimpleBroadcast: Handler {
  private final class Neighbor {
    let name: String
    /// The values that wait for the flush timer.
    var unsent: [Int] = []
    /// The values that were sent and not acknowledged, each with the time of its latest copy.
    var unacknowledged: [Int: Instant] = [:]
    /// The time that the latest acknowledgement took.
    var roundTrip = Duration.zero
    /// The number of retransmissions since then.
    var retries = 0

    init(_ name: String) { self.name = name }
  }

  private let flushInterval: Duration
  private let retransmitInterval: Duration
  private var values: Set<Int> = []
  private var neighbors: [Neighbor] = []
  private var flushTimer: TimerID?

  package init(flushInterval: Duration, retransmitInterval: Duration) {
    self.flushInterval = flushInterval
    self.retransmitInterval = retransmitInterval
  }

  package func start(on node: Node) {
    let hub = node.cluster[0]
    neighbors = (node.id == hub ? node.peers : [hub]).map(Neighbor.init)
    node.every(retransmitInterval) { [unowned self] in retransmit(on: $0) }
  }

  package func receive(_ message: Message, on node: Node) throws(RPCError) {
    switch message.type {
    case "topology":
      // The suggested grid has paths of up to eight hops, which is too slow for challenge 3d.
      node.reply(to: message, type: "topology_ok")
    case "broadcast":
      learn([try message.integer("message")], from: message.source, on: node)
      node.reply(to: message, type: "broadcast_ok")
    case "read":
      node.reply(to: message, type: "read_ok") { $0.field("messages", values.sorted()) }
    case "batch":
      try receiveBatch(message, on: node)
    case "batch_ack":
      try receiveAcknowledgement(message, on: node)
    default:
      throw .notSupported(type: message.type)
    }
  }

  /// At SIGTERM, no value may wait for a timer.
  package func stop(on node: Node) { flush(on: node) }

  package func isReadyToExit(on node: Node) -> Bool {
    neighbors.allSatisfy { $0.unsent.isEmpty && $0.unacknowledged.isEmpty }
  }

  package func wouldLoseData(on node: Node) -> Bool {
    values.contains { value in neighbors.allSatisfy { $0.unacknowledged[value] != nil } }
  }

  // MARK: Receiving

  /// Stores values, and queues the new ones for every neighbor except their sender.
  private func learn(_ batch: [Int], from sender: String, on node: Node) {
    let new = batch.filter { values.insert($0).inserted }
    for neighbor in neighbors where neighbor.name != sender { neighbor.unsent += new }
    guard flushTimer == nil, neighbors.contains(where: { !$0.unsent.isEmpty }) else { return }
    flushTimer = node.after(flushInterval) { [unowned self] node in
      flushTimer = nil
      flush(on: node)
    }
  }

  /// Acknowledges known values too: a second copy may mean that the first acknowledgement was lost.
  private func receiveBatch(_ message: Message, on node: Node) throws(RPCError) {
    let batch = try message.value("values", as: [Int].self)
    let sent = try message.integer("sent")
    learn(batch, from: message.source, on: node)
    node.send(to: message.source, type: "batch_ack") {
      $0.field("values", batch)
      $0.field("sent", sent)
    }
  }

  private func receiveAcknowledgement(_ message: Message, on node: Node) throws(RPCError) {
    let sent = Instant(nanoseconds: try message.integer("sent"))
    guard let neighbor = neighbors.first(where: { $0.name == message.source }), .zero <= sent,
      sent <= node.now
    else {
      throw .malformedRequest("this node has sent no such batch")
    }
    for value in try message.value("values", as: [Int].self) { neighbor.unacknowledged[value] = nil }
    neighbor.roundTrip = node.now - sent
    neighbor.retries = 0
  }

  // MARK: The two timers

  private func flush(on node: Node) {
    for neighbor in neighbors {
      send(neighbor.unsent, to: neighbor, on: node)
      neighbor.unsent = []
    }
  }

  private func retransmit(on node: Node) {
    for neighbor in neighbors {
      // Wait twice as long after each retry, and longer on a slow network. One slow reply may be an accident.
      let timeout = max(
        retransmitInterval * (1 << neighbor.retries), min(neighbor.roundTrip * 3 / 2, .seconds(2)))
      guard neighbor.unacknowledged.values.contains(where: { node.now - $0 >= timeout }) else { continue }
      neighbor.retries = min(neighbor.retries + 1, 3)
      // A dictionary's order differs between runs, and a seed must replay exactly.
      send(neighbor.unacknowledged.keys.sorted(), to: neighbor, on: node)
    }
  }

  private func send(_ batch: [Int], to neighbor: Neighbor, on node: Node) {
    for value in batch { neighbor.unacknowledged[value] = node.now }
    // The receiver drops a line that is too long. An integer takes at most 21 bytes.
    let limit = max(1, node.maximumLineLength / 64)
    for start in stride(from: 0, to: batch.count, by: limit) {
      node.send(to: neighbor.name, type: "batch") {
        $0.field("values", Array(batch[start...].prefix(limit)))
        $0.field("sent", node.now.nanoseconds)
      }
    }
  }
}
