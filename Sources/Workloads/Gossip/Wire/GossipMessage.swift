import EddyNode
import EddyTiming

/// What one node tells another: its status, and perhaps entries. docs/internals/node-protocols.md describes the JSON.
struct GossipMessage {
  struct Status: Equatable {
    var has = VersionVector()
    /// Whether nodes that the receiver reaches through the sender may lack some of those entries.
    var isPending: Bool = false
    /// The nodes that the sender cannot reach for the receiver.
    var unreached: [Int] = []
    var isCatchingUp: Bool = false
    /// Whether the sender is stopping, and will not keep what it confirms.
    var isLeaving: Bool = false
  }

  /// The stamp of the receiver's latest message, and the time since it arrived. That gives the round trip (RFC 3550, 6.4.1).
  typealias Echo = (incarnation: Int, stamp: Instant, held: Duration)

  var incarnation: Int
  /// The sender's clock. It grows with each message to the same peer.
  var stamp: Instant
  var status: Status
  var runs: [GossipLog.Run] = []
  var echo: Echo?
  /// Whether the receiver must answer at once.
  var asks: Bool = false
  var isRound: Bool = false
  /// The time until the sender passes on the receiver's batch; nil if it would do so at once.
  var nextFlush: Duration?
  /// The stamp of a message that the receiver has read. The vector then leaves out what both nodes had at that time.
  var since: Instant?
  var tree: SpanningTree?
}

extension GossipMessage {
  /// In microseconds: far above any real time, and so low that sums cannot overflow.
  static let times: Range<Int> = -(1 << 50)..<(1 << 50)
  private static let delays: Range<Int> = 0..<(1 << 50)

  /// Checks every number, so that no message can make a node trap. Drops an echo of another process than `receiver`.
  init(_ message: Message, to receiver: Int, nodes: Int, _ log: inout GossipLog) throws(RPCError) {
    incarnation = try message.integer("from", in: Origin.incarnations)
    stamp = .zero + .microseconds(try message.integer("at", in: Self.times))
    runs = try message.runs(nodes: nodes)
    (asks, isRound) = (message.contains("ask"), message.contains("round"))
    status = Status(
      isPending: message.contains("pending"), isCatchingUp: message.contains("behind"),
      isLeaving: message.contains("leaving"))
    let counts: [Int] = try message.value("has", as: [Int].self)
    for start in stride(from: 0, to: counts.count, by: 3) {
      guard start + 2 < counts.count, GossipLog.numbers.contains(counts[start + 2]),
        case let origin = Origin(node: counts[start], incarnation: counts[start + 1]),
        origin.isValid(nodes: nodes)
      else { throw Message.outOfRange("has") }
      status.has.raise(log.index(of: origin), to: counts[start + 2])
    }
    if message.contains("since") {
      since = .zero + .microseconds(try message.integer("since", in: Self.times))
    }
    if message.contains("next") { nextFlush = .microseconds(try message.integer("next", in: Self.delays)) }
    if message.contains("unreached") { status.unreached = try message.value("unreached", as: [Int].self) }
    if message.contains("echo") {
      let parts: [Int] = try message.integers("echo", in: [Origin.incarnations, Self.times, Self.delays])
      echo = parts[0] == receiver ? (receiver, .zero + .microseconds(parts[1]), .microseconds(parts[2])) : nil
    }
    if message.contains("tree") {
      tree = SpanningTree(parents: try message.value("tree", as: [Int].self).map { $0 < 0 ? nil : $0 })
      guard tree?.parents.count == nodes, tree?.isValid == true else { throw Message.outOfRange("tree") }
    }
  }

  func write(to body: inout JSONWriter, _ log: GossipLog, listing isListed: (_ origin: Int) -> Bool) {
    body.field("from", incarnation)
    body.field("at", stamp.nanoseconds / 1000)
    if let echo {
      body.field("echo", [echo.incarnation, echo.stamp.nanoseconds / 1000, echo.held.nanoseconds / 1000])
    }
    if let since { body.field("since", since.nanoseconds / 1000) }
    var counts: [Int] = []
    for (index, origin) in log.origins.enumerated() where isListed(index) {
      counts += [origin.node, origin.incarnation, status.has[index]]
    }
    body.field("has", counts)
    if let nextFlush { body.field("next", nextFlush.nanoseconds / 1000) }
    if !status.unreached.isEmpty { body.field("unreached", status.unreached) }
    if asks { body.field("ask", true) }
    if isRound { body.field("round", true) }
    if status.isPending { body.field("pending", true) }
    if status.isCatchingUp { body.field("behind", true) }
    if status.isLeaving { body.field("leaving", true) }
    runs.write(to: &body)
  }
}
