import EddyHistory
import EddyTiming
import EddyVerdicts

/// Replays a trace, and checks Raft's invariants after each change.
///
/// Whatever a node has not logged is assumed to be in its favor, so that a finding is a proof. A change costs
/// O(nodes × terms in a log).
struct InvariantChecker {
  private let trace: RaftTrace
  private var cluster: ClusterView
  private var elections: ElectionRules
  private var logs = LogRules()
  private var commits: CommitRules

  /// The first broken rule; nil if all rules hold. Later violations usually follow from the first.
  static func firstViolation(in trace: RaftTrace, faults: [FaultInterval] = []) -> RaftFinding? {
    var checker = InvariantChecker(trace)
    var wipes = faults.filter { $0.fault.has(.erasesDisk) }.flatMap { wipe in
      wipe.record.victims.map { (node: $0, time: wipe.start) }
    }
    for (index, change) in trace.changes.enumerated() {
      if change.kind == .restarted {
        let count = wipes.count
        wipes.removeAll { $0.node == trace.nodes[change.node] && $0.time <= change.time }
        if wipes.count < count { checker.noteWipe(of: change.node) }
      }
      do {
        try checker.check(changeAt: index)
      } catch {
        var finding = error
        checker.cluster.apply(change)
        finding.moment = Anomaly.Moment(time: change.time, node: change.node, change: index)
        finding.cluster = checker.cluster
        finding.lines.append(index)
        if let previous = trace.lastLine(of: change.node, at: change.time, among: index) {
          finding.lines.append(previous)
        }
        let isAboutVotes = [.twoVotes, .leaderWithoutVotes].contains(RaftRule(rawValue: finding.name))
        if isAboutVotes, let consequence = twoLeaders(in: trace) { finding.facts.append(consequence) }
        return finding
      }
    }
    return nil
  }

  /// A sentence on the first term with two leaders, which is the harm that wrong votes do.
  private static func twoLeaders(in trace: RaftTrace) -> String? {
    var leaders: [Int: Int] = [:]
    for change in trace.changes {
      guard let state = change.state, state.role == .leader,
        let other = leaders.updateValue(change.node, forKey: state.term), other != change.node
      else { continue }
      return
        "By \(change.time.seconds), \(trace.nodes[other]) and \(trace.nodes[change.node]) had both led term \(state.term) (two-leaders)."
    }
    return nil
  }

  private init(_ trace: RaftTrace) {
    self.trace = trace
    cluster = ClusterView(trace)
    elections = ElectionRules(trace)
    commits = CommitRules(trace)
  }

  /// A node whose disk was wiped cannot remember its term and votes. The rules for leaders and commits show any harm.
  private mutating func noteWipe(of node: Int) {
    cluster.forget(node)
    elections.forgetVotes(of: node)
  }

  private mutating func check(changeAt index: Int) throws(RaftFinding) {
    let change = trace.changes[index]
    guard let new = change.state else {
      elections.noteCrash(of: change.node, at: change.time)
      return cluster.apply(change)
    }
    let member = cluster.members[change.node]
    let step = Transition(
      node: change.node, name: trace.nodes[change.node], time: change.time, old: member.state, new: new,
      isRestart: member.hasRestarted)
    let next = trace.changes.indices.contains(index + 1) ? trace.changes[index + 1] : nil
    if let next, next.node == step.node, next.time == step.time, let state = next.state,
      isIntermediate(step, before: state)
    {
      return try elections.take(intermediate: step, cluster)
    }
    cluster.apply(change)
    try elections.check(step, cluster)
    try commits.checkSnapshot(step)
    try logs.check(step)
    try commits.check(step, cluster)
  }

  /// Whether a state that the node replaced at once may be from the middle of a handler.
  ///
  /// In real time, Eddy reads many lines at once. Only the steps that handlers usually split count there: a new term, and a new snapshot.
  private func isIntermediate(_ step: Transition, before next: RaftState) -> Bool {
    trace.isOrdered || step.new.term != step.old?.term && step.new.term == next.term
      || step.new.log?.snapshot != next.log?.snapshot || step.isRestart && step.new.term == 0
  }
}
