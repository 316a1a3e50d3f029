public import EddyNode
import EddyTiming

/// Spreads each node's entries to all others: rounds along a tree, and a search for the nodes that the tree does not reach.
///
/// # Guarantee
/// An entry that one running node has reaches every node that is connected to it, directly or through other nodes, by links
/// that work in both directions. That holds whether clients are busy or idle, and whether faults heal or last. It follows from
/// one rule, invariant 8: **a node stays responsible for its entries until it knows that every other node has them.**
///
/// - A node with a new entry is *unsettled*. It expects to hear from its parent at least once a window, until the parent says
///   that the tree is settled. If the parent falls silent, the node finds another parent or becomes a root.
/// - A parent asks each child to confirm its entries, and the child confirms for all nodes below it. A child that does not
///   answer no longer counts as part of the tree.
/// - A root probes every node outside of its tree. It lists those that do not answer as *unreached* in its rounds, and then
///   every member of the tree probes them too (`Search`). A node that is found this way joins the tree.
/// - A root is settled when every node has confirmed its entries or is unreached. It says so in a last round. After that only
///   the probes continue, rarely, so an idle cluster without faults is silent.
/// - A restart invalidates what others know about a node. Whoever notices one publishes an empty entry, a *roll call*.
///
/// # Messages
/// There is one type (`GossipMessage`), and each message may carry entries, acknowledge entries, and measure
/// the round trip. Entries are numbered by their origin, so what a node knows is a version vector, and applying
/// an entry twice is impossible (`GossipLog`). On a slow network, acknowledgements ride on batches and rounds. On a fast one
/// they are sent at once, so that the retransmit timer can repeat a lost message after one tick (`Retransmission`).
///
/// # Roles
/// A node is a root, a child, or electing a parent (`TreeMembership`).
///
/// The **root** sends a round to its children at most once a window, and at once after idleness; they pass it
/// down at once. A round says when the next is due. Until the tree is settled it promises the next one, a
/// keepalive, so that silence tells something even to a node that has sent nothing.
///
/// A **child** sends its parent a batch one measured round trip before the next round, so that the batches of all
/// nodes arrive together and just in time: an entry waits one window at most. No synchronized clocks are needed,
/// and under steady load n nodes send 2(n − 1) messages a window, however much is published (`RoundSchedule`).
///
/// If a promised round or an answer is overdue, the child is **electing**: it pushes to a few candidates what the parent has
/// not acknowledged, and follows the best placed node that answers, or becomes a root. Pushed entries are late already, and
/// therefore urgent: others pass them on before the next round. When the configured parent is heard again the node returns.
///
/// `Pacing` has all timeouts, and the rules for an overloaded network.
///
/// # Disk
/// A built-in workload on a node with a disk stores the log there, and replies only when it is durable (`GossipJournal`).
///
/// # Long backlogs
/// No message is longer than the node's `maximumLineLength`. Entries that take more than a part of a line are only offered, and
/// the receiver fetches them in pieces (`Transfer`, `Fetch`). A message that is too long without entries, because it
/// names very many origins, travels in fragments (`Fragment`).
///
/// # Invariants
/// 1. A node knows a prefix of each origin's entries, and no more than the origin has published.
/// 2. A peer's incarnation has everything that it is recorded to have acknowledged. What is recorded as sent
///    to it includes that.
/// 3. The stamps of an incarnation's messages grow. No route has a later stamp of a root than the root has
///    made.
/// 4. A parent is another node. A node that is electing plans no batch.
/// 5. A timer is set if and only if the state says when it is due, one of each kind.
/// 6. A tick looks at exactly the peers with something pending.
/// 7. Another node has every entry that is reported as replicated.
/// 8. For each entry of a node and each peer: the node is unsettled, or the peer is listed as unreached, or the peer has had
///    the entry.
///
/// # Sources, and what differs
/// - Eager push, lazy push, graft: Plumtree (Leitão et al., "Epidemic broadcast trees", 2007). Here pushes along
///   the tree are batched in rounds, acknowledgements take the place of IHAVE, and a graft is an election.
/// - Anti-entropy: Scuttlebutt (van Renesse et al., 2008), without its flow control. A complete
///   message names all that its sender has; what it does not name the sender lacks.
/// - Root election by lowest rank, and each node's route as its distance vector: the spanning tree of IEEE 802.1D.
///   There are no fixed links: any node can become the parent of any other.
/// - Root stamps: the sequence numbers of DSDV (Perkins and Bhagwat, 1994), because in a cycle of parents distance
///   vectors count to infinity. A node follows another one only if that one has heard from the root later than
///   itself, so the way up does not lead back to it.
/// - Settling: the echo algorithm (Chang, "Echo algorithms", 1982), whose wave down and up a tree detects termination.
/// - Round trips from echoed stamps and hold times: LSR and DLSR of RTCP (RFC 3550). Timeouts: RFC 6298.
/// - Incarnations: SWIM (Das et al., 2002). Here they are ordered by the time at which they began, and what is said
///   to one counts for that one only.
///
/// # Structure
/// A message is handled in four steps: merge, observe, schedule, reply (`receive(_:from:on:)`). A step changes
/// the state and returns directives; `carryOut(_:on:)` alone sends, delivers and sets timers.
public final class Gossip {
  let options: Options
  /// The name of the built-in workload; nil for any other.
  let workload: String?
  /// Runs for every entry that becomes known here, this node's own included, once each.
  private let deliver: (Gossip, RawJSON, EntryID) -> Void
  /// Called, if set, when more of this node's entries are replicated. Rounds with new entries of this node
  /// then ask one child to acknowledge them at once.
  var replicated: ((_ count: Int, Node) -> Void)?

