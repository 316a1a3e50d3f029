import EddyTiming

/// The leader of a term.
struct Leader {
  /// The state of each follower; the leader's own element is not used.
  var progress: [Progress]
  /// The number of each node's last command in the log.
  var logged: SessionTable
  /// The index of the first entry of its term. Once it is committed, so is all before it.
  let firstIndex: Int
  var lastRound: Instant?
  /// The time and the stamp of the last round that went to all followers.
  var lastFullRound = (time: Instant.zero, stamp: 0)
  /// The last index of the log at the last round.
  var roundEnd = 0
  /// The stamp of the last round. Rounds have different stamps, so one may run ahead of the clock by a microsecond.
  var lastStamp = 0
  /// Whether a follower waits for the next round to send more commands than one report holds.
  var isHurried = false
  /// Whether it has fallen silent.
  var isQuiet = false
  /// Whether it has asked a follower to be elected. From then on it has no lease for the rest of the term: the
  /// follower may be elected at any time.
  var hasGivenUpLease = false
  /// The follower to ask for an election once its log is complete, and the time at which that is given up.
  var transfer: (target: Int, deadline: Instant)?
  /// The time before which it does not step down for lack of answers.
  var graceEnd = Instant.zero
  /// The leader before this one, if it is known.
  var predecessor: Int?
  /// The time since which it has reached a majority only by way of other nodes; nil if it reaches one directly.
  var indirectSince: Instant?
  /// Read requests that wait for a majority to confirm that this is the leader.
  var pendingReads: [PendingRead] = []

  /// Whether a read needs the answers to a round that has not been sent.
  var hasUnsentReads: Bool { pendingReads.contains { $0.stamp > lastStamp } }

  struct PendingRead {
    var node: Int
    var id: Int
    /// The index that must be applied before the read is served.
    var index: Int
    /// The first stamp whose echo shows that the leader was one after the request.
    var stamp: Int
  }
}

extension Raft {
  /// Changes the leader's state. Does nothing in another role.
  mutating func withLeader(_ body: (inout Leader) -> Void) {
    guard case .leader(var leader) = role else { return }
    role = .follower(Follower())
    body(&leader)
    role = .leader(leader)
  }

  var others: some Sequence<Int> { (0..<count).lazy.filter { [id] in $0 != id } }

  mutating func becomeLeader(_ candidate: Candidate) {
    var logged = executed
    for index in stride(from: commit + 1, through: log.last.index, by: 1) {
      if let batch = log[index].batch { _ = logged.take(batch) }
    }
    let progress = Array(repeating: Progress(next: log.last.index + 1, at: now), count: count)
    var leader = Leader(progress: progress, logged: logged, firstIndex: log.last.index + 1)
    leader.predecessor = candidate.predecessor?.leader
    // Campaigns may have failed because the network is slow, and no round trip may have been measured yet.
    if contact.failedCampaigns > 0 { leader.graceEnd = now + quorumTimeout * 2 }
    contact.lead(id, term: term)
    activity.last = now
    role = .leader(leader)
    append(Entry(term: term))
    note(.becameLeader(term: term))
    if reads.isWaiting { noteRead(reads.wanted, of: id) }
    startRound()
    proceedAsLeader()
  }

  mutating func append(_ entry: Entry) {
    log.append(entry)
    persist(.entries(after: log.last.index - 1, [entry]))
  }

  /// Adds commands to the log that are not in it. Returns the index of the last entry.
  private mutating func append(_ batch: Batch) -> Int {
    guard case .leader(let leader) = role else { return log.last.index }
    var logged = leader.logged
    if let new = logged.take(batch) {
      withLeader { $0.logged = logged }
      append(Entry(term: term, batch: new))
    }
    if batch.origin == id { queue.noteLogged(batch) }
    return log.last.index
  }

  mutating func proceedAsLeader() {
    advanceLeaderCommit()
    confirmReads()
    continueTransfer()
    guard case .leader(let leader) = role else { return }
    if !leader.isQuiet, !hearsQuorum(leader) {
      note(.lostQuorum(term: term))
      contact.leader = nil
      return becomeFollower()
    }
    if let due = roundTime(leader), due <= now {
      startRound()
      advanceLeaderCommit()
      considerHandOver()
    }
  }

