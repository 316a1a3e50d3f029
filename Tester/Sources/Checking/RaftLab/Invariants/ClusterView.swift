import EddyHistory
import EddyTiming

/// What is known of every node at one point of a trace.
struct ClusterView {
  struct Member {
    /// Its last state, even if that is from before a restart.
    var state: RaftState?
    var isDown = false
    /// Whether it has restarted and logged nothing since. It may have stored more than ``state`` says.
    var hasRestarted = false

    /// The state of its running process.
    var liveState: RaftState? { isDown || hasRestarted ? nil : state }
  }

  let names: [String]
  /// The indices of the nodes that form the Raft group.
  let group: [Int]
  private(set) var members: [Member]

  /// The cluster before the first change.
  init(_ trace: RaftTrace) {
    names = trace.nodes
    group = trace.hasServices ? trace.nodes { _ in true }.sorted() : Array(names.indices)
    members = names.map { _ in Member() }
  }

  /// The cluster after all changes up to a time. O(changes).
  init(_ trace: RaftTrace, at time: Instant) {
    self.init(trace)
    for change in trace.changes where change.time <= time { apply(change) }
  }

  var majority: Int { group.count / 2 + 1 }

  mutating func apply(_ change: RaftTrace.Change) {
    switch change.kind {
    case .state(let state): members[change.node] = Member(state: state)
    case .stopped: members[change.node].isDown = true
    case .restarted: members[change.node] = Member(state: members[change.node].state, hasRestarted: true)
    }
  }

  mutating func forget(_ node: Int) { members[node].state = nil }

  /// The running leader with the highest term among some nodes.
  func leader(among nodes: [Int]) -> (node: Int, state: RaftState)? {
    nodes.compactMap { node in members[node].liveState.map { (node: node, state: $0) } }
      .filter { $0.state.role == .leader }.max { $0.state.term < $1.state.term }
  }

  /// Such as "n0 and n2".
  func list(_ nodes: [Int]) -> String { nodes.map { names[$0] }.enumerated(limit: 7) }
}

/// A node's step from one state to the next.
struct Transition {
  let node: Int
  let name: String
  let time: Instant
  let old: RaftState?
  let new: RaftState
  /// Whether ``old`` is from before a restart.
  let isRestart: Bool

  /// Whether the node already led its current term.
  var wasLeader: Bool { !isRestart && old?.leads(new.term) == true }
  var isElection: Bool { new.role == .leader && !wasLeader }
}

extension LogOutline.Span {
  /// Such as "entries 61 to 88 of term 2".
  var words: String {
    let (first, last) = (indices.lowerBound, indices.upperBound)
    return (first == last ? "entry \(first)" : "entries \(first) to \(last)") + " of term \(term)"
  }
}
