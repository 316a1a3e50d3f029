import EddyNode
import EddyTiming

/// What one node tells another: its state, and perhaps entries. docs/internals/node-protocols.md describes the JSON.
struct GossipMessage: Equatable {
  static let type: StaticString = "gossip"

  struct Flags: OptionSet {
    let rawValue: UInt8

    /// The receiver must answer at once.
    static let ask = Flags(rawValue: 1 << 0)
    /// The sender lacks entries of the receiver, which must send them at once.
    static let missing = Flags(rawValue: 1 << 1)
    static let round = Flags(rawValue: 1 << 2)
    /// The sender has work that the receiver may have delegated.
    static let pending = Flags(rawValue: 1 << 3)
    /// A fault has delayed the entries.
    static let urgent = Flags(rawValue: 1 << 4)
    /// The sender is stopping, and will not keep what it confirms.
    static let leaving = Flags(rawValue: 1 << 5)
    /// The sender is still catching up with its other links.
    static let behind = Flags(rawValue: 1 << 6)
  }

  /// The receiver's latest message. It gives the round trip without synchronized clocks, as in RFC 3550, section 6.4.1.
  struct Echo: Equatable {
    var incarnation: Int
    var stamp: Instant
    /// The time since it arrived; nil if the sender was stalled.
    var held: Duration?
  }

  struct NextRound: Equatable {
    var delay: Duration
    /// How much earlier the sender needs entries, to pass them to its own hub.
    var lead: Duration
  }

  var incarnation: Int
  /// The sender's clock. It grows with each message to the same peer.
  var stamp: Instant
  var vector: VectorListing
  var flags: Flags = []
  var echo: Echo?
  var nextRound: NextRound?
  /// The sender's silent links.
  var unreached: [Int] = []
  var entries: [GossipLog.Run] = []
  var tree: SpanningTree?
  /// For a node without a workload argument, which reads it before it has a ``Gossip``.
  var workload: String?
  /// The hash of the sender's `node_ids`. It comes with every full vector.
  var cluster: Int?
  /// Whether more entries will follow.
  var isBacklog: Bool = false
  /// The full vector of the log from which the entries are, if that is not the sender's current one.
  var snapshot: [Int]?
  /// The entries beyond its vector that the sender does not want from the receiver.
  var skipped = RangeListing()

  /// About the bytes that it takes without entries.
  var lengthOfState: Int {
    let numbers: Int = unreached.count + (tree?.parents.count ?? 0) + (snapshot?.count ?? 0)
    return 200 + vector.length + 8 * skipped.lists.reduce(numbers) { $0 + $1.count }
  }
}

extension GossipMessage {
  /// In microseconds: far above any real time, and so low that sums cannot overflow.
  private static let times = -(1 << 50)..<(1 << 50)
  private static let delays = 0..<(1 << 50)
  private static let flagNames: [(Flags, String)] = [
    (.ask, "ask"), (.missing, "missing"), (.round, "round"), (.pending, "pending"), (.urgent, "urgent"),
    (.leaving, "leaving"), (.behind, "behind"),
  ]

  /// Whether a message is from a version before 0.5.0.
  static func hasOldFormat(_ message: Message) -> Bool {
    !message.contains("counts") && !message.contains("cluster")
      && ["has", "pull", "route", "fetch", "piece", "fragment"].contains(where: message.contains)
  }

  /// Reads a message and checks every number in it, so that no message can make a node trap.
  init(_ message: Message, nodes: Int) throws(RPCError) {
    incarnation = try message.integer("incarnation", in: Origin.incarnations)
    stamp = Instant(microseconds: try message.integer("at", in: Self.times))
    vector = try VectorListing(message, nodes: nodes)
    entries = try message.runs(nodes: nodes)
    for (flag, name) in Self.flagNames where message.contains(name) { flags.insert(flag) }
    cluster = try message.optionalInteger("cluster")
    if message.contains("skip") { skipped = try RangeListing("skip", of: message, nodes: nodes) }
    isBacklog = message.contains("more")
    if isBacklog, message.contains("snapshot") {
      snapshot = try VectorListing.numbers(in: "snapshot", of: message, nodes: nodes)
    }
    if message.contains("echo") {
      let numbers = try message.integers("echo", in: [Origin.incarnations, Self.times, Self.times])
      let held: Duration? = numbers[2] < 0 ? nil : .microseconds(numbers[2])
      echo = Echo(incarnation: numbers[0], stamp: Instant(microseconds: numbers[1]), held: held)
    }
    if message.contains("next") {
      let numbers = try message.integers("next", in: [Self.delays, Self.delays])
      nextRound = NextRound(delay: .microseconds(numbers[0]), lead: .microseconds(numbers[1]))
    }
    if message.contains("unreached") {
      unreached = try message.value("unreached", as: [Int].self)
      let areNodes = unreached.allSatisfy((0..<nodes).contains)
      guard areNodes, unreached.count <= nodes else { throw Message.outOfRange("unreached") }
    }
    if message.contains("tree") {
      let parents = try message.value("tree", as: [Int].self)
      tree = parents.count == nodes ? SpanningTree(parents: parents.map { $0 < 0 ? nil : $0 }) : nil
      guard tree != nil else {
        throw .malformedRequest("the field \"tree\" must give each node's parent, and one root")
      }
    }
  }

  /// Writes the fields beside `type` and the entries.
  func writeState(to body: inout JSONWriter) {
    body.field("incarnation", incarnation)
    body.field("at", stamp.microseconds)
    if let echo {
      body.field("echo", [echo.incarnation, echo.stamp.microseconds, echo.held?.microseconds ?? -1])
    }
    vector.write(to: &body)
    if let cluster { body.field("cluster", cluster) }
    if !skipped.lists.isEmpty { body.field("skip", skipped.lists) }
    // Version 0.5.0 requires a number.
    if isBacklog { body.field("more", 0) }
    if let snapshot { body.field("snapshot", snapshot) }
    if let nextRound { body.field("next", [nextRound.delay.microseconds, nextRound.lead.microseconds]) }
    if !unreached.isEmpty { body.field("unreached", unreached) }
    for (flag, name) in Self.flagNames where flags.contains(flag) { body.field(key: name, true) }
    if let tree { body.field("tree", tree.parents.map { $0 ?? -1 }) }
    if let workload { body.field("workload", workload) }
  }
}

extension Instant {
  init(microseconds: Int) { self.init(nanoseconds: microseconds * 1000) }

  var microseconds: Int { nanoseconds / 1000 }
}

extension Duration {
  fileprivate var microseconds: Int { nanoseconds / 1000 }
}
