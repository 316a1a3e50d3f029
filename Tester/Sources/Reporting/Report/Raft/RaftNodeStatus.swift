import EddyHistory
import EddyRaftLab
import EddyTiming
import EddyVerdicts

/// What a report shows of a node after some of its state changes.
struct RaftNodeStatus: Equatable {
  private enum Process { case running, down, restarted }

  /// The last state that the node logged, even if it has stopped since.
  private(set) var state: RaftState?
  private var process = Process.running

  mutating func apply(_ change: RaftTrace.Change) {
    switch change.kind {
    case .state(let new): (state, process) = (new, .running)
    case .stopped: process = .down
    case .restarted: process = .restarted
    }
  }

  /// Nil unless the running process has logged a state.
  var role: RaftState.Role? { process == .running ? state?.role : nil }

  func hasRoleAndTerm(of other: RaftNodeStatus) -> Bool {
    process == other.process && role == other.role && state?.term == other.state?.term
  }

  /// Such as "leader, term 3" or "down, term 3".
  var title: String {
    let word = process == .down ? "down" : process == .restarted ? "restarted" : role?.rawValue
    return (word ?? "no state yet") + (state.map { ", term \($0.term)" } ?? "")
  }

  /// Such as "voted for n1"; nil if the node has not voted.
  func vote(among nodes: [String]) -> String? {
    guard case .node(let node)? = state?.vote, nodes.indices.contains(node) else { return nil }
    return "voted for \(nodes[node].shortened(to: 16))"
  }

  /// What has changed other than the role and the term, such as "log to 9:3" and "commit 7".
  func news(since old: RaftNodeStatus, among nodes: [String]) -> [String] {
    guard let state else { return [] }
    var parts: [String] = []
    if state.role == .follower, state.vote != old.state?.vote || state.term != old.state?.term,
      let vote = vote(among: nodes)
    {
      parts.append(vote)
    }
    let (log, oldLog) = (state.log ?? LogOutline(), old.state?.log ?? LogOutline())
    if log.snapshot != oldLog.snapshot { parts.append("snapshot \(log.snapshot)") }
    if log.last != oldLog.last {
      parts.append("log \(log.last.index < oldLog.last.index ? "cut to" : "to") \(log.last)")
    }
    if let commit = state.commit, commit != old.state?.commit ?? 0 { parts.append("commit \(commit)") }
    return parts
  }
}

extension RaftTrace {
  /// The nodes of the Raft cluster. O(changes).
  var clusterNodes: [Int] {
    hasServices ? Set(changes.lazy.filter { $0.state != nil }.map(\.node)).sorted() : Array(nodes.indices)
  }

  /// Whether a report has anything to show. Crashes alone are recorded for any program.
  var isDrawable: Bool { changes.contains { $0.state != nil } }

  /// The number of changes up to and including a time. O(log changes).
  func changeCount(until time: Instant) -> Int { changes.partitioningIndex { $0.time > time } }

  /// The number of changes up to the change that broke a rule. Later changes at the same time may hide the evidence.
  func changeCount(until moment: Anomaly.Moment) -> Int {
    if let change = moment.change, changes.indices.contains(change) { return change + 1 }
    return changeCount(until: moment.time)
  }

  /// Each node's status after the first changes. O(count).
  func statuses(after count: Int) -> [RaftNodeStatus] {
    var statuses = nodes.map { _ in RaftNodeStatus() }
    for change in changes.prefix(count) { statuses[change.node].apply(change) }
    return statuses
  }
}
