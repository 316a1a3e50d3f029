import EddyNode
import EddyTiming

/// Keeps invariant 8: finds out which nodes have this node's entries, and searches for the others.
extension Gossip {
  /// Whether every node is known to have all entries of this node, except for the unreached nodes.
  var isSettled: Bool { coverage.settledRevision == log.revision && isSubtreeDone }

  /// Whether all responsive nodes below this node are known to have its entries.
  var isSubtreeDone: Bool { coverage.subtreeRevision == log.revision || !tree.hasChildren }

  /// Whether a peer has acknowledged all entries of this node. O(origins).
  func hasEverything(_ peer: Int) -> Bool { peers[peer].progress.acknowledged.covers(log.offered) }

  /// Whether a child and all nodes below it have all entries of this node. O(origins).
  func isDone(_ child: Int) -> Bool { !peers[child].isSpreading && hasEverything(child) }

  /// The responsive nodes below this node, ascending. O(nodes).
  var descendants: [Int] {
    guard tree.hasChildren else { return [] }
    let all = children.flatMap { [$0] + tree.descendants(of: $0) }
    return Set(all).filter { $0 != local.index }.sorted()
  }

  /// The other nodes that the root cannot reach, ascending.
  var unreachedPeers: [Int] { coverage.unreached.filter { $0 != local.index } }

  /// Withdraws both claims, because the tree has changed.
  func unsettle() { (coverage.settledRevision, coverage.subtreeRevision) = (nil, nil) }

  // MARK: Observations

  /// Takes what a message says about the spread of entries.
  ///
  /// - Parameter hasMoved: Whether the message changed the sender's parent or descendants.
  func noteCoverage(_ message: GossipMessage, from peer: Int, hasMoved: Bool, at now: Instant) {
    peers[peer].isSpreading = message.parent == local.index && message.flags.contains(.pending)
    guard peer == tree.parent else {
      let isNews = tree.isNeighbour(peer) ? hasMoved || !isDone(peer) : hasMoved || !hasEverything(peer)
      if isNews { coverage.subtreeRevision = nil }
      if isNews, tree.parent == nil { unsettle() }
      return
    }
    // A node that takes this node for its parent reports on its subtree, not on the cluster.
    guard message.parent != local.index else { return }
    setUnreached(message.unreached, at: now)
    let isConfirmed =
      !message.flags.contains(.pending) && !tree.isElecting && hasEverything(peer)
      && detector.hasProved(peer, coverage.reportStamp)
    coverage.settledRevision = isConfirmed ? log.revision : nil
  }

  /// Notes that a peer hears this node and is heard by it.
  func noteAnswer(of peer: Int, at now: Instant) {
    let questions = peers[peer].questions
    guard questions.openSince != nil else { return }
    peers[peer].questions.noteAnswer()
    guard questions.isSilent else { return }
    peers[peer].progress.resetToAcknowledged()
    coverage.subtreeRevision = nil
    guard tree.parent == nil else { return }
    unsettle()
    if questions.openCount > 1 { search.restart(at: now) }
  }

  /// Marks a peer as silent if its answer is overdue.
  func checkAnswer(of peer: Int, at now: Instant) {
    let timeout = detector.timeout(of: peer)
    guard peers[peer].questions.checkAnswer(at: now, timeout: timeout) else { return }
    coverage.subtreeRevision = nil
    if tree.parent == nil { unsettle() }
  }

  /// Whether a message shows that the root of this node has lost it: another member of the tree is searching for it.
  func isSearchedFor(by message: GossipMessage, of peer: Int, at now: Instant) -> Bool {
    guard let parent = tree.parent, peer != parent, message.unreached.contains(local.index),
      message.route.isLater(than: tree.route), !detector.isCatchingUp(at: now)
    else { return false }
    return detector.lastHeard(parent).map { now - $0 > longestPause(of: parent) } ?? true
  }

  /// Takes the list of unreached nodes from a parent, or from the node that has found this node.
  func setUnreached(_ nodes: [Int], at now: Instant) {
    guard nodes != coverage.unreached else { return }
    (coverage.unreached, coverage.hasNews) = (nodes, true)
    search.setTargets(nodes.filter { $0 != local.index }, at: now)
  }

  /// Renews the claims that are true now. A root also lists the nodes outside of its tree. O(nodes · origins) at worst.
  func reviewCoverage(at now: Instant) {
    if isSettled, coverage.subtreeRevision == log.revision { return }
    let children = children
    if children.allSatisfy(isDone) { coverage.subtreeRevision = log.revision }
    guard tree.parent == nil else { return }
    let outsiders = outsiders(of: children)
    search.setTargets(outsiders, at: now)
    let lacking = outsiders.filter { !hasEverything($0) }
    let unreached = lacking.filter { peers[$0].questions.isSilent }
    if unreached != coverage.unreached {
      // Another node may reach these nodes, and must learn of them before the next round is due.
      if !Set(unreached).isSubset(of: coverage.unreached) { schedule.hasUrgentEntries = true }
      (coverage.unreached, coverage.hasNews) = (unreached, true)
    }
    if isSubtreeDone, unreached.count == lacking.count { coverage.settledRevision = log.revision }
  }

