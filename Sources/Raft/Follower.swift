import EddyTiming

/// A node that follows a leader, or waits for one.
struct Follower {
  /// The stamp of the latest append of this term; 0 before the first.
  var latestStamp = 0
  /// The unanswered request that is being timed.
  var timedRequest: TimedRequest?
  /// Whether the last timed request was answered only after it was due to be repeated.
  var wasAnswerLate = false
  /// The send time of the last report.
  var lastReport: Instant?
  /// The index up to which the log matches, and the latest time at which to report it.
  var deferredMatch: (index: Int, due: Instant)?
  /// Whether there are commands or reads that no report has carried.
  var hasNews = false
  /// The snapshot that is arriving.
  var incoming: IncomingSnapshot?
  /// Appends that have overtaken others, without what they say beside their entries.
  var early: [(previous: Position, entries: [Entry])] = []
  /// The numbers of the last long batch that a report has carried, the number of times, and the time of the next.
  var lastLongBatch: (first: Int, last: Int, count: Int, due: Instant)?
  /// Whether the last report has left commands behind.
  var hasMoreCommands = false

  /// The time that a byte is first given to reach the leader and to come back, 8 MB a second, and the number of times
  /// that it doubles.
  private static let byteTime = Duration.nanoseconds(125)
  private static let doublings = 4

  /// Whether a report is to carry a batch. Every report carries a short one. A long one is given time to arrive, and more
  /// after each attempt: copies that queue up behind it would keep the leader from answering.
  mutating func mayForward(_ batch: Batch, at now: Instant, _ options: RaftOptions) -> Bool {
    guard options.isLong(batch.byteCount) else { return true }
    var count = 0
    if let sent = lastLongBatch, sent.first == batch.first, sent.last == batch.last {
      guard now >= sent.due else { return false }
      count = sent.count
    }
    let delay = options.probeInterval + Self.byteTime * (batch.byteCount << min(count, Self.doublings))
    lastLongBatch = (batch.first, batch.last, count + 1, now + delay)
    return true
  }
}

extension Raft {
  /// Changes the follower's state. Does nothing in another role.
  private mutating func withFollower(_ body: (inout Follower) -> Void) {
    guard case .follower(var follower) = role else { return }
    body(&follower)
    role = .follower(follower)
  }

  var follower: Follower? { if case .follower(let follower) = role { follower } else { nil } }

  /// The place of this node in the order of candidates; 0 is the first.
  var slot: Int { slot(of: id) }

  /// The place of a node in the order of candidates: those that follow the latest leader first.
  func slot(of node: Int) -> Int {
    guard let leader = contact.latest?.leader else { return node }
    return (node - leader - 1 + count) % count
  }

  /// The time at which this node asks to become leader. The first in order asks a little earlier, so that the
  /// answers come as soon as it may be elected.
  private var campaignTime: Instant? {
    guard !isLearner, let suspicion = contact.suspicion else { return nil }
    let isFirst = slot == 0 && contact.leader != nil
    let time = isFirst ? suspicion - options.campaignLead : suspicion + options.candidateSlot * slot
    return max(time, contact.support?.end ?? .zero)
  }

  mutating func scheduleFirstCampaign(isNew: Bool) {
    guard !isNew else { return }
    contact.inheritPromise(at: now)
    contact.suspicion = now + options.electionLease
  }

  func followerDeadline(_ follower: Follower) -> Instant? {
    Instant.earliest(
      Instant.earliest(isLearner ? learnerDeadline : campaignTime, reportTime(follower)),
      Instant.earliest(heldRequestTime, .earliest(matchTime(follower), doubtTime)))
  }

  /// The time at which a learner gives up its leader, or looks for one.
  private var learnerDeadline: Instant? { contact.leader == nil ? searchTime : contact.suspicion }

  /// The time of a report that answers nothing; nil if there is nothing to say, or nobody to say it to.
  ///
  /// While appends come, the next answer carries the news. The report goes at once if all clients wait for it,
  /// if there is no window, or if the leader is silent.
  private func reportTime(_ follower: Follower) -> Instant? {
    guard contact.leader != nil, queue.hasUnlogged || reads.isWaiting else { return nil }
    guard let lastReport = follower.lastReport else { return .zero }
    guard follower.hasNews else { return lastReport + probeInterval }
    let isUrgent = activity.isComplete || options.window == .zero
    if contact.isQuiet || isUrgent && queue.isCheapToRepeat { return .zero }
    return lastReport + (options.window > .zero ? options.window : options.heartbeat) * 5 / 4
  }

  /// The time at which to report a match that waits for commands: at once if no client will bring more; nil if
  /// there is no leader.
  private func matchTime(_ follower: Follower) -> Instant? {
    guard contact.leader != nil else { return nil }
    return follower.deferredMatch.map { activity.isComplete ? .zero : $0.due }
  }

