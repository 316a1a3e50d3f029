public import EddyNode
import EddyTiming

/// What workloads need besides publishing and receiving.
extension Gossip {
  /// Throws a definite error that names the limit if an entry is too long, or nests too deep, for a message between nodes.
  /// Call it before ``publish(_:on:)`` with what a client gives.
  ///
  /// - Parameters:
  ///   - entry: The entry.
  ///   - subject: What the error calls it, such as `the field "message"`.
  public func checkLength(of entry: RawJSON, called subject: @autoclosure () -> String) throws(RPCError) {
    // Lines that hardly hold an envelope still carry short values, in parts.
    let budget = parts.budget
    let limit = max(budget.longestValue, budget.room(beside: 0) / 8)
    try Admission.checkLength(entry.bytes.count, of: subject(), limit: limit, in: budget)
    try Admission.checkNesting(of: entry, called: subject())
  }

  /// Notes that other entries known here supersede this one, so that it is no longer sent.
  func forget(_ entry: EntryID, for successors: Successors = .anyOrigin) {
    log.forget(entry, for: successors)
  }

  /// Whether every link that answers has finished its work.
  var isSettled: Bool { delegation.links.allSatisfy { $0.health == .silent || !$0.hasWork(log) } }

  /// Makes a process that has published nothing contact the cluster. Call it after a client's request: the process may have
  /// been restarted, and the request shows that the other nodes have started.
  func announce(on node: Node) {
    if log.versions[local.origin] == 0 { callRoll(on: node) }
  }

  /// Publishes an empty entry. Spreading it makes all nodes compare their logs, and finds the unreachable ones.
  func callRoll(on node: Node) {
    guard node.cluster.count > 1 else { return }
    log.forget(log.append(.null, origin: local.origin), for: .none)
    flush(on: node)
  }

  /// Calls the roll if gossip has stopped for a second.
  func callRollIfQuiet(on node: Node) {
    let isActive = delegation.links.contains { $0.isUsable && node.now - ($0.heard ?? .zero) < .seconds(1) }
    if !isActive, isSettled { callRoll(on: node) } else { announce(on: node) }
  }

  /// Writes `parent`, the hub to which the node sends its batches. A node without one has the `role` of a root.
  func writeState(to state: inout JSONWriter, on node: Node) {
    let role: StaticString = delegation.hub == nil ? "root" : "child"
    state.field("role", role)
    state.field("parent", delegation.hub.map { node.cluster[$0.index] })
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
