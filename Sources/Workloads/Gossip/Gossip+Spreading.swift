import EddyTiming

/// Rounds down the tree, batches up.
extension Gossip {
  /// The nodes that rounds are passed down to, ascending: the children that are not silent. O(nodes).
  var children: [Int] { tree.children.filter { !peers[$0].questions.isSilent } }

  /// Forwards new entries along the tree: a root in rounds, a child in batches.
  ///
  /// Urgent entries do not wait for the next round, but leave at most once per tick. On an overloaded network nothing is
  /// urgent.
  func spread(at now: Instant) -> [Directive] {
    guard !tree.isElecting else { return [] }
    guard let parent = tree.parent else { return planRound(at: now) }
    schedule.notePassDown(at: now)
    schedule.hasUrgentEntries =
      schedule.hasUrgentEntries && lacksEntries(parent) && detector.congestion == .zero
    guard schedule.hasUrgentEntries else { return planBatch(at: now) }
    let due = schedule.urgentDue(after: peers[parent].progress.lastSent, at: now)
    return carryOutBatch(schedule.planBatch(by: due), at: now)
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
    return [send(to: peer, at: now)]
  }

  // MARK: Down

  func planRound(at now: Instant) -> [Directive] {
    if detector.congestion > .zero { schedule.hasUrgentEntries = false }
    return switch schedule.planRound(at: now) {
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
      at: now, isSettled: isSettled, congestion: detector.congestion, pause: pauseForAnswers())
    let messages = sendRound(announcement, batchOffset: .zero, isFromRoot: true, at: now)
    guard !messages.isEmpty else { return [] }
    schedule.noteRoundSent(announcement, at: now)
    return messages + (schedule.isKeepalivePromised ? planRound(at: now) : [])
  }

  /// The time by which the next round is postponed if this round asks all children. Otherwise the next round would queue
  /// behind their answers, and the children would suspect this node.
  private func pauseForAnswers() -> Duration {
    guard !isSettled, options.areRoundsRare else { return .zero }
    let children = children
    guard !peers.hasWatcher || !children.contains(where: lacksEntries) else { return .zero }
    detector.measureBurst(among: children)
    return detector.burst
  }

  private func waitsForRound(_ child: Int) -> Bool { peers[child].progress.waitsForRound(with: log) }

  /// Passes the parent's round on to the children. This node's last batch is part of it or answered by it.
  func passDown(_ round: GossipMessage.Round, at now: Instant) -> [Directive] {
    guard let parent = tree.parent else { return [] }
    let isNewerContact = tree.notePassedRound(acknowledged: peers[parent].progress.acknowledged)
    // A node that was stalled reads the round late. The next one is due as if the node had not been stalled.
    let arrival = schedule.takeRound(round, at: now - detector.stall(at: now))
    if arrival.hasBatchMissedSlot, detector.stall(at: now) > .zero { schedule.hasUrgentEntries = true }
    if let lateness = arrival.lateness { detector.noteLateness(lateness, of: parent) }
    let announcement = RoundSchedule.Announcement(
      next: round.due, isKeepalivePromised: round.isKeepalivePromised)
    if tree.hasChildren { reviewCoverage(at: now) }
    let messages = sendRound(
      announcement, batchOffset: passedBatchOffset, isFromRoot: isNewerContact, at: now)
    return [.disarm(.batch)] + messages + (arrival.hasBatchMissedSlot ? sendBatch(at: now) : [])
  }

  /// Sends the children the entries that no round has carried.
  func passDownOverdue(at now: Instant) -> [Directive] {
    guard schedule.takePassDown(at: now) else { return [] }
    return children.filter(lacksEntries).map { send(to: $0, at: now) }
  }

