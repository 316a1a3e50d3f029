public import EddyNode

/// Maelstrom's `g-counter` and `pn-counter`: a counter that every node can add to and read.
///
/// A state-based counter (Shapiro et al., "Conflict-free replicated data types", 2011) with one
/// `CounterShard` per node. An add goes to the shard of the node that is asked, and is acknowledged when it is
/// stored, so that no crash undoes it. The states of shards spread by ``Gossip``. A read is answered at once
/// with the sum of the states that this node knows to be stored. It also makes the node look up the shards of unreachable
/// nodes, for later reads (`CounterCatchUp`).
///
/// A sum has 64 bits. A node refuses an add that would overflow the sum as it knows it. If several nodes
/// together overflow it, the sum wraps, and is the same everywhere.
public final class Counter: Handler, GossipingHandler {
  public struct Options: Sendable {
    /// Whether negative numbers are refused.
    public var growsOnly: Bool
    /// The maximum time that an add waits for others to share a write with. With zero, it waits only for a write that is
    /// in flight.
    public var flush: Duration
    /// The minimum time between two rounds of gossip. A longer window saves messages, and reads may be older.
    public var window: Duration

    public init(
      growsOnly: Bool, flush: Duration = .zero, window: Duration = .milliseconds(2000)
    ) {
      self.growsOnly = growsOnly
      self.flush = flush
      self.window = window
    }
  }

  private let options: Options
  private let totals: ShardTotals
  let gossip: Gossip
  private let shard: CounterShard
  private let catchUp: CounterCatchUp

  public convenience init(_ options: Options) { self.init(options, gossip: .init(window: options.window)) }

  package init(_ options: Options, gossip: Gossip.Options) {
    self.options = options
    let totals = ShardTotals()
    self.totals = totals
    let gossip = Gossip(gossip, workload: options.growsOnly ? "g-counter" : "pn-counter") {
      gossip, entry, id in
      if let superseded = totals.learn(entry, from: id) { gossip.forget(superseded) }
    }
    self.gossip = gossip
    shard = CounterShard(flush: options.flush) { state, node in
      gossip.publish(ShardTotals.entry(state, of: node.index), on: node)
      if node.isStopping { gossip.stop(on: node) }
    }
    catchUp = CounterCatchUp(gossip: gossip, shard: shard, totals: totals, window: options.window)
  }

  public func start(on node: Node) {
    gossip.start(on: node)
    shard.start(on: node)
  }

  public func stop(on node: Node) {
    shard.stop(on: node)
    gossip.stop(on: node)
  }

  /// What is acknowledged is in `seq-kv`, so no peer has to confirm it.
  public func isReadyToExit(on node: Node) -> Bool { !shard.hasWaitingAdds }

  public func wouldLoseData(on node: Node) -> Bool { false }

  public func receive(_ message: Message, on node: Node) throws(RPCError) {
    switch message.type {
    case "add":
      let delta = try message.integer("delta")
      guard delta >= 0 || !options.growsOnly else {
        throw .malformedRequest("the field \"delta\" must not be negative, as this counter only grows")
      }
      guard shard.fits(delta, onto: totals.sum) else {
        throw .preconditionFailed("the sum would exceed 64 bits")
      }
      try shard.add(delta, for: message, on: node)
    case "read":
      shard.notice(message.source, on: node)
      node.reply(to: message, type: "read_ok") { $0.field("value", totals.sum) }
      catchUp.noteRead(on: node)
    case "gossip":
      try gossip.receive(message, on: node)
    default:
      throw .notSupported(type: message.type)
    }
  }
}

extension Counter {
  public func writeState(to state: inout JSONWriter, on node: Node) {
    state.field("value", totals.sum)
    state.field("parts") {
      $0.object { parts in
        for (index, name) in node.cluster.enumerated() {
          if let total = totals.total(of: index) { parts.field(key: name, total) }
        }
      }
    }
    state.field("pending", shard.pendingDeltas)
    gossip.writeState(to: &state, on: node)
  }
}

/// The latest known states of all shards.
final class ShardTotals {
  /// Each shard's state, and the entry that reported it.
  private var shards: [Int: (state: CounterShard.State, source: EntryID)] = [:]
  private(set) var sum = 0

  /// The sum of a node's adds, as far as it is known here; nil if no state of its shard is.
  func total(of node: Int) -> Int? { shards[node]?.state.total }

  /// Whether a state of a node's shard is newer than the known state, and changes the sum.
  func isNews(_ state: CounterShard.State, of node: Int) -> Bool {
    let known = shards[node]?.state ?? CounterShard.State()
    return state.version > known.version && state.total != known.total
  }

  /// The entry that reports a shard to others: `[node, version, total]`.
  static func entry(_ state: CounterShard.State, of node: Int) -> RawJSON {
    RawJSON(encoding: [node, state.version, state.total])
  }

  /// Applies an entry. Returns the entry that is superseded: that of the shard's previous state, or this one
  /// if its state is older or malformed; nil if there is none.
  func learn(_ entry: RawJSON, from source: EntryID) -> EntryID? {
    var reader = entry.reader
    guard let numbers = try? [Int](reading: &reader),
      numbers.count == 3
    else { return source }
    let (node, state) = (numbers[0], CounterShard.State(version: numbers[1], total: numbers[2]))
    let known = shards[node]
    guard state.version > known?.state.version ?? 0 else { return source }
    shards[node] = (state, source)
    sum = sum &- (known?.state.total ?? 0) &+ state.total
    return known?.source
  }
}
