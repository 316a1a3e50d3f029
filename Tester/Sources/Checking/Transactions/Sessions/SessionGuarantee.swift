/// A promise that a transaction sees certain others: it reads none of their keys as they were before.
///
/// Terry et al., "Session guarantees for weakly consistent replicated data", 1994, and Biswas and Enea, "On the complexity
/// of checking transactional consistency", 2019. The names are those of the violations.
package enum SessionGuarantee: String, CaseIterable, Comparable {
  /// The earlier transactions of its client.
  case ownWrites = "missed-own-write"
  /// For each key, the transaction whose write its client has last read.
  case earlierReads = "nonmonotonic-read"
  /// The earlier transactions of its client, and those that it reads from.
  case atomicReads = "fractured-read-process"
  /// The same, and all that these have seen.
  case causes = "causality-violation-process"

  package static func < (a: SessionGuarantee, b: SessionGuarantee) -> Bool {
    allCases.prefix { $0 != a }.count < allCases.prefix { $0 != b }.count
  }
}

/// A transaction has read one version of a key, although it must see the writer of another. So that one must be older.
struct SessionView {
  let reader: Int
  let read: Int
  let writer: Int
  let written: Int
  /// The earlier transaction of the reader's client that has read the other version, if that is the reason.
  var earlierReader: Int?
}
