public import EddyNode
import EddyTiming

/// Spreads each node's *entries*, such as broadcast values, to all nodes that it can reach, directly or through others.
///
/// Every message has the sender's version vector, as in Scuttlebutt (van Renesse et al., 2008). It confirms what the sender has
/// received, and shows what it lacks (`Peer`). The rest is three ideas:
///
/// 1. **A fixed star makes it cheap.** The *flush timer* sends each node's *batch* to the hub n0, and the hub's *round* to all
///    nodes, once per window (`FlushSchedule`). Large clusters and given topologies use a deeper tree in the same way.
/// 2. **The retransmit timer repairs losses.** Every 100 ms, it looks for peers whose confirmation is overdue, and asks them,
///    with the entries again. A peer that does not answer for half a second is *silent* (`RetransmitSchedule`).
/// 3. **Asking directly gets around faults.** If the hub is silent, or cannot reach a node, the nodes behind it are *cut off*
///    (`Star`). A node sends to each of them itself, once a second, until both have the same entries. That covers a dead hub,
///    partitions and detours. Nothing is elected: when the hub answers again, the star is back.
///
/// Each process publishes at least one empty entry, a *roll call*. Spreading it makes all nodes compare their logs, so a
/// restart needs no rule of its own. When all vectors are equal, nobody sends anything.
///
/// Read `Log/GossipLog.swift` and `Wire/GossipMessage.swift` first, then this file with `Gossip+Sending.swift` and
/// `Gossip+Receiving.swift`, and then the types in parentheses. Only this class sends, delivers entries and sets timers.
///
/// `GossipInvariants` checks in simulated runs that:
/// 1. A node knows no more of a process's entries than the process has published.
/// 2. A peer's process has everything that it is recorded to have.
/// 3. Another node has every entry that is reported as replicated.
/// 4. If a node waits for nothing, each peer has had its entries or is silent.
public final class Gossip {
  /// The delays of a node. Each trades messages for latency.
  public struct Options: Sendable {
    /// The minimum time between two rounds. An entry waits at most this long, in addition to the hops of the tree.
    public var window: Duration
    /// The interval of the retransmit timer, and the age at which a fast network repeats unconfirmed entries.
    public var tick: Duration = .milliseconds(100)
    /// Whether a node also sends its own entries to all others at once: one hop, at n − 1 messages per entry.
    public var isDirect: Bool = false
    /// Whether entries for whose replication a client waits leave before the next round or batch.
    package var replicatesAtOnce: Bool = false

    public init(window: Duration) { self.window = window }
  }

  /// When a new node calls the roll at the latest. Maelstrom ends a run in which a message goes to a node that has not started.
  private static let startDelay: Duration = .seconds(2)
  /// The peers that one tick asks at most, so that a fault in a large cluster does not flood the network.
  private static let questionsPerTick: Int = 16

  let options: Options
  /// The name of the built-in workload; nil for any other.
  let workload: String?
  /// Runs once for every entry that becomes known here, including this node's own.
  let deliver: (Gossip, RawJSON, EntryID) -> Void

  var log = GossipLog()
  /// This process's origin in the log.
  private(set) var origin: Int = 0
  /// Nil without a disk.
  var journal: GossipJournal?
  /// Nil without `--ack replicated`.
  var replicas: Replicas?
  var star = Star()
  var schedule: FlushSchedule
  var statusLog = StatusLog()
  var membership = Membership()
  var budget = LineBudget()
  /// The entries that the node had when it was stopped; nil while it runs.
  var entriesAtStop: VersionVector?
  /// The number after the last of its own entries that went straight to all peers.
  var pushedCount: Int = 0
  private var flushTimer: (id: TimerID, due: Instant)?

  /// The random name of this process.
  var incarnation: Int { log.origins[origin].incarnation }
  var isStopping: Bool { entriesAtStop != nil }

  /// `deliver` is called with each entry once, in an order that differs between nodes.
  public convenience init(_ options: Options, deliver: @escaping (RawJSON) -> Void) {
    self.init(options) { _, entry, _ in deliver(entry) }
  }

  init(_ options: Options, workload: String? = nil, deliver: @escaping (Gossip, RawJSON, EntryID) -> Void) {
    (self.options, self.workload, self.deliver) = (options, workload, deliver)
    schedule = FlushSchedule(window: options.window)
  }