  // Each step of each message uses the state below. Checking these accesses at run time costs a simulation
  // about a tenth of its time. They cannot overlap: code that runs during an access is a method of a value,
  // which has no reference to this object.
  @exclusivity(unchecked) var log = GossipLog()
  @exclusivity(unchecked) var local = LocalNode(index: 0)
  @exclusivity(unchecked) var peers = PeerTable(count: 0)
  @exclusivity(unchecked) var tree: TreeMembership
  @exclusivity(unchecked) var schedule: RoundSchedule
  @exclusivity(unchecked) var detector = FailureDetector(peers: 0)
  @exclusivity(unchecked) var pacing: Pacing
  @exclusivity(unchecked) var coverage = Coverage()
  @exclusivity(unchecked) var search: Search
  @exclusivity(unchecked) var rejoin: RejoinProbes
  /// The log on the node's disk; nil if it is only in memory.
  @exclusivity(unchecked) var journal: GossipJournal?
  @exclusivity(unchecked) var transport = Transport(LineBudget())
  /// Nil until the node stops.
  @exclusivity(unchecked) var handOver: HandOver?
  /// The timers that are set.
  @exclusivity(unchecked) private(set) var timers: [Timer: TimerID] = [:]

  /// - Parameters:
  ///   - options: The window and the other options.
  ///   - deliver: Called with each entry once, in an order that differs between nodes.
  public convenience init(_ options: Options, deliver: @escaping (RawJSON) -> Void) {
    self.init(options) { _, entry, _ in deliver(entry) }
  }

  /// - Parameter deliver: Gets with each entry the ID that ``forget(_:)`` takes.
  init(_ options: Options, workload: String? = nil, deliver: @escaping (Gossip, RawJSON, EntryID) -> Void) {
    self.workload = workload
    self.options = options
    self.deliver = deliver
    tree = TreeMembership(.star(1), localIndex: 0, options: options)
    search = Search(options: options, nodeCount: 1)
    rejoin = RejoinProbes(interval: options.rejoinInterval, at: .zero)
    schedule = RoundSchedule(options)
    pacing = Pacing(peers: 0, options: options, at: .zero)
  }
}

// MARK: - Handler's side

extension Gossip {
  /// Takes this node's place in `tree`, by default ``SpanningTree/balanced(_:)``; call it when the node starts.
  public func start(on node: Node, tree: SpanningTree? = nil) {
    transport = Transport(LineBudget(node))
    let isRestart = node.isRestart || log.originCount > 0
    local = LocalNode(index: node.index)
    local.takeIncarnation(in: &log, at: node.now, &node.random)
    let count = node.cluster.count
    peers = PeerTable(count: count)
    self.tree = TreeMembership(tree ?? .balanced(count), localIndex: node.index, options: options)
    detector = FailureDetector(peers: count)
    pacing = Pacing(peers: count, options: options, at: node.now)
    search = Search(options: options, nodeCount: count)
    rejoin = RejoinProbes(interval: options.rejoinInterval, at: node.now)
    coverage.noteReport(below: descendants)
    coverage.noteSignOfRoot(at: node.now)
    coverage.noteGrowth(to: 0, at: node.now)
    node.every(options.tick) { [unowned self] node in
      carryOut(tick(at: node.now), on: node)
      journal?.store(log, on: node)
    }
    if isRestart, count > 1 { carryOut(callRoll(at: node.now), on: node) }
  }

  /// Changes the tree. All nodes must use the same one.
  public func take(_ tree: SpanningTree, on node: Node) {
    precondition(tree.parents.count == peers.count, "a tree has all nodes of the cluster")
    changeTree(at: node.now) { $0.take(tree) }
  }