  /// The other nodes that are neither among these children nor below them, ascending.
  private func outsiders(of children: [Int]) -> [Int] {
    guard children.count < peers.count - 1 else { return [] }
    var isInside = Array(repeating: false, count: peers.count)
    isInside[local.index] = true
    for child in children {
      isInside[child] = true
      for node in tree.descendants(of: child) { isInside[node] = true }
    }
    return peers.indices.filter { !isInside[$0] }
  }

  // MARK: Actions

  /// Does what invariant 8 requires at each tick.
  func keepCoverage(at now: Instant) -> [Directive] {
    if coverage.lastGrowth.revision != log.revision {
      if tree.parent == nil, now - coverage.lastGrowth.time > options.window + .seconds(1) { search.hasten() }
      coverage.lastGrowth = (log.revision, now)
    }
    coverage.age(log.offered, at: now, interval: options.window + .seconds(2))
    reviewCoverage(at: now)
    guard let parent = tree.parent else {
      // While rounds with entries follow each other quickly, a round without entries would only add messages.
      let isBusy = !options.areRoundsRare && schedule.lastRound.map { now - $0 < options.tick * 2 } ?? false
      let needsRound = tree.hasChildren && (coverage.hasNews || !isBusy && (!isSettled || peers.hasWatcher))
      return (needsRound ? planRound(at: now) : []) + probeUnreached(at: now)
    }
    return (tree.isElecting ? [] : watchParent(parent, at: now)) + probeUnreached(at: now)
  }

  /// The longest time between two messages of a parent whose tree is not settled.
  private func longestPause(of parent: Int) -> Duration {
    max(options.window, options.tick) + detector.timeout(of: parent)
  }

  /// Reports changes of the subtree to the parent, and asks a parent that has not said that the tree is settled.
  private func watchParent(_ parent: Int, at now: Instant) -> [Directive] {
    if isSettled { coverage.lastSignOfRoot = now }
    // In a cycle of parents everybody answers, but no root confirms anything.
    guard now - coverage.lastSignOfRoot < (longestPause(of: parent) + .seconds(1)) * 3 else {
      return leaveTree(at: now)
    }
    // An overloaded network gets the report with the next batch, or when the parent asks.
    if descendants != coverage.reported.below, detector.congestion == .zero {
      let report = ask(parent, timeout: detector.timeout(of: parent), at: now)
      (coverage.reportStamp, coverage.settledRevision) = (local.lastStamp, nil)
      return report
    }
    guard schedule.batchDue == nil else { return [] }
    if coverage.reported.isPending, isSubtreeDone { return [send(to: parent, at: now, withEntries: false)] }
    guard coverage.settledRevision != log.revision, schedule.answer == nil,
      schedule.nextFromParent ?? .zero < now,
      now - (detector.lastHeard(parent) ?? .zero) > longestPause(of: parent)
    else { return [] }
    return ask(parent, timeout: detector.timeout(of: parent), at: now)
  }

  /// Probes the nodes outside of the tree that may lack entries, as far as ``Search`` allows.
  func probeUnreached(at now: Instant) -> [Directive] {
    guard !search.isEmpty else { return [] }
    let place: Search.Place =
      tree.parent != nil ? .member : 2 * search.count >= peers.count ? .minorityRoot : .root
    var search = search
    let network = Search.Network(congestion: detector.congestion, lastProved: detector.lastProved)
    let probes = search.takeProbes(at: now, from: place, network) { peer in
      hasEverything(peer) ? nil : .init(questions: peers[peer].questions, timeout: detector.timeout(of: peer))
    }
    self.search = search
    return probes.map { peer, isFirst in
      guard isFirst else { return repeatProbe(of: peer, at: now) }
      // Without an assumption the probe would carry the whole log. The answer corrects a wrong assumption.
      if !detector.hasProved(peer, sentSince: now - options.window - options.acknowledgementDelay) {
        peers[peer].progress.assumeDelivered(coverage.older, since: now, allowance(of: peer))
      }
      return send(to: peer, at: now, complete: true, replyRequested: true)
    }
  }
}

// MARK: - Roll calls

extension Gossip {
  /// Publishes an entry without content. Like any entry it must reach every node, so a roll call finds the nodes that are
  /// unreachable, and renews what all nodes know about a node that has restarted.
  func callRoll(at now: Instant) -> [Directive] {
    log.forget(log.append(.null, origin: local.origin))
    return spread(at: now)
  }

  /// Calls the roll if the tree is settled and no entry has arrived for so long.
  func callRoll(ifQuietFor duration: Duration, on node: Node) {
    guard coverage.lastGrowth.revision == log.revision, node.now - coverage.lastGrowth.time >= duration,
      isSettled
    else { return }
    carryOut(callRoll(at: node.now), on: node)
  }
}
