import EddyTiming

/// Rounds down the tree, batches up.
extension Gossip {
  /// The nodes that rounds are passed down to, ascending: the children that are not silent. O(nodes).
  var children: [Int] { tree.children.filter { !peers[$0].questions.isSilent } }

  /// Forwards new entries along the tree: a root in rounds, a child in batches.
  ///
  /// Urgent entries do not wait for the next round, but leave at most once per tick.
  func spread(at now: Instant) -> [Directive] {
    guard !tree.isElecting else { return [] }
    guard let parent = tree.parent else { return planRound(at: now) }
    if !lacksEntries(parent) { schedule.clearUrgency() }
    guard schedule.hasUrgentEntries else { return planBatch(at: now) }
    let due = schedule.urgentDue(after: peers[parent].progress.lastSent, at: now)
    return carryOutBatch(schedule.planBatch(by: due), at: now)
  }

  func markUrgent(because reason: Urgency) {
    if pacing.allowsEarlySend { schedule.markUrgent(because: reason) }
  }

  /// Whether a client waits for another node to have an entry.
  var awaitsReplication: Bool { replicated != nil && local.replicatedCount < publishedCount }

  /// Sends a neighbour the entries for whose replication clients wait, unless earlier ones are still in flight.
  func replicate(at now: Instant) -> [Directive] {
    guard options.replicatesAtOnce, awaitsReplication, local.replicatingCount <= local.replicatedCount,
      !tree.isElecting,
      let peer = tree.parent ?? acknowledgementTarget(among: children), lacksEntries(peer)
    else { return [] }
    local.replicatingCount = publishedCount
    return [send(.entries, to: peer, at: now)]
  }

  // MARK: Down

  func planRound(at now: Instant) -> [Directive] {
    switch schedule.planRound(at: now) {
    case .none: []
    case .send: [.disarm(.round)] + startRound(at: now)
    case .wait(let due): [.arm(.round, at: due)]
    }
  }

  func roundTimerFired(at now: Instant) -> [Directive] {
    schedule.takeRoundTimer()
    return tree.parent == nil ? startRound(at: now) : []
  }

  /// Sends a round if there is something to send, or if the tree is not settled.
  func startRound(at now: Instant) -> [Directive] {
    reviewCoverage(at: now)
    let announcement = schedule.announceRound(
      at: now, isSettled: isSettled, interval: pacing.roundInterval)
    let messages = sendRound(announcement, batchOffset: .zero, isFromRoot: true, at: now)
    guard !messages.isEmpty else { return [] }
    schedule.noteRoundSent(announcement, at: now)
    return messages + (schedule.isKeepalivePromised ? planRound(at: now) : [])
  }

  private func waitsForRound(_ child: Int) -> Bool { peers[child].progress.waitsForRound(with: log) }

  /// Passes the parent's round on to the children. This node's last batch is part of it or answered by it.
  func passDown(_ round: GossipMessage.Round, at now: Instant) -> [Directive] {
    let isNewerContact = tree.notePassedRound()
    let isBatchLate = schedule.takeRound(round, at: now)
    let announcement = RoundSchedule.Announcement(
      next: round.due, isKeepalivePromised: round.isKeepalivePromised)
    if tree.hasChildren { reviewCoverage(at: now) }
    let messages = sendRound(
      announcement, batchOffset: passedBatchOffset, isFromRoot: isNewerContact, at: now)
    return [.disarm(.batch)] + messages + (isBatchLate ? sendBatch(at: now) : [])
  }

  /// Sends the children their entries while no root starts rounds, as in a cycle of parents.
  func passDownWithoutRoot(at now: Instant) -> [Directive] {
    guard tree.hasChildren, pacing.allowsEarlySend,
      now - max(coverage.lastSignOfRoot, schedule.nextFromParent ?? .zero) > .seconds(1)
    else { return [] }
    return children.filter(lacksEntries).map { send(.entries, to: $0, at: now) }
  }

