public import EddyNode
import EddyTiming

/// Spreads each node's entries to all nodes that are connected to it, directly or through others, by two-way links.
///
/// Without faults it works like `SimpleBroadcast`: the nodes form a star around a hub, a **flush timer** sends batches, and a
/// **retransmit timer** repairs losses every 100 ms. Six rules keep entries spreading when nodes or links fail.
///
/// # Reading order
/// 1. `Log/GossipLog.swift` and `Log/VersionVector.swift`: what a node knows.
/// 2. `Wire/GossipMessage.swift`: what it tells a peer.
/// 3. This file, `Gossip+Sending.swift` and `Gossip+Receiving.swift`: what happens at each event.
/// 4. `Rules`, in the order of the rules below, and `LinkTiming.swift` for their timeouts.
/// 5. As needed: `Flow` for backlogs, `Log/GossipJournal.swift` for the disk, `Replicas.swift` for `--ack replicated`, and
///    `HandOver.swift` for the graceful stop.
///
/// # Rules
/// 1. **Compare** (`Peer`). Every message has the sender's version vector. Two nodes have work while their vectors differ. Each
///    process publishes at least an empty entry, a *roll call*, so a restart is ordinary work.
/// 2. **Delegate** (`Delegation`). A node owes its log to every peer. It leaves a peer to a node of lower rank that answers and
///    does not list the peer as `unreached`. It serves the other peers, its *links*, itself. That gives a star around n0, a
///    star around n1 without n0, and detours in any connected graph. Nothing is elected.
/// 3. **Watch** (`Watch`). A node expects to hear from a delegate until that has its log and is no longer `pending`.
/// 4. **Retransmit** (`Retransmission`). A node repeats unanswered messages, then marks the link as silent and probes it.
/// 5. **Batch** (`FlushSchedule`). A hub sends one *round* per window. The others send their batches just in time for it.
/// 6. **Slice** (`Outflow`, `Inflow`, `Senders`). A backlog travels once, in slices, as fast as the peer confirms them.
///
/// Only this class sends, delivers entries and sets timers.
///
/// # Invariants
/// `GossipInvariants` checks them in simulated runs.
/// 1. A node knows a prefix of each origin's entries, and no more than the origin has published.
/// 2. A peer's process has everything that it is recorded to have.
/// 3. Another node has every entry that is reported as replicated.
/// 4. If a node has no work left, each peer has had its entries or is silent.
/// 5. No two processes have the same origin.
///
/// # Sources
/// The vectors are those of Scuttlebutt (van Renesse et al., 2008). `pending` detects termination as in Chang's "Echo
/// algorithms" (1982).
public final class Gossip {
  let options: Options
  /// The name of the built-in workload; nil for any other.
  let workload: String?
  /// Runs once for every entry that becomes known here, including this node's own.
  let deliver: (Gossip, RawJSON, EntryID) -> Void
  /// Nil without `--ack replicated`.
  var replicas: Replicas?

  var log = GossipLog()
  /// The log on the node's disk; nil if it is only in memory.
  var journal: GossipJournal?
  var deliveries = Deliveries()
  var deliveryTimer: TimerID?
  var local = LocalNode()
  var membership = Membership()
  var delegation: Delegation
  let retransmission: Retransmission
  var schedule: FlushSchedule
  var stalls: Stalls
  var parts = Parts()
  var senders = Senders()
  var status = StatusLog()
  /// Nil until the node stops.
  var handOver: HandOver?
  private var flushTimer: (id: TimerID, due: Instant)?

  /// - Parameters:
  ///   - options: The window and the other options.
  ///   - deliver: Called with each entry once, in an order that differs between nodes.
  public convenience init(_ options: Options, deliver: @escaping (RawJSON) -> Void) {
    self.init(options) { _, entry, _ in deliver(entry) }
  }

