import EddyVerdicts

/// The kinds of anomalies of transactions, with Elle's names as far as Elle has them.
package enum TransactionAnomaly: Hashable, Comparable {
  /// A transaction read a value that no transaction wrote, or an element that none appended.
  case garbageRead
  /// A list has an element more than once, although it was appended once.
  case duplicateElements
  /// Two reads returned lists of a key, neither of which is a prefix of the other; or a list has two appends
  /// of one transaction in the wrong order.
  case incompatibleOrder
  /// The inferred order of a key's versions has a cycle.
  case cyclicVersions
  /// A transaction read its own later write.
  case futureRead
  /// Dirty update: a committed transaction appended to a list with an element of an aborted one.
  case dirtyUpdate
  /// Aborted read: a transaction read a write of an aborted one.
  case g1a
  /// Intermediate read: a transaction read a version that its writer overwrote in the same transaction.
  case g1b
  /// A read disagrees with the transaction's own previous read or write of the key.
  case `internal`
  /// The longest list that was read after an append was acknowledged lacks the element.
  case lostAppend
  /// Two transactions read the same version of a key and both wrote the key; or one overwrote what another had
  /// written since it read the key.
  case lostUpdate
  /// A transaction wrote a key after another one, but read a version of another key that the other had overwritten.
  case missedConflict
  /// A transaction missed a write that its client's past obliges it to see.
  case session(SessionGuarantee)
  /// A cycle of dependencies.
  case cycle(CycleKind, CycleOrder)

  var name: String {
    switch self {
    case .garbageRead: "garbage-read"
    case .duplicateElements: "duplicate-elements"
    case .incompatibleOrder: "incompatible-order"
    case .cyclicVersions: "cyclic-versions"
    case .futureRead: "future-read"
    case .dirtyUpdate: "dirty-update"
    case .g1a: "G1a"
    case .g1b: "G1b"
    case .internal: "internal"
    case .lostAppend: "lost-append"
    case .lostUpdate: "lost-update"
    case .missedConflict: "missed-conflict"
    case .session(let guarantee): guarantee.rawValue
    case .cycle(let kind, let order): kind.rawValue + order.suffix
    }
  }

  var category: AnomalyCategory {
    switch self {
    case .garbageRead: .fabricated
    case .duplicateElements: .duplicated
    case .futureRead, .g1a, .g1b, .internal: .dirtyRead
    case .cycle(.g0, _), .cycle(.g1c, _): .interleaved
    // A later read proves a lost append, so it needs no final read.
    case .incompatibleOrder, .cyclicVersions, .dirtyUpdate, .lostAppend, .lostUpdate, .missedConflict,
      .session, .cycle:
      .stale
    }
  }

  /// Whether a history with this anomaly also violates every model that forbids the other.
  func implies(_ other: TransactionAnomaly) -> Bool {
    switch (self, other) {
    case (.cycle(let kind, let order), .cycle(let otherKind, let otherOrder)):
      order <= otherOrder && kind.implies(otherKind)
    case (.incompatibleOrder, .g1a), (.dirtyUpdate, .g1a): true
    // The reader missed an append that was acknowledged before.
    case (.lostAppend, .cycle): Self.cycle(.gSingleItem, .realtime).implies(other)
    case (.futureRead, .cycle): Self.cycle(.g1c, .data).implies(other)
    case (.missedConflict, .cycle): Self.cycle(.gSingleItem, .data).implies(other)
    case (.lostUpdate, .cycle): Self.cycle(.g2Item, .data).implies(other)
    default: self == other
    }
  }
}

extension TransactionAnomaly {
  /// Whether another anomaly among the same transactions adds nothing: a fractured read is a `G-single-item`, which is
  /// Elle's name.
  func covers(_ other: TransactionAnomaly) -> Bool {
    self == .cycle(.gSingleItem, .data) && other == .cycle(.fracturedRead, .data)
  }
}

/// The kinds of dependency cycles, about the strongest first.
///
/// Adya, "Weak consistency: a generalized theory and optimistic implementations for distributed
/// transactions", 1999; for `G-nonadjacent` Cerone and Gotsman, "Analysing snapshot isolation", 2016. Those whose
/// names are words define models that Elle does not search for: Bailis et al., "Highly available transactions", 2013,
/// and Cerone, Bernardi and Gotsman, "A framework for transactional consistency models with atomic visibility", 2015.
package enum CycleKind: String, Comparable, CaseIterable {
  /// Write dependencies only.
  case g0 = "G0"
  /// Write dependencies and at least one read dependency.
  case g1c = "G1c"
  /// A transaction saw one write of another, and later read a version that the other had overwritten.
  case vanishedWrites = "observed-transaction-vanishes"
  /// One anti-dependency, else only read dependencies: a transaction saw an effect without its cause.
  case causalityViolation = "causality-violation"
  /// Exactly one anti-dependency.
  case gSingleItem = "G-single-item"
  /// A transaction saw one write of another, and of another key a version that the other had overwritten.
  case fracturedRead = "fractured-read"
  /// Several anti-dependencies, each after a read dependency: no prefix of one order explains the reads.
  case prefixViolation = "prefix-violation"
  /// Several anti-dependencies, and at most one transaction that only reads.
  case gUpdate = "G-update"
  /// Several anti-dependencies, no two of them adjacent.
  case gNonadjacentItem = "G-nonadjacent-item"
  /// Several anti-dependencies.
  case g2Item = "G2-item"

  package static func < (a: CycleKind, b: CycleKind) -> Bool {
    allCases.firstIndex(of: a)! < allCases.firstIndex(of: b)!
  }

  /// The next weaker kinds: every cycle of this kind is also one of them.
  private var weaker: [CycleKind] {
    switch self {
    case .g0: [.g1c]
    case .g1c, .g2Item: []
    case .vanishedWrites: [.fracturedRead]
    case .fracturedRead: [.causalityViolation]
    case .causalityViolation: [.gSingleItem, .prefixViolation]
    case .gSingleItem: [.gUpdate, .gNonadjacentItem]
    case .prefixViolation: [.gNonadjacentItem]
    case .gUpdate, .gNonadjacentItem: [.g2Item]
    }
  }

  /// Whether every cycle of this kind is also one of the other, weaker kind.
  func implies(_ other: CycleKind) -> Bool { Self.implied[self]?.contains(other) == true }

  private static let implied: [CycleKind: Set<CycleKind>] = {
    func implied(by kind: CycleKind) -> Set<CycleKind> {
      kind.weaker.reduce([kind]) { $0.union(implied(by: $1)) }
    }
    return Dictionary(uniqueKeysWithValues: allCases.map { ($0, implied(by: $0)) })
  }()

  /// The weaker kind of Elle's under which a search for it finds the cycles of this kind too; nil for Elle's own.
  ///
  /// A fractured read may show only in what a model implies about the versions of registers, so it is sought in
  /// any case.
  var general: CycleKind? {
    switch self {
    case .vanishedWrites: .fracturedRead
    case .causalityViolation: .gSingleItem
    case .prefixViolation: .gNonadjacentItem
    case .gUpdate: .g2Item
    default: nil
    }
  }
}

/// The order that a cycle may use in addition to data dependencies.
package enum CycleOrder: Int, Comparable {
  /// Data dependencies only.
  case data
  /// The order of each process's transactions.
  case process
  /// Real time: completion before invocation.
  case realtime

  package static func < (a: CycleOrder, b: CycleOrder) -> Bool { a.rawValue < b.rawValue }

  var suffix: String {
    switch self {
    case .data: ""
    case .process: "-process"
    case .realtime: "-realtime"
    }
  }
}
