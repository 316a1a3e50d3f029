package import EddyTiming

/// Everything that the Raft checks need of a run in addition to its history: the nodes' states, and a few counts.
package struct RaftTrace: Equatable, Sendable {
  package struct Change: Equatable, Sendable {
    package enum Kind: Equatable, Sendable {
      case state(RaftState)
      /// The node crashed or lost power. Its disk still holds its last state.
      case stopped
      /// The node restarted. Its state is unknown until its next state line.
      case restarted
    }

    package var time: Instant
    package var node: Int
    package var kind: Kind
    /// The text of the state line; nil in runs of earlier versions, and late in a very long run.
    var line: String?
    /// Whether the node sent another node a message along with the line. Messages are noted only for `--raft`.
    var hasMessage = false
    /// When it first sent a message after that, if that was before its next line.
    var nextMessage: Instant?

    static let lineLimit = 400

    package var state: RaftState? { if case .state(let state) = kind { state } else { nil } }
  }

  /// What the nodes have used. It is measured only for `--raft` and `--no-services`.
  package struct Usage: Equatable, Sendable {
    /// The messages between nodes, and their total length.
    package var messages = 0
    package var bytes = 0
    /// The most messages that one node sent to one other node.
    package var busiestLink = 0
    /// The number of requests that clients sent again.
    package var retries = 0
    /// The size of the largest data directory at the end, in bytes; nil if it was not measured.
    package var directorySize: Int?
    /// A sentence on the first message to a forbidden Maelstrom service.
    package var serviceCall: String?
  }

  package var nodes: [String]
  /// In the order in which Eddy saw them.
  package var changes: [Change] = []
  /// Whether the order of different nodes' changes is exact, as it is in virtual time.
  package var isOrdered = false
  /// Whether the nodes are services, of which only some may belong to the Raft cluster.
  package var hasServices = false
  /// Whether a node logged only its last entry, so that the earlier entries of its log are inferred.
  package var hasInferredLogs = false
  /// Whether a node logged `state=` without `applied=` in real time, so that the index is unknown.
  package var hasSkippedChecksums = false
  /// When the run ended.
  package var end = Instant.zero
  /// Why ``changes`` ends before the run does; nil if it is complete.
  package var gap: String?
  /// What sets ``gap`` apart from the gaps of other seeds; nil if its text does. It is not stored.
  var gapCause: String?
  /// The first line that has fields of a state line, but was taken for an ordinary log line.
  package var ignoredLine: String?
  /// One of those lines that contradicts its node's state, and so could hide a broken rule.
  var ignoredChange: String?
  package var usage = Usage()

  package init(nodes: [String] = []) { self.nodes = nodes }

  /// Whether there is nothing to check or to store.
  package var isEmpty: Bool { changes.isEmpty && gap == nil && usage == Usage() }

  var noteOnIgnoredLines: String? {
    ignoredLine.map {
      "Eddy ignored lines such as `\($0)`, because they look like debugging output: they lack or repeat a field, or have other words."
    }
  }

  /// The same trace, with times that count from `origin`.
  package func since(_ origin: Instant) -> RaftTrace {
    var trace = self
    for (index, change) in changes.enumerated() {
      trace.changes[index].time = .zero + (change.time - origin)
      if let time = change.nextMessage { trace.changes[index].nextMessage = Instant.zero + (time - origin) }
    }
    trace.end = .zero + (end - origin)
    return trace
  }

  /// The nodes that have logged a state with some property.
  func nodes(logging hasField: (RaftState) -> Bool) -> Set<Int> {
    changes.reduce(into: []) { if $1.state.map(hasField) == true { $0.insert($1.node) } }
  }
}
