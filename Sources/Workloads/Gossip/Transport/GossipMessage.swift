import EddyTiming

/// A message between nodes. It may carry entries, acknowledge entries, and measure the round trip.
///
///     {"type": "gossip", "incarnation": 81726, "to": 29181, "at": 71200, "echo": [68100, 900],
///      "route": [0, 1, 71000], "parent": 0, "round": [0, 370000, 0], "keepalive": true,
///      "acks": [[5, 29181, 12]], "entries": [[3, 81726, 4, 17, 19]], "forgotten": [[3, 81726, 6, 2]]}
///
/// Times are microseconds on the sender's clock, or durations in microseconds. An origin is a node's index
/// and an incarnation. `acks` has origins, each with the number of its entries that the sender has. `entries`
/// has origins, each with the number of the first entry and then the entries; `forgotten` has a count instead
/// of the entries. `backlog` has the form of `acks`. The first number of `round` is unused.
struct GossipMessage: Equatable {
  static let type: StaticString = "gossip"

  /// A root's round, passed down the tree.
  struct Round: Equatable {
    /// The time until the next round.
    var due: Duration
    /// The time before the next round at which the receiver's batch must arrive at the sender to be passed up in time.
    var batchOffset: Duration
    /// Whether the next round comes with or without entries.
    var isKeepalivePromised = false
  }

  /// A stamp of the receiver, and for how long the sender has had it.
  struct Echo: Equatable {
    var stamp: Timestamp
    /// Nil, written as −1, if the sender was stalled and does not know when the stamp arrived.
    var held: Duration?
  }

  /// The number of entries of an origin that the sender has.
  struct Acknowledgement: Equatable {
    var origin: Origin
    var count: Int
  }

  struct Flags: OptionSet {
    let rawValue: UInt8

    /// The acknowledgements are all that the sender has.
    static let complete = Flags(rawValue: 1 << 0)
    /// The entries also travel along the tree, so these copies need no acknowledgement.
    static let push = Flags(rawValue: 1 << 1)
    /// Some entries are late already, because a node has lost its parent or found a new one.
    static let urgent = Flags(rawValue: 1 << 2)
    /// The sender asks for an immediate reply with everything that it lacks. To a complete message the reply
    /// is complete too.
    static let replyRequested = Flags(rawValue: 1 << 3)
    /// To the parent: a node below the sender may lack entries of the sender. To others: any node may, besides
    /// ``GossipMessage/unreached``.
    static let pending = Flags(rawValue: 1 << 4)
    /// The sender asks for an immediate acknowledgement, without entries.
    static let acknowledgementRequested = Flags(rawValue: 1 << 5)
    /// The sender is about to exit, so it will not keep what it acknowledges.
    static let leaving = Flags(rawValue: 1 << 6)
  }

  /// The sender's incarnation.
  var incarnation: Int
  /// The receiver's incarnation, as far as the sender knows. The echo and the choice of entries refer to this
  /// incarnation.
  var receiver: Int?
  /// The sender's clock. Each message has a later stamp than the one before.
  var stamp: Timestamp
  var echo: Echo?
  /// The sender's parent; nil if it is the root.
  var parent: Int?
  /// The sender's route to its root.
  var route: RootRoute
  /// Present if the sender passes a round down.
  var round: Round?
  var entries: [GossipLog.Run] = []
  /// In place of entries that are too long for a message: their origins, with the numbers that the sender has.
  var backlog: [Acknowledgement] = []
  var acknowledgements: [Acknowledgement] = []
  var flags: Flags = []
  /// In a message to the parent: the responsive nodes below the sender, ascending.
  var below: [Int] = []
  /// In other messages: the nodes that the sender's root cannot reach, ascending.
  var unreached: [Int] = []
  /// The tree that the sender was given; nil if it was given none.
  var tree: SpanningTree?
  /// For a receiver that has not been told its workload. It is only written.
  var workload: String?
}

/// A point on some node's clock, in microseconds: how messages give times.
///
/// Nodes' clocks are not synchronized, so only stamps of the same node can be compared.
struct Timestamp: Hashable, Comparable {
  var microseconds: Int

  static let zero = Timestamp(microseconds: 0)

  init(microseconds: Int) { self.microseconds = microseconds }

  /// The microsecond in which an instant of this node's clock lies.
  init(_ instant: Instant) { microseconds = instant.nanoseconds / 1000 }

  /// The instant of this node's clock at which the microsecond begins.
  var instant: Instant { Instant(nanoseconds: microseconds * 1000) }

  static func < (a: Timestamp, b: Timestamp) -> Bool { a.microseconds < b.microseconds }

  static func + (stamp: Timestamp, duration: Duration) -> Timestamp {
    Timestamp(microseconds: stamp.microseconds + duration.nanoseconds / 1000)
  }
}