  /// Replaces the configured tree. What the old tree has confirmed stays true, but all else has to be found out again.
  func changeTree(at now: Instant, _ change: (inout TreeMembership) -> Void) {
    change(&tree)
    coverage.noteSignOfRoot(at: now)
    guard log.revision > 0 else { return coverage.noteReport(below: descendants) }
    coverage.unsettle()
  }

  /// Appends an entry of this node's own and spreads it.
  ///
  /// An entry that ``checkLength(of:called:)`` refuses spreads too, but only if none of its fragments is lost.
  public func publish(_ entry: RawJSON, on node: Node) {
    let id = log.append(entry, origin: local.origin)
    carryOut([.deliver([.init(number: id.number, value: entry)], origin: id.origin)], on: node)
    let pushes = options.isDirect ? pushLatest(at: node.now) : []
    carryOut(pushes + spread(at: node.now) + replicate(at: node.now), on: node)
  }

  /// Notes that other entries known here supersede this one, so that it is no longer sent.
  func forget(_ entry: EntryID) { log.forget(entry) }

  /// The number of entries that this node has published.
  var publishedCount: Int { local.publishedCount(in: log) }

  /// Handles a message of type `gossip`.
  public func receive(_ message: Message, on node: Node) throws(RPCError) {
    guard let peer = node.cluster.firstIndex(of: message.source), peer != local.index else {
      throw .malformedRequest("gossip comes from the nodes of the cluster")
    }
    try read(message, from: peer, on: node)
  }
}

// MARK: - Directives

extension Gossip {
  /// Carries out directives in order.
  func carryOut(_ directives: [Directive], on node: Node) {
    for directive in directives {
      switch directive {
      case .send(let message, let peer): transport.write(message, as: incarnation, to: peer, on: node)
      case .fetch(let request, let peer): transport.write(request, as: incarnation, to: peer, on: node)
      case .sendPiece(let piece, let peer): transport.write(piece, as: incarnation, to: peer, on: node)
      case .deliver(let entries, let origin):
        for entry in entries { deliver(self, entry.value, EntryID(origin: origin, number: entry.number)) }
      case .reportReplication(let count): replicated?(count, node)
      case .arm(let timer, let due): arm(timer, at: due, on: node)
      case .disarm(let timer): disarm(timer, on: node)
      case .log(let event): log(event, on: node)
      }
    }
  }

  private func arm(_ timer: Timer, at due: Instant, on node: Node) {
    disarm(timer, on: node)
    timers[timer] = node.after(due - node.now) { [unowned self] node in
      timers[timer] = nil
      carryOut(timerFired(timer, at: node.now), on: node)
    }
  }

  private func disarm(_ timer: Timer, on node: Node) {
    if let id = timers.removeValue(forKey: timer) { node.cancel(id) }
  }

  private func timerFired(_ timer: Timer, at now: Instant) -> [Directive] {
    let reason: [Directive] = schedule.urgency.map { [.log(.sendsEarly($0))] } ?? []
    return switch timer {
    case .round: reason + roundTimerFired(at: now)
    case .batch: reason + batchTimerFired(at: now)
    case .election: electionTimerFired(at: now)
    }
  }

  private func log(_ event: Event, on node: Node) {
    switch event {
    case .suspects(let parent, let reason):
      node.log(.info, "suspects its parent", ["parent": node.cluster[parent], "reason": reason.rawValue])
    case .follows(let parent, let root):
      node.log(.info, "follows", ["parent": node.cluster[parent], "root": node.cluster[root]])
    case .becomesRoot: node.log(.info, "becomes the root")
    case .sendsEarly(let reason): node.log(.debug, "sends early", ["reason": reason.rawValue])
    }
  }
}

extension Gossip {
  /// Writes the node's place in the tree: `parent`, the name of the node that it sends its values up to. It is null
  /// at the root, and while the node elects another parent.
  func writeState(to state: inout JSONWriter, on node: Node) {
    let parent = tree.isElecting ? nil : tree.parent
    let role: StaticString = tree.isElecting ? "electing" : parent == nil ? "root" : "child"
    state.field("role", role)
    state.field("parent", parent.map { node.cluster[$0] })
  }
}

/// The handler of a workload whose nodes gossip: broadcast, g-set, the counters, txn-rw-register.
protocol GossipingHandler: Handler {
  var gossip: Gossip { get }
}

extension GossipingHandler {
  public func stop(on node: Node) { gossip.stop(on: node) }

  public func isReadyToExit(on node: Node) -> Bool { gossip.isHandedOver(at: node.now) }
}
