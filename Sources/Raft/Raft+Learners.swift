import EddyTiming

/// Nodes that have lost their log and their vote.
///
/// A learner cannot ask for votes, which is how other nodes find a silent leader. So a learner whose clients wait sends a
/// report to all nodes. The leader answers it. If the learner has to ask again, the followers check on their leader.
///
/// **Readmission.** When the leader first hears from a learner's process, it appends an empty entry, the barrier. The learner
/// may vote again when the barrier is committed and *every* node has it. Then:
/// - The learner has all entries that it may have acknowledged before.
/// - No node was in a later term after the loss, so no candidate has counted a forgotten vote. A vote that is still in the
///   network names a log without the barrier, and no longer counts.
///
/// A majority would not be enough: the candidate with the forgotten vote could be among the other nodes.
extension Raft {
  /// The time for which a follower remembers that a learner has asked for the leader, in probe intervals.
  private static let searchMemory = 12

  /// The time at which this learner asks all nodes for the leader; nil if it knows one, or needs none.
  var searchTime: Instant? {
    guard isLearner, contact.leader == nil,
      options.readmitsLearners && count > 1 || canHaveLeader && (queue.hasUnlogged || reads.isWaiting)
    else {
      return nil
    }
    return contact.search.map { $0.latest + probeInterval(afterSilence: $0.latest - $0.first) } ?? .zero
  }

  mutating func searchForLeader() {
    contact.search = (contact.search?.first ?? now, now)
    let report = RaftMessage.Report(
      outcome: .none, echo: 0, stamp: stamp, batch: nil, isComplete: false, read: 0, isActive: true,
      isLearner: true)
    for node in 0..<count where node != id { send(.report(report), to: node) }
  }

  /// Whether this learner has asked for the leader before, without an answer.
  var isSearchingAgain: Bool { contact.search.map { $0.first < now } ?? false }

  /// Handles a learner's search for the leader. Returns false for any other report.
  mutating func answerSearch(_ report: RaftMessage.Report, of learner: Int) -> Bool {
    guard report.isLearner, report.isActive, report.echo == 0, report.outcome == .none else { return false }
    if isLeader { answerAsLeader(learner) } else { noteSearch() }
    return true
  }

  /// Notes that a node that cannot be elected is looking for the leader. If it has to ask again, the silent leader may be gone.
  mutating func noteSearch() {
    defer { contact.lastSearchHeard = now }
    guard contact.isQuiet, let last = contact.lastSearchHeard, now - last <= probeInterval * Self.searchMemory
    else { return }
    // Copies of one search arrive together, by way of other nodes.
    if now - last >= options.probeInterval / 2 {
      contact.suspicion = contact.suspicion ?? now + options.campaignLead
    }
  }

  /// Gives up the vote, because the leader has seen that this node has lost entries that it had stored.
  mutating func becomeLearner() {
    guard learners.insert(id).inserted else { return }
    note(.hasLostItsVote)
  }
}

// MARK: - Readmission

extension Raft {
  /// What identifies this process while it waits for its vote.
  var rejoin: Int? { isLearner && options.readmitsLearners ? process : nil }

  /// Forgets the follower's previous process, whose clock may have been another one, and appends the barrier.
  mutating func beginReadmission(of process: Int, _ progress: inout Progress, stamp: Int) {
    progress = Progress(next: progress.next, at: now)
    append(Entry(term: term))
    progress.rejoining = .init(process: process, barrier: log.last.index, since: stamp)
  }

  /// Whether a learner waits for its vote, so that the leader must keep trying to reach all nodes.
  func hasRejoiningLearner(_ leader: Leader) -> Bool {
    leader.progress.contains {
      $0.isLearner && $0.rejoining != nil && !$0.isUnresponsive(at: now, probeInterval: probeInterval)
    }
  }

  /// The process of a learner that may vote again; nil for any other node.
  func readmission(of node: Int, by leader: Leader) -> Int? {
    guard leader.progress[node].isLearner, let rejoining = leader.progress[node].rejoining,
      commit >= rejoining.barrier,
      others.allSatisfy({ leader.progress[$0].match >= rejoining.barrier })
    else { return nil }
    return rejoining.process
  }

  /// Stores everything. The node may have voted in this term, so it must not vote for anybody but its leader.
  mutating func becomeVoter(under leader: Int) {
    learners = []
    vote = leader
    rewriteStorage()
  }
}

extension Progress {
  struct Rejoining {
    let process: Int
    /// The index of the entry that all nodes must have.
    let barrier: Int
    /// The leader's last stamp before it heard of this process. No earlier process has seen a later one.
    let since: Int
  }

  /// Whether a report may be from before the follower lost its log.
  func isOutdated(_ report: RaftMessage.Report) -> Bool {
    if let rejoining { return report.rejoin != rejoining.process && report.echo <= rejoining.since }
    // A reboot sets the follower's clock back, but its echo is of the leader's.
    let isLatest: Bool = report.isLearner && report.echo >= echo ?? 0
    return isLearner && report.rejoin == nil && report.stamp < stamp && !isLatest
  }

  /// Whether a report shows that the follower has lost its log: it lacks an entry that an earlier report confirmed.
  ///
  /// The follower's clock may have gone back at a reboot, so it alone cannot show that the report is the later one.
  func showsLostLog(_ report: RaftMessage.Report) -> Bool {
    guard case .differs(let index, _) = report.outcome, index <= match, let matchedBy else { return false }
    return report.echo > matchedBy.arrival || report.stamp > matchedBy.stamp && report.echo >= matchedBy.echo
  }
}
