package import EddyTiming
package import EddyVerdicts

/// The part of a run that a Lamport diagram shows.
///
/// All conditions must hold. The diagram states what they exclude.
package struct DiagramFilter: Sendable, Hashable {
  /// Indices of entries of the history: only the causal past and future of their operations is shown. Empty:
  /// no restriction.
  package var around: [Int]
  /// The `id`s of messages that matter beside these operations.
  package var messages: [Int]
  /// Whether of the messages only ``messages`` and those of the operations in ``around`` are shown, without what came
  /// before and after. Those of an operation are its requests, what nodes and services sent for it while it ran, and the
  /// replies.
  package var isNarrow = false
  /// Whether ``around`` proves an anomaly: its first operation is marked as the wrong answer.
  package var isProof = false
  /// A failure in the record that is shown with what came before it; nil for none.
  package var sighting: Anomaly.Sighting?
  /// A broken rule of Raft that is shown with the messages that lead up to it; nil for none.
  package var moment: Anomaly.Moment?
  /// The value that ``messages`` take to all nodes. If there is one, no other message and no log line is shown.
  var value: String?
  /// Whether the limit keeps the last messages instead of the first.
  package var keepsEnd = false
  /// The earliest time shown; nil for no restriction.
  package var from: Instant?
  /// The latest time shown; nil for no restriction.
  package var to: Instant?
  /// Only these nodes, their clients and the services, and the messages among them. Empty: no restriction.
  package var nodes: [String]
  /// Only messages of these types. Empty: no restriction.
  package var types: [String]
  /// The maximum number of messages: the first, or with ``around`` those nearest to the operations. The operations
  /// themselves, their own messages and ``messages`` are shown even if they are more.
  package var limit: Int

  package static let defaultLimit: Int = DiagramContent.defaultLimit
  /// The limit of `messages.svg`: the picture can be read in one look.
  package static let excerptLimit = 60

  package init(
    around: [Int] = [], messages: [Int] = [], from: Instant? = nil, to: Instant? = nil, nodes: [String] = [],
    types: [String] = [],
    limit: Int = Self.defaultLimit
  ) {
    precondition(limit > 0, "the limit must be positive")
    self.around = around
    self.messages = messages
    self.from = from
    self.to = to
    self.nodes = nodes
    self.types = types
    self.limit = limit
  }
}

extension DiagramFilter {
  /// The proof of an anomaly and nothing else: operations, the wrong answer first, and the `id`s of further messages.
  package init(
    proof operations: [Int], messages: [Int], sighting: Anomaly.Sighting? = nil, moment: Anomaly.Moment? = nil
  ) {
    self.init(around: operations, messages: messages, limit: Self.excerptLimit)
    (isNarrow, isProof, self.sighting) = (true, true, sighting)
    self.moment = moment
  }

  /// The proof of an example.
  init(_ example: Anomaly.Example) {
    self.init(
      proof: example.operations, messages: example.messages, sighting: example.sighting,
      moment: example.moment)
  }
}