  /// Takes this node's place in `tree`, by default ``SpanningTree/balanced(_:)``; call it when the node starts.
  public func start(on node: Node, tree: SpanningTree? = nil) {
    let isRestart: Bool = node.isRestart || log.revision > 0
    // The name rests on no clock and no disk, because a reboot resets the one, and the other can be lost.
    origin = log.index(of: Origin(node: node.index, incarnation: node.drawName(bits: 43)))
    let fresh = RetransmitSchedule(options: options, clusterSize: node.cluster.count)
    let peers: [Peer] = node.cluster.indices.filter { $0 != node.index }.map { Peer(index: $0, fresh) }
    star.place(peers, in: tree ?? .balanced(node.cluster.count), around: node.index)
    (membership, budget) = (Membership(node.cluster), LineBudget(node))
    node.every(options.tick) { [unowned self] in retransmit(on: $0) }
    guard !isRestart else { return announce(on: node) }
    node.after(Self.startDelay) { [unowned self] in announce(on: $0) }
  }

  /// Changes the tree. All nodes must use the same one.
  public func take(_ tree: SpanningTree, on node: Node) {
    precondition(tree.parents.count == node.cluster.count, "a tree has all nodes of the cluster")
    star.givenTree = tree
    star.place(star.peers, in: tree, around: node.index)
    if log.revision > 0 { callRoll(on: node) }
  }

  /// Appends an entry of this node's own and spreads it, in several messages if it is longer than a line.
  public func publish(_ entry: RawJSON, on node: Node) {
    let id: EntryID = log.append(entry, origin: origin)
    if options.isDirect { push(on: node) }
    deliver(self, entry, id)
    flush(on: node)
  }

  /// Sends the round and the batch if they are due, and otherwise sets the flush timer for them. Call it after any change.
  func flush(on node: Node) {
    // With `--ack replicated`, one peer is asked to confirm this node's entries.
    let replica: Peer? = awaitsReplication ? star.quickestContact(at: node.now) : nil
    let children = star.children.lazy.filter(hasNews)
    if schedule.takeRound(for: children, log, at: node.now) {
      for child in children { sendEntries(to: child, asks: child === replica, isRound: true, on: node) }
    }
    let parent: Peer? = star.parent.flatMap { hasNews(for: $0) ? $0 : nil }
    if schedule.takeBatch(for: parent, log, at: node.now), let parent { sendEntries(to: parent, on: node) }
    // Clients wait for the answer. Entries that arrive meanwhile share the next message.
    if options.replicatesAtOnce, let replica, !replica.isAsked, replica.lacks(log) {
      sendEntries(to: replica, asks: true, on: node)
    }

    guard schedule.deadline != flushTimer?.due else { return }
    if let flushTimer { node.cancel(flushTimer.id) }
    flushTimer = schedule.deadline.map { (node.after($0 - node.now) { [unowned self] in flush(on: $0) }, $0) }
  }

  /// A tick of the retransmit timer: notices silent peers, and asks those whose answer or turn is due.
  private func retransmit(on node: Node) {
    journal?.store(log, on: node)
    for peer in star.contacts { peer.retransmit.noteTick(isWaiting: isWaiting(for: peer), at: node.now) }
    reroute(at: node.now)
    let due: [Peer] = star.contacts.filter { $0.isDue(at: node.now) }.sorted { $0.lastSent < $1.lastSent }
    for peer in due.prefix(Self.questionsPerTick) { ask(peer, on: node) }
    let wasCatchingUp: Bool = statusLog.isCatchingUp
    statusLog.noteTick(star, on: node)
    if schedule.deadline != nil || awaitsReplication || statusLog.isCatchingUp != wasCatchingUp {
      flush(on: node)
    }
  }

  /// Finds the peers that are cut off. If they have changed, the links hear of it before the window ends.
  func reroute(at now: Instant) {
    if star.update(isStopping: isStopping) { schedule.hurry(at: now) }
  }

  func status(toward peer: Peer) -> GossipMessage.Status {
    var status = GossipMessage.Status(has: peer.offer(of: log))
    (status.isCatchingUp, status.isLeaving) = (statusLog.isCatchingUp, isStopping)
    guard peer.isLink else { return status }
    (status.isPending, status.unreached) = (star.isPending(toward: peer, log), star.unreached(toward: peer))
    return status
  }

  /// Whether a link should get a round or a batch.
  private func hasNews(for link: Peer) -> Bool {
    log.revision > 0 && !link.isSilent && link.awaited == nil
      && (link.lacks(log) || link.told != status(toward: link))
  }

  /// Whether this node needs a message from a contact. Entries that only wait for the flush timer are no reason.
  func isWaiting(for peer: Peer) -> Bool {
    let expectsEntries: Bool = !log.versions.covers(peer.has)
    let expectsConfirmation: Bool = peer.has != peer.sent || replicas?.isWaiting(for: peer.has) == true
    let hasMoreToDo: Bool = peer.isLink ? peer.status.isPending || peer.isOwed : peer.lacks(log)
    return expectsEntries || expectsConfirmation || hasMoreToDo || isStopping && !peer.knowsOfStop
  }
}