  /// - Parameter isFromRoot: Whether the root has made this round since the last one. Only then do children get a round
  ///   without entries. Otherwise such a round would circulate in a cycle of parents.
  private func sendRound(
    _ announcement: RoundSchedule.Announcement, batchOffset: Duration, isFromRoot: Bool, at now: Instant
  ) -> [Directive] {
    schedule.promise(announcement.isKeepalivePromised)
    defer { coverage.hasNews = false }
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
        number: peers[child].takeRoundNumber(), due: announcement.next, batchOffset: batchOffset,
        isKeepalivePromised: announcement.isKeepalivePromised)
      let needsReply = child == target || isPending && needsAnswer(from: child, hasEntries: hasEntries)
      peers[child].isWatching = isPending
      return send(to: child, at: now, round: round, replyRequested: needsReply)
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
      number: peers[child].takeRoundNumber(), due: next - now,
      batchOffset: tree.parent == nil ? .zero : passedBatchOffset,
      isKeepalivePromised: schedule.isKeepalivePromised)
  }

  // MARK: Up

  /// The time before a round of the parent at which a batch must leave to be part of it; nil if nothing was measured.
  private var batchDuration: Duration? {
    tree.parent.flatMap(detector.roundTrip).map { $0 + detector.batchMargin }
  }

  /// The time before the parent's round at which the batches of this node's children must arrive here.
  private var passedBatchOffset: Duration { schedule.batchOffset + (batchDuration ?? .zero) }

  /// Plans a batch with the entries that the parent lacks.
  func planBatch(at now: Instant) -> [Directive] {
    guard let parent = tree.parent, !tree.isElecting, lacksEntries(parent) else { return [] }
    if detector.congestion > .zero, let lastSent = peers[parent].progress.lastSent {
      let due = max(now, lastSent + schedule.window(under: detector.congestion))
      return carryOutBatch(schedule.planBatch(by: due), at: now)
    }
    if batchDuration == nil, schedule.answer?.askedAt != nil, let next = schedule.nextFromParent {
      // The answer that measures the round trip is under way. It may come too late to plan a batch for the next round.
      return now + detector.timeout(of: parent) * 2 < next ? [] : [send(to: parent, at: now)]
    }
    let action = schedule.planBatch(
      at: now, duration: batchDuration, tolerance: detector.tolerance(of: parent))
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
    // A batch this late misses its round. With the next one its entries would be known a window late.
    if schedule.takeBatchTimer(at: now) > detector.batchMargin { schedule.hasUrgentEntries = true }
    return sendBatch(at: now)
  }

  /// Sends the parent the entries that it lacks, if there are any.
  func sendBatch(at now: Instant) -> [Directive] {
    guard let parent = tree.parent, lacksEntries(parent) else { return [] }
    // If no round is expected, the parent is asked to answer at once. The answer says when the next round is
    // due, if other nodes have just had one, and it measures the round trip.
    guard let roundTrip = detector.roundTrip(of: parent), let next = schedule.nextFromParent, now < next
    else {
      return ask(parent, timeout: detector.timeout(of: parent), at: now)
    }
    let batch = send(to: parent, at: now)
    guard schedule.answer == nil else { return [batch] }
    let due = max(now + roundTrip + schedule.batchOffset, next) + detector.tolerance(of: parent)
    return [batch, expectAnswer(by: due)]
  }

  /// Sends the parent the entries that it may lack, and asks it to answer at once, within `timeout`. A
  /// repeated question does not extend the time.
  func ask(_ parent: Int, complete: Bool = false, timeout: Duration, at now: Instant) -> [Directive] {
    let question = send(to: parent, at: now, complete: complete, replyRequested: true)
    guard schedule.answer?.askedAt == nil else { return [question] }
    return [question, expectAnswer(by: now + timeout, askedAt: local.lastStamp)]
  }

  // MARK: The parent's answer

  private func expectAnswer(by due: Instant, askedAt stamp: Timestamp? = nil) -> Directive {
    schedule.expectAnswer(by: due, askedAt: stamp)
    return .arm(.answer, at: due)
  }

  /// Asks a parent whose answer is overdue, and suspects one that has not answered that question.
  func answerTimerFired(at now: Instant) -> [Directive] {
    guard let overdue = schedule.takeAnswerTimer(at: now) else { return [] }
    switch overdue {
    case .wait(let due): return [.arm(.answer, at: due)]
    case .overdue(askedAt: let stamp?): return suspectParent(silentSince: stamp.instant, at: now)
    case .overdue(askedAt: nil): break
    }
    guard let parent = tree.parent else { return [] }
    let isSteady = detector.isSteady(parent)
    // If latencies hardly vary, a round that has not arrived is lost, and the parent probably is too. The
    // entries cannot wait a round trip for certainty. If latencies vary, late rounds are normal.
    let hasMissedRound = schedule.nextFromParent.map { $0 < now } ?? false
    if isSteady, hasMissedRound { return suspectParent(at: now) }
    peers[parent].progress.resetToAcknowledged()
    if isSteady || detector.roundTrip(of: parent) == nil { schedule.hasUrgentEntries = lacksEntries(parent) }
    return ask(parent, timeout: detector.timeout(of: parent), at: now)
  }

  /// Checks whether the parent has acknowledged the last batch.
  ///
  /// A batch that arrives too late for a round is acknowledged by the next one. If the parent sends for
  /// longer without acknowledging the batch, it does not hear this node.
  func settleAnswer(afterRound: Bool, at now: Instant) -> [Directive] {
    guard let child = tree.child else { return [] }
    let parent = child.parent
    var directives: [Directive] = []
    if let since = peers[parent].progress.retransmission.unacknowledgedSince {
      if let answer = schedule.answer {
        let isAnswered = answer.askedAt.map { detector.hasProved(parent, $0) } ?? false
        if isAnswered || afterRound {
          let due = max(answerDue(of: parent, toBatchSent: since, at: now), now + options.tick)
          directives.append(expectAnswer(by: due, askedAt: isAnswered ? nil : answer.askedAt))
        }
      }
    } else if detector.hasProved(parent, child.adoptedAt) {
      schedule.cancelAnswer()
      directives.append(.disarm(.answer))
      if schedule.isKeepalivePromised, let next = schedule.nextFromParent, afterRound || now < next {
        directives.append(expectAnswer(by: next + detector.tolerance(of: parent)))
      }
    }
    return directives + planBatch(at: now)
  }

  /// The time at which to ask a parent whose latest round has not acknowledged a batch.
  private func answerDue(of parent: Int, toBatchSent since: Instant, at now: Instant) -> Instant {
    let timeout = detector.timeout(of: parent)
    // The parent is heard but has never answered: the batch was probably lost.
    guard let roundTrip = detector.roundTrip(of: parent) else { return max(now, since + timeout) }
    guard detector.isSteady(parent), let next = schedule.nextFromParent else {
      return since + timeout + options.window
    }
    // If latencies hardly vary, a batch that is not acknowledged after a round trip is lost.
    return since + roundTrip < now ? now : next + detector.tolerance(of: parent)
  }
}
