public import EddyNode
import EddyTiming

/// What workloads need besides publishing and receiving.
extension Gossip {
  /// Throws a definite error that names the limit if an entry is too long, or nests too deep, for a message between nodes.
  /// Call it before ``publish(_:on:)`` with what a client gives. The subject is a name for it, such as `the field "message"`.
  public func checkLength(of entry: RawJSON, called subject: @autoclosure () -> String) throws(RPCError) {
    // Lines that hardly hold an envelope still carry short values, in parts.
    let limit: Int = max(budget.longestValue, budget.room(beside: 0) / 8)
    try Admission.checkLength(entry.bytes.count, of: subject(), limit: limit, in: budget)
    try Admission.checkNesting(of: entry, called: subject())
  }

  /// Notes that other entries known here supersede this one, so that it is no longer sent.
  func forget(_ entry: EntryID) { log.forget(entry, isSuperseded: true) }

  /// Whether this node has nothing to send to the peers that answer, and waits for nothing from them.
  var isSettled: Bool { star.contacts.allSatisfy { $0.isSilent || !$0.lacks(log) && !isWaiting(for: $0) } }

  var awaitsReplication: Bool { replicas.map { $0.confirmed[origin] < log.versions[origin] } ?? false }

  /// Whether a peer that is running, as far as this node knows, has an entry.
  func isReplicated(_ entry: EntryID) -> Bool {
    star.contacts.contains { !$0.isSilent && !$0.status.isLeaving && $0.has.includes(entry) }
  }

  /// Makes a process that has published nothing contact the cluster. Call it after a client's request: the process may have
  /// been restarted, and the request shows that the other nodes have started.
  func announce(on node: Node) {
    if log.versions[origin] == 0 { callRoll(on: node) }
  }

  /// Publishes an empty entry. Spreading it makes all nodes compare their logs, and finds the silent ones.
  func callRoll(on node: Node) {
    guard !star.peers.isEmpty else { return }
    log.forget(log.append(.null, origin: origin), isSuperseded: false)
    flush(on: node)
  }

  /// Calls the roll if gossip has stopped for a second.
  func callRollIfQuiet(on node: Node) {
    let isActive: Bool = star.contacts.contains { $0.wasHeard(after: node.now - .seconds(1)) }
    if !isActive, isSettled { callRoll(on: node) } else { announce(on: node) }
  }

  /// Writes `parent`, the node that gets this node's batches. The hub has none, and has the `role` of a root.
  func writeState(to state: inout JSONWriter, on node: Node) {
    state.field("role", star.parent == nil ? "root" : "child")
    state.field("parent", star.parent.map { node.cluster[$0.index] })
  }
}

/// The handler of a workload whose nodes gossip: broadcast, g-set, the counters, txn-rw-register.
protocol GossipingHandler: Handler {
  var gossip: Gossip { get }
}

extension GossipingHandler {
  public func stop(on node: Node) { gossip.stop(on: node) }

  public func isReadyToExit(on node: Node) -> Bool { gossip.isHandedOver }

  /// A node with a disk acknowledges only what it has stored.
  public func wouldLoseData(on node: Node) -> Bool { node.storage == nil && gossip.holdsLastCopy }
}