  func leaderDeadline(_ leader: Leader) -> Instant? {
    var deadline = roundTime(leader)
    if !leader.isQuiet { deadline = .earliest(deadline, quorumDeadline(leader)) }
    if let transfer = leader.transfer { deadline = .earliest(deadline, transfer.deadline) }
    return deadline
  }
}

// MARK: - Rounds

extension Raft {
  /// The time at which the next round is due; nil if there is nothing to say.
  private func roundTime(_ leader: Leader) -> Instant? {
    guard count > 1 else { return queue.hasUnlogged ? .zero : nil }
    let isAwaited = isAwaited(leader)
    if leader.isQuiet, !isAwaited, !hasRejoiningLearner(leader),
      !leader.progress.contains(where: { $0.takesSnapshot(at: now, probeInterval: probeInterval) })
    {
      return nil
    }
    guard let lastRound = leader.lastRound else { return .zero }
    let heartbeat = leader.lastFullRound.time + options.heartbeat
    guard isAwaited else { return heartbeat }
    if leader.isHurried { return .zero }
    // Without a window, about four rounds are in flight at most. So an overloaded network gets larger batches.
    guard options.window > .zero else {
      return min(lastRound + quorumRoundTrip(leader) / 4, heartbeat)
    }
    return isComplete(leader) ? .zero : lastRound + options.window
  }

  /// Whether somebody waits for something that the next round carries.
  private func isAwaited(_ leader: Leader) -> Bool {
    queue.hasUnlogged || leader.hasUnsentReads || others.contains { awaitsAppend(leader.progress[$0]) }
  }

  /// Whether a follower waits for entries, for the commit of its commands, or for the confirmation of a read.
  private func awaitsAppend(_ progress: Progress) -> Bool {
    guard progress.state == .replicating, progress.next > log.base.index,
      !progress.isUnresponsive(at: now, probeInterval: probeInterval)
    else { return false }
    // An append tells only of commits among the entries that it or an earlier append carries.
    let tellable = min(commit, progress.lastBatchIndex, progress.next - 1)
    return progress.confirmedRead != nil || progress.toldCommit < tellable
      || progress.hasRoom && progress.next <= log.last.index
  }

  /// Whether the next round concerns all followers. With a window it does, because rounds double as heartbeats.
  private func needsFullRound(_ leader: Leader) -> Bool {
    options.window > .zero || leader.isQuiet || leader.hasUnsentReads || log.last.index > leader.roundEnd
      || now >= leader.lastFullRound.time + options.heartbeat
  }

  /// Whether all clients that were heard of lately wait: nothing is gained by waiting for the window.
  private func isComplete(_ leader: Leader) -> Bool {
    let isOwnComplete =
      activity.isComplete || !(activity.lastProposal.map { now - $0 <= options.activityMemory } ?? false)
    return isOwnComplete
      && others.allSatisfy {
        leader.progress[$0].isComplete || !leader.progress[$0].isSource(at: now, options)
      }
  }

  /// Sends an append to every follower, or only to those that wait for one.
  private mutating func startRound() {
    while let batch = queue.batch(origin: id, limit: options.messageLimit) { _ = append(batch) }
    guard case .leader(let leader) = role else { return }
    let isQuiet = mayFallSilent(leader)
    let isFull = isQuiet || needsFullRound(leader)
    withLeader { [now, stamp, end = log.last.index] in
      $0.lastRound = now
      $0.roundEnd = end
      $0.isHurried = false
      $0.lastStamp = max($0.lastStamp + 1, stamp)
      if isFull { $0.lastFullRound = (now, $0.lastStamp) }
      if $0.isQuiet { for node in $0.progress.indices { $0.progress[node].lastReport = now } }
      $0.isQuiet = isQuiet
    }
    for node in others where isFull || awaitsAppend(leader.progress[node]) {
      sendRound(to: node, isQuiet: isQuiet)
    }
    if isQuiet { note(.fellSilent(term: term)) }
  }

