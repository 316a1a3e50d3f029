import EddyTiming

/// Nodes that have lost their log and their vote.
///
/// A learner cannot ask for votes, which is how other nodes find a silent leader. So a learner whose clients wait sends a
/// report to all nodes. The leader answers it. If the learner has to ask again, the followers check on their leader.
extension Raft {
  /// The time for which a follower remembers that a learner has asked for the leader, in probe intervals.
  private static let searchMemory = 12

  /// The time at which this learner asks all nodes for the leader; nil if it knows one, or no client waits.
  var searchTime: Instant? {
    guard isLearner, contact.leader == nil, canHaveLeader, queue.hasUnlogged || reads.isWaiting else {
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

extension Progress {
  /// Whether a report shows that the follower has lost its log: it lacks an entry that an earlier report confirmed.
  ///
  /// Both clocks must show that the report is the later one. The follower's clock may have gone back at a reboot.
  func showsLostLog(_ report: RaftMessage.Report) -> Bool {
    guard case .differs(let index, _) = report.outcome, index <= match, let matchedBy else { return false }
    return report.stamp > matchedBy.stamp && report.echo >= matchedBy.echo
  }
}
