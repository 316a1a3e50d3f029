import EddyNode
import EddyTiming

/// Decides which nodes an owner sends its segments to.
///
/// Segments are not acknowledged. So a node that has been sent many segments and has said nothing is pinged. If it does not
/// answer, it gets only a ping now and then. When it is back, it reads what it has missed from lin-kv.
struct SegmentAudience {
  private struct Listener {
    /// The number of segments since the node was last heard.
    var unanswered = 0
    /// The times of the first and of the latest ping without an answer.
    var pings: (first: Instant, latest: Instant)?
    var lastHeard: Instant?
  }

  /// A node is pinged after this many segments, and after this much silence.
  private static let threshold = (segments: 16, silence: Duration.seconds(4))
  /// The time between two pings, and the time without an answer after which segments stop.
  private static let pingInterval = Duration.seconds(3)

  private var listeners: [Listener]

  init(nodes: Int) { listeners = Array(repeating: Listener(), count: nodes) }

  mutating func hear(_ peer: Int, at now: Instant) { listeners[peer] = Listener(lastHeard: now) }

  func lastHeard(_ peer: Int) -> Instant? { listeners[peer].lastHeard }

  /// What to send a node for a new segment.
  mutating func plan(for peer: Int, at now: Instant) -> (segment: Bool, ping: Bool) {
    listeners[peer].unanswered += 1
    let lastHeard = listeners[peer].lastHeard ?? now
    listeners[peer].lastHeard = lastHeard
    guard let (first, latest) = listeners[peer].pings else {
      let isQuiet =
        listeners[peer].unanswered > Self.threshold.segments && now - lastHeard >= Self.threshold.silence
      if isQuiet { listeners[peer].pings = (now, now) }
      return (true, isQuiet)
    }
    let isDue = now - latest >= Self.pingInterval
    if isDue { listeners[peer].pings = (first, now) }
    return (now - first < Self.pingInterval, isDue)
  }
}

extension Kafka {
  /// Sends a stored segment to the nodes that listen. It is contested if this node has lost a slot just before it.
  func announce(_ segment: KafkaSegment, isContested: Bool, on node: Node) {
    let encoded = RawJSON(encoding: segment)
    for (index, peer) in node.cluster.enumerated() where index != node.index {
      let plan = audience.plan(for: index, at: node.now)
      if plan.segment {
        node.send(to: peer, type: "segment") {
          $0.field("segment", encoded)
          if isContested { $0.field("contested", true) }
        }
      }
      if plan.ping { node.send(to: peer, type: "ping") }
    }
  }

  /// Handles `ping` and `pong`.
  func receivePing(_ message: Message, on node: Node) throws(RPCError) {
    guard let peer = node.cluster.firstIndex(of: message.source) else {
      throw .notSupported(type: message.type)
    }
    audience.hear(peer, at: node.now)
    if message.type == "ping" { node.send(to: message.source, type: "pong") }
  }
}