  /// - Parameter isFromRoot: Whether the root has made this round since the last one. Only then do children get a round
  ///   without entries. Otherwise such a round would circulate in a cycle of parents.
  private func sendRound(
    _ announcement: RoundSchedule.Announcement, batchOffset: Duration, isFromRoot: Bool, at now: Instant
  ) -> [Directive] {
    schedule.promise(announcement.isKeepalivePromised)
    defer { coverage.noteRound() }
    guard tree.hasChildren else { return [] }
    let children = children
    let target = acknowledgementTarget(among: children)
    let isPending = !isSettled
    let receivers = children.filter {
      waitsForRound($0) || isFromRoot && (isPending || coverage.hasNews || peers[$0].isWatching)
    }
    let hasEntries = receivers.contains(where: lacksEntries)
    return receivers.map { child in
      let round = GossipMessage.Round(
        due: announcement.next, batchOffset: batchOffset,
        isKeepalivePromised: announcement.isKeepalivePromised)
      let needsReply = child == target || isPending && needsAnswer(from: child, hasEntries: hasEntries)
      peers[child].isWatching = isPending
      return send(needsReply ? .question : .entries, to: child, at: now, round: round)
    }
  }

  /// Whether a round must ask a child to answer at once: the child would not miss the first round of a series, and after
  /// the last entries no batch may carry its acknowledgement.
  ///
  /// - Parameter hasEntries: Whether the round carries entries for any child.
  private func needsAnswer(from child: Int, hasEntries: Bool) -> Bool {
    guard peers[child].questions.openSince == nil else { return false }
    return !peers[child].isWatching || !hasEntries && !isDone(child)
  }

  /// The child that is asked to acknowledge this node's entries at once: the one heard from last, which is
  /// the most likely to answer. Nil if no client waits for replication.
  private func acknowledgementTarget(among children: [Int]) -> Int? {
    guard awaitsReplication else { return nil }
    return children.max { detector.lastHeard($0) ?? .zero < detector.lastHeard($1) ?? .zero }
  }

  /// The announcement of the next round for a child that asks between two rounds; nil if none is due.
  func roundUnderWay(for child: Int, at now: Instant) -> GossipMessage.Round? {
    let next = tree.parent == nil ? schedule.nextRound : schedule.nextFromParent
    guard let next, next > now, children.contains(child) else { return nil }
    peers[child].isWatching = !isSettled
    return .init(
      due: next - now,
      batchOffset: tree.parent == nil ? .zero : passedBatchOffset,
      isKeepalivePromised: schedule.isKeepalivePromised)
  }

  // MARK: Up

  /// The time before a round of the parent at which a batch must leave to be part of it; nil if nothing was measured.
  private var batchDuration: Duration? {
    tree.parent.flatMap(pacing.roundTrip).map { $0 + options.batchMargin }
  }

  /// The time before the parent's round at which the batches of this node's children must arrive here.
  private var passedBatchOffset: Duration { schedule.batchOffset + (batchDuration ?? .zero) }

  /// Plans a batch with the entries that the parent lacks.
  func planBatch(at now: Instant) -> [Directive] {
    guard let parent = tree.parent, !tree.isElecting, lacksEntries(parent) else { return [] }
    if !pacing.allowsEarlySend, let lastSent = peers[parent].progress.lastSent {
      return carryOutBatch(schedule.planBatch(by: max(now, lastSent + pacing.roundInterval)), at: now)
    }
    let action = schedule.planBatch(
      at: now, duration: batchDuration, tolerance: pacing.tolerance(of: parent),
      isAsking: peers[parent].questions.openSince != nil)
    return carryOutBatch(action, at: now)
  }

  private func carryOutBatch(_ action: RoundSchedule.Action, at now: Instant) -> [Directive] {
    switch action {
    case .none: []
    case .send: sendBatch(at: now)
    case .wait(let due): [.arm(.batch, at: due)]
    }
  }

  func batchTimerFired(at now: Instant) -> [Directive] {
    schedule.takeBatchTimer()
    return sendBatch(at: now)
  }

  /// Sends the parent the entries that it lacks, if there are any.
  func sendBatch(at now: Instant) -> [Directive] {
    guard let parent = tree.parent, lacksEntries(parent) else { return [] }
    // If no round is expected, the parent is asked to answer at once. The answer says when the next round is
    // due, if other nodes have just had one, and it measures the round trip.
    guard let roundTrip = pacing.roundTrip(of: parent), let next = schedule.nextFromParent, now < next
    else {
      return [send(.question, to: parent, at: now)]
    }
    let batch = send(.entries, to: parent, at: now)
    // The next round acknowledges the batch.
    if !pacing.isFast(parent) {
      peers[parent].progress.retransmission.expect(log.offered, since: max(now, next - roundTrip))
    }
    return [batch]
  }
}