  /// Whether all that answer have everything, and nothing has happened lately.
  private func mayFallSilent(_ leader: Leader) -> Bool {
    options.fallsSilent && now - activity.last > options.activityMemory && commit == log.last.index
      && !reads.isWaiting
      && leader.pendingReads.isEmpty && leader.transfer == nil && !hasRejoiningLearner(leader)
      && others.allSatisfy { node in
        let progress = leader.progress[node]
        return progress.isUnresponsive(at: now, probeInterval: probeInterval)
          || progress.match == commit && progress.toldCommit == commit && progress.confirmedRead == nil

      }
  }

  private mutating func sendRound(to node: Int, isQuiet: Bool) {
    guard case .leader(let leader) = role else { return }
    let progress = leader.progress[node]
    if progress.isUnresponsive(at: now, probeInterval: probeInterval) {
      let interval = probeInterval(afterSilence: now - progress.lastReport)
      if let lastSent = progress.lastSent, now - lastSent < interval { return }
      withLeader { $0.progress[node].probe(at: $0.progress[node].match + 1) }
    }
    sendAppend(to: node, isQuiet: isQuiet)
    sendMore(to: node)
  }

  /// Sends appends as long as entries are left and may be sent.
  private mutating func sendMore(to node: Int) {
    while case .leader(let leader) = role, leader.progress[node].hasRoom,
      leader.progress[node].next <= log.last.index
    { sendAppend(to: node, isQuiet: false) }
  }

  private mutating func sendAppend(to node: Int, isQuiet: Bool) {
    guard case .leader(let leader) = role else { return }
    var progress = leader.progress[node]
    guard progress.next > log.base.index, let previous = log.position(at: progress.next - 1) else {
      return offerSnapshot(to: node)
    }
    let entries = progress.hasRoom ? log.entries(from: progress.next, limit: options.messageLimit) : []
    progress.next += entries.count
    if !entries.isEmpty { progress.inFlight.append(progress.next - 1) }
    let confirmedRead = progress.confirmedRead
    if confirmedRead != nil {
      progress.confirmedRead = nil
      progress.confirmationStamp = leader.lastStamp
    }
    let told = min(commit, progress.next - 1)
    // Clients of the follower that are answered go on: its next report tells whether all wait again.
    if told > progress.toldCommit { progress.isComplete = false }
    progress.toldCommit = told
    progress.lastSent = now
    withLeader { [progress] in $0.progress[node] = progress }
    var append = RaftMessage.Append(
      previous: previous, entries: entries, commit: commit, stamp: leader.lastStamp,
      confirmedRead: confirmedRead, isQuiet: isQuiet)
    append.hasLostLog = progress.hasLostLog
    append.readmits = readmission(of: node, by: leader)
    send(.append(append), to: node)
  }

  /// Answers a node that asks for votes: it has not heard this leader.
  mutating func answerAsLeader(_ node: Int) {
    guard case .leader(let leader) = role else { return }
    sendAppend(to: node, isQuiet: leader.isQuiet)
  }
}

// MARK: - Reports

