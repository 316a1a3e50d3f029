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

  // MARK: Observations

  /// Takes what a message says about the spread of entries.
  ///
  /// - Parameter hasMoved: Whether the message changed the sender's parent or descendants.
  func noteCoverage(_ message: GossipMessage, from peer: Int, hasMoved: Bool, at now: Instant) {
    peers[peer].isSpreading = message.parent == local.index && message.flags.contains(.pending)
    guard peer == tree.parent else {
      let isNews = tree.isNeighbour(peer) ? hasMoved || !isDone(peer) : hasMoved || !hasEverything(peer)
      if isNews { coverage.withdrawSubtree() }
      if isNews, tree.parent == nil { coverage.unsettle() }
      return
    }
    // A node that takes this node for its parent reports on its subtree, not on the cluster.
    guard message.parent != local.index else { return }
    if message.unreached != coverage.unreached {
      coverage.setUnreached(message.unreached)
      search.setTargets(unreachedPeers, at: now)
    }
    let isConfirmed =
      !message.flags.contains(.pending) && !tree.isElecting && hasEverything(peer)
      && detector.hasProved(peer, coverage.reportStamp)
    if isConfirmed { coverage.noteSettled(at: log.revision) } else { coverage.withdrawSettled() }
  }

  /// Notes that a peer hears this node and is heard by it.
  func noteAnswer(of peer: Int) {
    let questions = peers[peer].questions
    guard questions.openSince != nil else { return }
    peers[peer].questions.noteAnswer()
    guard questions.isSilent else { return }
    peers[peer].progress.resetToAcknowledged()
    coverage.withdrawSubtree()
    if tree.parent == nil { coverage.unsettle() }
  }

  /// Marks a peer as silent if its answer is overdue.
  func checkAnswer(of peer: Int, at now: Instant) {
    let timeout = pacing.timeout(of: peer)
    guard peers[peer].questions.checkAnswer(at: now, timeout: timeout) else { return }
    coverage.withdrawSubtree()
    if tree.parent == nil { coverage.unsettle() }
  }

  /// Whether a message comes from the election of another child of the parent, which this node has not heard lately either.
  func confirmsLostParent(_ message: GossipMessage, at now: Instant) -> Bool {
    guard let parent = tree.parent, message.parent == parent, message.route.rootStamp == .zero,
      message.flags.contains(.replyRequested), pacing.allowsEarlySend, !pacing.isCatchingUp(at: now)
    else { return false }
    return detector.lastHeard(parent).map { now - $0 > longestPause(of: parent) } ?? true
  }

  /// Renews the claims that are true now. A root also lists the nodes outside of its tree. O(nodes · origins) at worst.
  func reviewCoverage(at now: Instant) {
    if isSettled, coverage.subtreeRevision == log.revision { return }
    let children = children
    if children.allSatisfy(isDone) { coverage.noteSubtreeDone(at: log.revision) }
    guard tree.parent == nil else { return }
    let outsiders = outsiders(of: children)
    search.setTargets(outsiders, at: now)
    let lacking = outsiders.filter { !hasEverything($0) }
    let unreached = lacking.filter { peers[$0].questions.isSilent }
    if unreached != coverage.unreached {
      // Another node may reach these nodes, and must learn of them before the next round is due.
      if !Set(unreached).isSubset(of: coverage.unreached) { markUrgent(because: .unreachedNode) }
      coverage.setUnreached(unreached)
    }
    if isSubtreeDone, unreached.count == lacking.count { coverage.noteSettled(at: log.revision) }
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
      coverage.noteGrowth(to: log.revision, at: now)
    }
    coverage.age(log.offered, at: now, interval: options.window + .seconds(2))
    reviewCoverage(at: now)
    guard let parent = tree.parent else {
      // While rounds with entries follow each other quickly, a round without entries would only add messages.
      let isBusy = !options.areRoundsRare && schedule.lastRound.map { now - $0 < options.tick * 2 } ?? false
      let needsRound = tree.hasChildren && (coverage.hasNews || !isBusy && (!isSettled || peers.hasWatcher))
      return (needsRound ? planRound(at: now) : []) + probeUnreached(at: now)
    }
    return (tree.isElecting ? [] : watchParent(parent, at: now)) + passDownWithoutRoot(at: now)
      + probeUnreached(at: now)
  }

  /// The longest time between two messages of a parent whose tree is not settled.
  private func longestPause(of parent: Int) -> Duration {
    max(options.window, options.tick) + pacing.timeout(of: parent)
  }

  /// Whether the parent's answer is overdue. A parent that is still heard gets twice the time: its answer may be in a queue.
  private func isLost(_ parent: Int, at now: Instant) -> Bool {
    guard peers[parent].questions.isSilent, let asked = peers[parent].questions.openSince else {
      return false
    }
    return detector.lastHeard(parent) ?? .zero < asked || now - asked > pacing.timeout(of: parent) * 2
  }

  /// Suspects a silent parent, reports changes of the subtree, and asks a parent that has not said that the tree is settled.
  private func watchParent(_ parent: Int, at now: Instant) -> [Directive] {
    if isSettled { coverage.noteSignOfRoot(at: now) }
    // In a cycle of parents everybody answers, but no root confirms anything.
    guard now - coverage.lastSignOfRoot < (longestPause(of: parent) + .seconds(1)) * 3 else {
      return leaveTree(at: now)
    }
    if !isSettled, isLost(parent, at: now) { return suspectParent(because: .noAnswer, at: now) }
    if schedule.takeMissingRound(at: now, tolerance: pacing.tolerance(of: parent)) {
      if pacing.skipsProbe(of: parent, at: now) { return suspectParent(because: .missingRound, at: now) }
      return [send(.probe, to: parent, at: now)]
    }
    if descendants != coverage.reported.below {
      let report = send(.question, to: parent, at: now)
      coverage.awaitConfirmation(of: local.lastStamp)
      return [report]
    }
    guard schedule.batchDue == nil else { return [] }
    if coverage.reported.isPending, isSubtreeDone { return [send(.acknowledgement, to: parent, at: now)] }
    guard coverage.settledRevision != log.revision, peers[parent].questions.openSince == nil,
      schedule.nextFromParent ?? .zero < now,
      now - (detector.lastHeard(parent) ?? .zero) > longestPause(of: parent)
    else { return [] }
    return [send(.question, to: parent, at: now)]
  }

  /// Probes the nodes outside of the tree that may lack entries, as far as ``Search`` allows.
  func probeUnreached(at now: Instant) -> [Directive] {
    guard !search.isEmpty else { return [] }
    let place: Search.Place =
      tree.parent != nil ? .member : 2 * search.count >= peers.count ? .minorityRoot : .root
    var search = search
    let probes = search.takeProbes(at: now, from: place) { peer in
      hasEverything(peer) ? nil : .init(questions: peers[peer].questions, timeout: pacing.timeout(of: peer))
    }
    self.search = search
    return probes.map { peer, isFirst in
      guard isFirst else { return repeatProbe(of: peer, at: now) }
      // Without an assumption the probe would carry the whole log. The answer corrects a wrong assumption.
      if !detector.hasProved(peer, sentSince: now - options.window - options.acknowledgementDelay) {
        peers[peer].progress.assumeDelivered(coverage.older)
      }
      return send(.probe, to: peer, at: now)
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
