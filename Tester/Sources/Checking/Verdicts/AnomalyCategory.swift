/// What kind of thing went wrong in an anomaly. The checker sets it.
///
/// The verdict on an incomplete run and the search for causes depend on the category, never on an anomaly's name.
package enum AnomalyCategory: Sendable {
  /// An acknowledged update is missing at the end.
  case lost
  /// An acknowledged record was never read, although no read contradicts it.
  case unread
  /// The final value of a counter is too low or too high.
  case wrongSum
  /// A counter had a value that no subset of the adds gives.
  case impossibleSum
  /// Something happened or was returned twice.
  case duplicated
  /// A read returned data that no client wrote.
  case fabricated
  /// A transaction saw a write that was aborted, intermediate or not made yet, or missed its own write.
  case dirtyRead
  /// The writes of transactions interleave, which nodes can prevent without coordination.
  case interleaved
  /// An operation missed or overtook an operation that it must follow.
  case stale
  /// Nodes did not answer, or answered with errors.
  case unavailable
  /// A reply does not have the form that the protocol requires.
  case malformed
  /// The states that Raft nodes logged break a rule or miss a requirement.
  case raft
  /// A wrong answer or a failure to recover that `--suite` has found. Its story is the whole explanation.
  case suite
  /// What the check of `eddy crash` has found.
  case crash
  /// A failed assertion, command or service, or a finding of a custom checker.
  case other

  /// A custom checker cannot set a category, so the usual names stand for one.
  init(ofCustomAnomaly name: String) {
    self =
      switch name {
      case "lost", "lost-write": .lost
      case "unseen": .unread
      case "wrong-sum": .wrongSum
      case "duplicate", "duplicated": .duplicated
      case "unexpected": .fabricated
      case "unavailable": .unavailable
      default: .other
      }
  }

  /// Whether only final reads prove the anomaly. Until then, nodes may still receive what they lack.
  package var needsFinalReads: Bool { self == .lost || self == .unread || self == .wrongSum }

  package var isAboutSum: Bool { self == .wrongSum || self == .impossibleSum }
}