  mutating func proceedAsFollower() {
    answerHeldRequests()
    // A learner leaves the campaign to others. Once it hears a leader again, it reports its commands again.
    if isLearner, let suspicion = contact.suspicion, suspicion <= now { contact.leader = nil }
    guard case .follower(let follower) = role else { return }
    if let due = Instant.earliest(reportTime(follower), matchTime(follower)), due <= now {
      report(follower.deferredMatch.map { .matches($0.index) } ?? .none)
      // The leader may be silent for ever: expect an answer.
      if contact.suspicion == nil {
        contact.isQuiet = false
        contact.suspicion = now + max(contact.patience(options), answerTimeout)
      }
    }
    if let searchTime, searchTime <= now { searchForLeader() }
    if let doubtTime, doubtTime <= now { doubtLeader() }
    if let campaignTime, campaignTime <= now { startCampaign() }
  }

  /// Notes something new to report.
  mutating func noteNews() { withFollower { $0.hasNews = true } }

  /// Sends a report. One that claims that entries are stored waits until they are.
  mutating func report(_ outcome: RaftMessage.Report.Outcome) {
    guard let follower, let leader = contact.leader else { return }
    let hasCaughtUp: Bool = commit >= catchUpIndex ?? .max
    var report = RaftMessage.Report(
      outcome: outcome, echo: follower.latestStamp, stamp: stamp,
      batch: hasCaughtUp ? queue.batch(origin: id, limit: options.messageLimit) : nil,
      isComplete: activity.isComplete,
      read: reads.wanted, isActive: activity.isRecent, isLearner: isLearner)
    report.rejoin = rejoin
    report.hasMoreCommands = report.batch.map { queue.hasCommands(after: $0) } ?? false
    withFollower { [now, options] in
      $0.lastReport = now
      $0.deferredMatch = nil
      $0.hasNews = false
      $0.hasMoreCommands = report.hasMoreCommands
      if let batch = report.batch, !$0.mayForward(batch, at: now, options) { report.batch = nil }
      $0.timedRequest = $0.timedRequest ?? TimedRequest(report, at: now)
    }
    activity.isRecent = false
    if outcome == .none {
      send(.report(report), to: leader)
    } else {
      sendWhenDurable(.report(report), to: leader)
    }
  }
}

// MARK: - Appends

extension Raft {
  mutating func receive(_ append: RaftMessage.Append, term messageTerm: Int, from sender: Int) {
    guard messageTerm == term, !isLeader else { return refuse(sender) }
    hear(sender, stamp: append.stamp)
    catchUpIndex = catchUpIndex ?? append.commit
    if append.hasLostLog { becomeLearner() }
    measureRequest(answeredBy: append)
    // A slow follower may always lag behind the commit index, so it keeps the confirmation until it has caught up.
    if let confirmed = append.confirmedRead {
      reads.confirm(confirmed, index: append.commit)
      serveReads()
    }
    guard agrees(at: append.previous) else {
      // Long entries are not worth sending twice. If the earlier ones are lost, a later round shows it.
      if keepIfEarly(append), options.isLong(append.entries.reduce(0) { $0 + $1.byteCount }) {
        return report(.none)
      }
      let index = log.lastIndex(
        ofTermAtMost: append.previous.term, from: min(append.previous.index - 1, log.last.index))
      let hint = log.position(at: index) ?? log.base
      return report(.differs(at: append.previous.index, hint: hint))
    }
    guard store(append.entries, after: append.previous.index) else { return }
    let end = storeEarlyEntries(after: append.previous.index + append.entries.count)
    advanceCommit(to: min(append.commit, end))
    if append.readmits != nil, append.readmits == rejoin { becomeVoter(under: sender) }
    if append.isQuiet, rejoin == nil, log.last.index == end,
      commit == append.commit, !queue.hasUnlogged, reads.isEmpty
    {
      contact.isQuiet = true
      contact.suspicion = nil
    } else {
      answer(max(end, log.base.index))
    }
  }

  /// Keeps the entries of an append that may have overtaken others.
  private mutating func keepIfEarly(_ append: RaftMessage.Append) -> Bool {
    guard append.previous.index > log.last.index, let count = follower?.early.count,
      count < 2 * Progress.inFlightLimit, !append.entries.isEmpty
    else { return false }
    withFollower {
      $0.early.removeAll { $0.previous == append.previous }
      $0.early.append((append.previous, append.entries))
    }
    return true
  }

  /// Stores the kept entries that follow an index up to which the log agrees with the leader's. Returns the index up to
  /// which it agrees then.
  private mutating func storeEarlyEntries(after index: Int) -> Int {
    guard case .follower(let follower) = role, !follower.early.isEmpty else { return index }
    var end = index
    for (previous, entries) in follower.early.sorted(by: { $0.previous.index < $1.previous.index })
    where previous.index <= end && agrees(at: previous) {
      if store(entries, after: previous.index) { end = max(end, previous.index + entries.count) }
    }
    withFollower { $0.early.removeAll { $0.previous.index <= end } }
    return end
  }

  /// Reports that the log matches up to an index: at once, or a little later if commands are likely to come, so that
  /// they need no report of their own.
  private mutating func answer(_ match: Int) {
    let expectsCommands = activity.lastProposal.map { now - $0 <= options.activityMemory } ?? false
    guard expectsCommands, !activity.isComplete, !reads.isWaiting, follower?.hasMoreCommands == false else {
      return report(.matches(match))
    }
    withFollower { [now, options] in
      $0.deferredMatch = (
        max(match, $0.deferredMatch?.index ?? 0), $0.deferredMatch?.due ?? now + options.window / 2
      )
    }
  }