extension Raft {
  mutating func receive(_ report: RaftMessage.Report, term messageTerm: Int, from sender: Int) {
    if report.isLearner { learners.insert(sender) }
    if answerSearch(report, of: sender) { return }
    guard messageTerm == term, case .leader(let leader) = role else { return }
    // A correct follower echoes only stamps that were sent, and forwards only its own commands.
    guard report.echo <= leader.lastStamp, report.batch.map({ $0.origin == sender }) ?? true else { return }
    var progress = leader.progress[sender]
    guard !progress.isOutdated(report) else { return }
    if let process = report.rejoin, process != progress.rejoining?.process {
      beginReadmission(of: process, &progress, stamp: leader.lastStamp)
    }
    progress.lastReport = now
    progress.hasLostLog = !report.isLearner && (progress.hasLostLog || progress.showsLostLog(report))
    progress.isLearner = report.isLearner || progress.hasLostLog
    if progress.isLearner {
      learners.insert(sender)
    } else if progress.rejoining != nil {
      learners.remove(sender)
    }
    if case .matches(let index) = report.outcome {
      if index > progress.match { progress.matchedBy = (report.stamp, report.echo, leader.lastStamp) }
      if report.echo > progress.echo ?? 0 {
        let sent = Self.instant(ofStamp: report.echo)
        contact.roundTrip.add(sent: sent, held: options.window / 2, at: now)
        progress.roundTrip.add(sent: sent, held: options.window / 2, at: now)
      }
    }
    progress.echo = max(progress.echo ?? report.echo, report.echo)
    progress.stamp = max(progress.stamp, report.stamp)
    if report.isActive || report.batch != nil || report.read > 0 { activity.last = now }
    progress.isComplete = report.isComplete
    let isStuck = take(report.outcome, &progress)
    withLeader { [progress] in $0.progress[sender] = progress }
    if isStuck { sendAppend(to: sender, isQuiet: false) }
    if case .snapshot(let index, let received) = report.outcome {
      continueSnapshot(at: index, to: sender, received: received, echo: report.echo)
    }
    // A successor could never catch up with a log that keeps growing. Followers send their commands again.
    if let batch = report.batch, leader.transfer == nil {
      let end = log.last.index
      let index = append(batch)
      withLeader { [now] in
        if report.hasMoreCommands, index > end { $0.isHurried = true }
        $0.progress[sender].lastProposal = now
        $0.progress[sender].lastBatchIndex = index
      }
    }
    if wantsRead(report, progress, leader) { noteRead(report.read, of: sender) }
    // Entries that other followers were sent already need not wait for a round.
    if progress.state == .replicating, progress.next <= leader.roundEnd { sendMore(to: sender) }
  }

  /// Takes the outcome of an append. Returns whether the follower needs an answer at once, to catch up.
  private func take(_ outcome: RaftMessage.Report.Outcome, _ progress: inout Progress) -> Bool {
    switch outcome {
    case .none, .snapshot: return false
    case .matches(let index):
      progress.noteMatch(min(index, log.last.index))
      return false
    case .differs(let index, let hint):
      // A learner may have lost what it had.
      if progress.isLearner { progress.match = min(progress.match, hint.index) }
      // A late answer tells what is known already.
      guard index > progress.match, progress.state != .probing || index == progress.next - 1 else {
        return false
      }
      progress.probe(at: log.lastIndex(ofTermAtMost: hint.term, from: hint.index) + 1)
      return true
    }
  }

  /// Whether a report asks for a read that is not confirmed, or whose confirmation was lost: the follower has
  /// answered that append or a later one, and still waits.
  private func wantsRead(_ report: RaftMessage.Report, _ progress: Progress, _ leader: Leader) -> Bool {
    guard report.read > 0 else { return false }
    if report.read != progress.notedRead { return true }
    return progress.confirmedRead == nil && report.echo >= progress.confirmationStamp
      && !leader.pendingReads.contains { $0.id == report.read }
  }

  /// Commits the entries that a majority has stored.
  ///
  /// Only an entry of this term is committed by counting (Figure 8 of the paper), and all entries before it with it.
  private mutating func advanceLeaderCommit() {
    guard case .leader(let leader) = role else { return }
    var matches = others.map { leader.progress[$0].isLearner ? 0 : leader.progress[$0].match }
    matches.append(durability.durableIndex)
    matches.sort(by: >)
    let stored = matches[majority - 1]
    guard stored > commit, log.term(at: stored) == term else { return }
    advanceCommit(to: stored)
  }

  /// Whether a majority has been heard lately (check-quorum).
  private func hearsQuorum(_ leader: Leader) -> Bool {
    majority == 1 || quorumDeadline(leader).map { now < $0 } ?? false
  }

  /// The time until which a majority counts as heard; nil if this node needs no other, or if so many have lost
  /// their vote that the others are no majority.
  private func quorumDeadline(_ leader: Leader) -> Instant? {
    let heard = others.filter { !leader.progress[$0].isLearner }.map { leader.progress[$0].lastReport }
      .sorted(by: >)
    guard majority > 1, heard.count >= majority - 1 else { return nil }
    return max(heard[majority - 2] + quorumTimeout, leader.graceEnd)
  }
}
