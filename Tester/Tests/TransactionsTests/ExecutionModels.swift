import EddyCheckers

/// The definitions of the models, word by word, in terms of one execution.
///
/// After Adya's thesis, Bailis et al., "Highly available transactions", and Cerone, Bernardi and Gotsman, "A framework
/// for transactional consistency models with atomic visibility".
extension Execution {
  /// The models that some execution satisfies which explains a history.
  static func modelsSatisfied(by history: [Txn]) -> Set<ConsistencyModel> {
    var open = ConsistencyModel.allCases
    forEach(of: history) { execution in
      if !open.isEmpty { open.removeAll(where: execution.satisfies) }
    }
    return Set(ConsistencyModel.allCases).subtracting(open)
  }

  func satisfies(_ model: ConsistencyModel) -> Bool {
    switch model {
    case .readUncommitted: isAcyclic(ww)
    case .readCommitted: satisfies(.readUncommitted) && readsWhatWasCommitted && isAcyclic(ww | wr)
    case .monotonicAtomicView, .monotonicView, .monotonicSnapshotRead:
      satisfies(.readCommitted) && !missesWhatItSaw(onlyLater: true)
    case .cursorStability: satisfies(.readCommitted) && !losesAnUpdate
    case .readAtomic: satisfies(.readCommitted) && agreesWithItself && !missesWhatItSaw(onlyLater: false)
    case .updateAtomic: satisfies(.readAtomic) && isIrreflexive(ww * rw)
    case .causalCerone: satisfies(.readAtomic) && isIrreflexive(closure(wr) * rw)
    case .prefix: satisfies(.causalCerone) && isAcyclic(wr | wr * rw | ww)
    case .parallelSnapshotIsolation: satisfies(.readAtomic) && isIrreflexive(closure(ww | wr) * rw)
    case .consistentView, .forwardConsistentView:
      satisfies(.monotonicAtomicView) && isIrreflexive(closure(ww | wr) * rw)
    case .updateSerializable:
      satisfies(.consistentView)
        && ([nil] + readers).allSatisfy { reader in isAcyclic((ww | wr | rw).among(updaters + [reader])) }
    case .repeatableRead: satisfies(.monotonicAtomicView) && isAcyclic(ww | wr | rw)
    case .snapshotIsolation: satisfies(.readAtomic) && isSnapshotIsolated(by: .none(count))
    case .serializable, .conflictSerializable: satisfies(.readAtomic) && isAcyclic(ww | wr | rw)
    case .strongSessionReadUncommitted: isAcyclic(ww | process)
    case .strongSessionReadCommitted: satisfies(.readCommitted) && isAcyclic(ww | wr | process)
    case .readYourWrites: satisfies(.strongSessionReadCommitted) && isIrreflexive(process * rw)
    case .monotonicReads: satisfies(.strongSessionReadCommitted) && !readsBackward
    case .strongSessionReadAtomic: satisfies(.readAtomic) && satisfies(.readYourWrites)
    case .causal: satisfies(.strongSessionReadAtomic) && isIrreflexive(closure(wr | process) * rw)
    case .strongSessionSnapshotIsolation: satisfies(.readAtomic) && isSnapshotIsolated(by: process)
    case .strongSessionSerializable: satisfies(.readAtomic) && isAcyclic(ww | wr | rw | process)
    case .strongReadUncommitted: isAcyclic(ww | realtime)
    case .strongReadCommitted: satisfies(.readCommitted) && isAcyclic(ww | wr | realtime)
    case .strongSnapshotIsolation: satisfies(.readAtomic) && isSnapshotIsolated(by: realtime)
    case .strictSerializable, .strongSerializable:
      satisfies(.readAtomic) && isAcyclic(ww | wr | rw | realtime)
    }
  }

  /// Transactions start after some of those that they follow, and miss what commits later.
  private func isSnapshotIsolated(by order: Relation) -> Bool {
    let known = ww | wr | order
    return isAcyclic(known | known * rw)
  }

  /// All reads return versions that a committed transaction left, or own ones that were there.
  private var readsWhatWasCommitted: Bool {
    agreesWithReads
      && steps.indices.allSatisfy { reader in
        steps[reader].enumerated().allSatisfy { place, step in
          if step.isWrite || step.isInitial { return true }
          if steps[reader][place...].contains(where: { $0.isWrite && step.shows($0) }) { return false }
          return isOwn(step, reader)
            || steps.contains { $0.last { $0.isWrite && $0.key == step.key }?.version == step.version }
        }
      }
  }