  /// Tells a leader of an earlier term that it is one, or a candidate that this node has no vote.
  mutating func refuse(_ sender: Int) {
    let report = RaftMessage.Report(
      outcome: .none, echo: 0, stamp: stamp, batch: nil, isComplete: false, read: 0, isActive: false,
      isLearner: isLearner)
    sendWhenDurable(.report(report), to: sender)
  }

  /// Follows the leader that has sent something.
  private mutating func hear(_ leader: Int, stamp: Int) {
    if case .candidate = role { becomeFollower() }
    if contact.leader != leader {
      note(.follows(leader: leader, term: term))
      noteNews()
    }
    contact.hear(leader, term: term, at: now, options)
    // Only the leader learns that another node may vote again.
    if options.readmitsLearners, !learners.isEmpty { learners.formIntersection([id]) }
    withFollower { $0.latestStamp = max($0.latestStamp, stamp) }
  }

  /// Whether the log agrees with the leader's at a place. What was compacted was committed, so it agrees.
  private func agrees(at position: Position) -> Bool {
    position.index < log.base.index || log.term(at: position.index) == position.term
  }

  /// Adds the entries that the log lacks. An entry of another term at an index is replaced with all after it;
  /// one that is there already stays, as a late append must not remove what came after it.
  ///
  /// Returns false, and changes nothing, if no leader can have sent them: they contradict what is committed, or hold
  /// commands of this process that it has not sent.
  private mutating func store(_ entries: [Entry], after index: Int) -> Bool {
    var new = entries[...]
    var index = index
    while let entry = new.first, index + 1 <= log.base.index || log.term(at: index + 1) == entry.term {
      new.removeFirst()
      index += 1
    }
    guard !new.isEmpty else { return true }
    guard index >= commit else { return false }
    let isKnown = new.allSatisfy { $0.batch.map { $0.origin != id || queue.mayHaveSent($0) } ?? true }
    guard isKnown else { return false }
    if index < log.last.index {
      log.truncate(after: index)
      queue.forgetLogged()
    }
    for entry in new {
      log.append(entry)
      if let batch = entry.batch, batch.origin == id { queue.noteLogged(batch) }
    }
    persist(.entries(after: index, Array(new)))
    return true
  }

  /// Keeps the round trip up to date between elections.
  ///
  /// One late answer may have waited for the end of an outage, so only a second one in a row counts.
  private mutating func measureRequest(answeredBy append: RaftMessage.Append) {
    guard let follower, let request = follower.timedRequest, request.isAnswered(by: append, to: id) else {
      return
    }
    let isLate = now - request.sent > probeInterval + options.heartbeat
    if !isLate || follower.wasAnswerLate {
      contact.roundTrip.add(sent: request.sent, held: options.heartbeat, at: now)
    }
    withFollower { ($0.timedRequest, $0.wasAnswerLate) = (nil, isLate) }
  }
}

// MARK: - Snapshots

extension Raft {
  mutating func receive(_ piece: RaftMessage.SnapshotPiece, term messageTerm: Int, from sender: Int) {
    guard messageTerm == term, !isLeader else { return refuse(sender) }
    hear(sender, stamp: piece.stamp)
    guard piece.position.index > commit else { return report(.matches(commit)) }
    guard case .follower(var follower) = role else { return }
    // A leader's snapshots follow each other: this piece is late.
    if let position = follower.incoming?.position, position > piece.position { return report(.none) }
    // The bytes must have one owner, or each piece would copy all before it.
    role = .follower(Follower())
    var incoming = follower.incoming.take() ?? IncomingSnapshot(position: piece.position)
    if incoming.position != piece.position { incoming = IncomingSnapshot(position: piece.position) }
    incoming.add(piece.bytes, at: piece.offset)
    let isWhole = incoming.data.count >= piece.total
    follower.incoming = isWhole ? nil : incoming
    role = .follower(follower)
    guard isWhole else {
      return report(.snapshot(piece.position.index, received: incoming.data.count))
    }
    install(Snapshot(position: piece.position, sessions: piece.sessions, data: incoming.data))
    report(.matches(commit))
  }

  private mutating func install(_ snapshot: Snapshot) {
    if log.term(at: snapshot.position.index) == snapshot.position.term {
      log.compact(through: snapshot.position.index)
    } else {
      log.reset(to: snapshot.position)
      queue.forgetLogged()
    }
    self.snapshot = snapshot
    commit = snapshot.position.index
    catchUpIndex = catchUpIndex ?? commit
    executed = SessionTable(snapshot.sessions)
    directives.append(.restore(snapshot))
    let unknown = queue.complete(through: snapshot.sessions[id])
    if !unknown.isEmpty { directives.append(.forget(tokens: unknown)) }
    queue.continueNumbering(after: executed.last[id])
    rewriteStorage()
    note(.installedSnapshot(index: commit))
    serveReads()
  }
}
