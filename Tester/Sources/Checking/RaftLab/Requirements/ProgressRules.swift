import EddyHistory
import EddyTiming
import EddyVerdicts

/// Checks that a connected majority elects a leader and replicates its log in time, and that a minority elects no leader.
struct ProgressRules {
  private let trace: RaftTrace
  private let options: RaftLabOptions
  private var cluster: ClusterView
  private var upcoming: ArraySlice<RaftTrace.Change>
  /// Since when the majority has had no leader.
  private var leaderlessSince: Instant?
  /// By follower: an entry of the leader that the follower has lacked since a time.
  private var debts: [(entry: LogPosition, leader: Int, term: Int, since: Instant)?] = []
  /// A follower that is too slow only misses a limit, so the check continues.
  private var slowFollower: RaftFinding?

  /// The first failure, and then the first slow follower.
  static func findings(_ trace: RaftTrace, _ history: History, _ options: RaftLabOptions) -> [RaftFinding] {
    var rules = ProgressRules(trace, options)
    var failure: RaftFinding?
    do {
      for period in CalmPeriod.all(of: trace, history, atLeast: options.timeout) { try rules.check(period) }
    } catch {
      failure = error
    }
    return [failure, rules.slowFollower].compactMap(\.self)
  }

  private init(_ trace: RaftTrace, _ options: RaftLabOptions) {
    self.trace = trace
    self.options = options
    cluster = ClusterView(trace)
    upcoming = trace.changes[...]
  }

  private mutating func check(_ period: CalmPeriod) throws(RaftFinding) {
    while let change = upcoming.first, change.time <= period.start { cluster.apply(upcoming.removeFirst()) }
    let majority = period.groups.first { $0.count >= cluster.majority } ?? []
    leaderlessSince = nil
    debts = trace.nodes.map { _ in nil }
    observe(majority, at: period.start)
    while let change = upcoming.first, change.time < period.end {
      try checkDeadlines(of: majority, at: change.time)
      if !majority.contains(change.node) { try checkMinority(change, period) }
      cluster.apply(upcoming.removeFirst())
      observe(majority, at: change.time)
    }
    try checkDeadlines(of: majority, at: period.end)
  }

  private mutating func observe(_ majority: [Int], at time: Instant) {
    guard !majority.isEmpty else { return }
    // A leader counts once every connected node is in its term.
    guard let (leader, state) = cluster.leader(among: majority),
      majority.allSatisfy({ cluster.members[$0].liveState?.term ?? state.term == state.term })
    else {
      leaderlessSince = leaderlessSince ?? time
      debts = debts.map { _ in nil }
      return
    }
    leaderlessSince = nil
    guard options.requires(.replication), let last = state.log?.last else { return }
    for node in majority {
      guard let log = cluster.members[node].liveState?.log else { continue }
      if let debt = debts[node], debt.term == state.term, !log.contains(debt.entry) { continue }
      debts[node] = log.contains(last) ? nil : (last, leader, state.term, time)
    }
  }

  private mutating func checkDeadlines(of majority: [Int], at time: Instant) throws(RaftFinding) {
    if let since = leaderlessSince, time - since > options.patience {
      throw missingLeader(of: majority, since: since)
    }
    for node in majority where slowFollower == nil {
      guard let debt = debts[node], time - debt.since > options.patience else { continue }
      let (name, deadline) = (trace.nodes[node], debt.since + options.patience)
      slowFollower = RaftFinding(
        .followerBehind,
        "\(name) did not catch up with the leader \(trace.nodes[debt.leader]) within \(options.patience.short).",
        "The leader had entry \(debt.entry.index) of term \(debt.entry.term) at \(debt.since.seconds).",
        "\(name) still lacked the entry at \(deadline.seconds), although the two nodes were connected.",
        question: hasLostSnapshot(node, by: deadline)
          ? "Does a follower store a snapshot before it acknowledges it? \(name) lost one in a restart."
          : "Does the leader retry after a rejection, and how many round trips does it need to find where the logs agree?"
      ).at(deadline, on: node, in: trace).resting(on: [debt.leader], at: debt.since).resting(
        on: [node], at: deadline)
    }
  }

  private func hasLostSnapshot(_ node: Int, by time: Instant) -> Bool {
    guard let kept = cluster.members[node].state?.log?.snapshot.index else { return false }
    return trace.changes.contains { change in
      guard change.node == node, change.time <= time, let log = change.state?.log else { return false }
      return log.snapshot.index > kept
    }
  }

  private func missingLeader(of majority: [Int], since: Instant) -> RaftFinding {
    let deadline = since + options.patience
    let candidacies = trace.changes.filter {
      (since...deadline).contains($0.time) && majority.contains($0.node)
    }
    .compactMap(\.state).filter { $0.role == .candidate }
    let terms = Set(candidacies.map(\.term)).count
    let (evidence, question) =
      if let (leader, state) = cluster.leader(among: majority) {
        (
          "\(trace.nodes[leader]) led term \(state.term), but another node was in a different term.",
          "Does the leader send heartbeats, and does every node adopt a higher term from any message?"
        )
      } else if terms == 0 {
        (
          "No node started an election.",
          "Does a follower become a candidate after \(options.timeout.short) to \((options.timeout * 2).short) without a leader?"
        )
      } else {
        (
          "There were candidates in \(terms.counted("term")).",
          "Do nodes grant and count votes, and do the random timeouts differ from node to node and from election to election?"
        )
      }
    var finding = RaftFinding(
      "no-leader",
      "\(cluster.list(majority)) had no common leader from \(since.seconds) to \(deadline.seconds), although they were a connected majority.",
      evidence, question: question
    ).at(deadline, on: majority[0], in: trace).resting(on: majority, at: deadline)
    if let cause = FailedElections(trace, cluster, among: majority, during: since...deadline).cause {
      finding.facts = [cause.sentence, finding.facts[0]]
      finding.question = cause.question
      finding.lines = cause.lines
    }
    return finding
  }

  private func checkMinority(_ change: RaftTrace.Change, _ period: CalmPeriod) throws(RaftFinding) {
    // Votes from before the period can still decide an election that was under way.
    guard let state = change.state, state.role == .leader,
      cluster.members[change.node].state?.role != .leader,
      change.time - period.start > options.timeout * 2
    else { return }
    throw RaftFinding(
      "leader-in-minority",
      "\(trace.nodes[change.node]) became the leader of term \(state.term) at \(change.time.seconds), although it had been "
        + "cut off from the majority since \(period.start.seconds).",
      question: "Does a candidate wait for the votes of a majority of all nodes?"
    ).at(change.time, on: change.node, in: trace).resting(on: [change.node], at: change.time)
  }
}