  /// A transaction saw a write of another, and read a version that the other had overwritten.
  private func missesWhatItSaw(onlyLater: Bool) -> Bool {
    steps.indices.contains { reader in
      let reads = steps[reader].enumerated().filter { !$1.isWrite && !isOwn($1, reader) }
      return steps.indices.contains { writer in
        guard writer != reader else { return false }
        return reads.contains { place, seen in
          steps[writer].contains { $0.isWrite && $0.version == seen.version }
            && reads.contains { other, read in
              (other > place || !onlyLater)
                && steps[writer].contains { $0.isWrite && $0.key == read.key && isOlder(read, $0) }
            }
        }
      }
    }
  }

  /// A transaction read an older version of a key than an earlier one of its process.
  private var readsBackward: Bool {
    func reads(_ reader: Int) -> [Step] { steps[reader].filter { !$0.isWrite && !isOwn($0, reader) } }
    return steps.indices.contains { first in
      steps.indices.contains { second in
        process.rows[first][second]
          && reads(first).contains { seen in
            reads(second).contains { $0.key == seen.key && isOlder($0, seen) }
          }
      }
    }
  }

  /// A transaction read a key and wrote it, and another one wrote it in between.
  private var losesAnUpdate: Bool {
    steps.indices.contains { updater in
      steps[updater].contains { read in
        guard !read.isWrite, !isOwn(read, updater) else { return false }
        return steps[updater].contains { own in
          own.isWrite && own.key == read.key
            && steps.indices.contains { other in
              other != updater
                && steps[other].contains {
                  $0.isWrite && $0.key == read.key && isOlder(read, $0) && isOlder($0, own)
                }
            }
        }
      }
    }
  }

  /// Each read agrees with what the transaction read and wrote before.
  private var agreesWithItself: Bool {
    steps.allSatisfy { steps in
      steps.enumerated().allSatisfy { place, read in
        guard !read.isWrite else { return true }
        let earlier = steps[..<place].filter { $0.key == read.key }
        guard read.isList else { return earlier.last.map { $0.value == read.value } ?? true }
        let appended = earlier.reversed().prefix(while: \.isWrite).reversed().map(\.value).joined()
        let last = earlier.last { !$0.isWrite }
        return last.map { $0.value + appended == read.value } ?? read.value.hasSuffix(appended)
      }
    }
  }

  private var updaters: [Int?] { steps.indices.filter { steps[$0].contains(where: \.isWrite) } }

  private var readers: [Int?] { steps.indices.filter { !steps[$0].contains(where: \.isWrite) } }
}

// MARK: - Relations

/// Which transactions precede which others.
struct Relation {
  var rows: [[Bool]]

  static func none(_ count: Int) -> Relation {
    Relation(rows: Array(repeating: Array(repeating: false, count: count), count: count))
  }

  /// Both relations.
  static func | (a: Relation, b: Relation) -> Relation {
    Relation(rows: zip(a.rows, b.rows).map { zip($0, $1).map { $0 || $1 } })
  }

  /// One after the other.
  static func * (a: Relation, b: Relation) -> Relation {
    let all = a.rows.indices
    return Relation(rows: all.map { i in all.map { j in all.contains { a.rows[i][$0] && b.rows[$0][j] } } })
  }

  func among(_ some: [Int?]) -> Relation {
    let all = rows.indices
    return Relation(
      rows: all.map { i in all.map { j in rows[i][j] && some.contains(i) && some.contains(j) } })
  }
}

extension Execution {
  private func closure(_ relation: Relation) -> Relation {
    var closed = relation
    for k in 0..<count {
      for i in 0..<count where closed.rows[i][k] {
        for j in 0..<count where closed.rows[k][j] { closed.rows[i][j] = true }
      }
    }
    return closed
  }

  private func isIrreflexive(_ relation: Relation) -> Bool {
    !(0..<count).contains { relation.rows[$0][$0] }
  }

  private func isAcyclic(_ relation: Relation) -> Bool { isIrreflexive(closure(relation)) }
}