  /// - Parameter deliver: Gets with each entry the ID that ``forget(_:for:)`` takes.
  init(_ options: Options, workload: String? = nil, deliver: @escaping (Gossip, RawJSON, EntryID) -> Void) {
    self.workload = workload
    self.options = options
    self.deliver = deliver
    schedule = FlushSchedule(options: options)
    delegation = Delegation(.star(1), localIndex: 0, options: options)
    retransmission = Retransmission(options: options)
    stalls = Stalls(options, at: .zero)
  }

  /// Takes this node's place in `tree`, by default ``SpanningTree/balanced(_:)``; call it when the node starts.
  public func start(on node: Node, tree: SpanningTree? = nil) {
    let isRestart = node.isRestart || log.revision > 0
    local = LocalNode(in: &log, on: node)
    membership = Membership(node.cluster)
    delegation = Delegation(tree ?? .balanced(node.cluster.count), localIndex: node.index, options: options)
    stalls = Stalls(options, at: node.now)
    parts = Parts(budget: LineBudget(node))
    node.every(options.tick) { [unowned self] in retransmit(on: $0) }
    guard !isRestart else { return announce(on: node) }
    // Maelstrom ends a run in which a message goes to a node that has not started.
    node.after(options.rejoinInterval) { [unowned self] in announce(on: $0) }
  }

  /// Changes the tree. All nodes must use the same one.
  public func take(_ tree: SpanningTree, on node: Node) {
    precondition(tree.parents.count == delegation.peers.count, "a tree has all nodes of the cluster")
    delegation.take(tree)
    if log.revision > 0 { callRoll(on: node) }
  }

  /// Appends an entry of this node's own and spreads it.
  ///
  /// An entry that ``checkLength(of:called:)`` refuses for its length spreads too, in several messages.
  public func publish(_ entry: RawJSON, on node: Node) {
    let id = log.append(entry, origin: local.origin)
    if options.isDirect { push(entry, number: id.number, on: node) }
    deliver(self, entry, id)
    flush(on: node)
  }

  // MARK: The two timers

  /// Sends what is due by rule 5, and sets the flush timer for the rest. Every event ends here.
  func flush(on node: Node) {
    sendDue(on: node)
    guard schedule.deadline != flushTimer?.due else { return }
    if let flushTimer { node.cancel(flushTimer.id) }
    flushTimer = schedule.deadline.map { due in
      (node.after(due - node.now) { [unowned self] in flush(on: $0) }, due)
    }
  }

  /// A tick of the retransmit timer, rule 4: gives up silent links, and asks again wherever an answer is overdue.
  private func retransmit(on node: Node) {
    journal?.store(log, on: node)
    // After a stall, the answers may be waiting in the input.
    guard stalls.noteTick(at: node.now) else { return }

    let silenced = retransmission.markSilentLinks(delegation, at: node.now)
    if !silenced.isEmpty {
      reroute(on: node)
      schedule.markUrgent(delegation.dependents(on: silenced), at: node.now)
    }
    var due = retransmission.takeDue(delegation, log, at: node.now)
    due += handOver?.nextPeers(delegation) ?? []
    for peer in due {
      peer.outflow.retry(beyond: peer.has)
      peer.lastRetry = node.now
      // Before the first answer, the network may just be slow.
      send(peer.isUsable && peer.timing.roundTrip == nil ? .ask : [.ask, .urgent], to: peer, on: node)
    }
    resumeBacklogs(on: node)
    status.noteTick(delegation, log, senders, isDelivering: !deliveries.isEmpty, on: node)
    flush(on: node)
  }

  /// Repeats lost slices, takes the entries whose gaps other peers have filled, and replaces silent senders.
  private func resumeBacklogs(on node: Node) {
    for peer in delegation.ranked {
      if peer.noteTick(options, at: node.now), peer.lacks(log) { send(.ask, to: peer, on: node) }
      if !peer.inflow.isEmpty { drainInflow(of: peer) }
    }
    deliverPortion(on: node)
    senders.removeFinished(log)
    for peer in senders.removeSilent(at: node.now) { schedule.reply(to: peer, with: []) }
    parts.expire(at: node.now)
  }
}
