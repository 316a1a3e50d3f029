import EddyCheckers
import EddyHistory

/// Models as Cerone, Bernardi and Gotsman define them ("A framework for transactional consistency models with atomic
/// visibility", 2015), word by word: there is an order of all transactions, and each sees some of those before it, as a
/// whole and in that order. It tries all of them, so it is for a handful of transactions that have committed.
struct VisibilityReference {
  /// What a transaction must see.
  enum Axiom {
    /// What those see that it sees.
    case transitive
    /// All that precedes what it sees.
    case prefix
    /// All that wrote a key before it that it writes too.
    case conflicts
    /// All that precedes it.
    case everything
  }

  static let axioms: [(model: ConsistencyModel, axioms: Set<Axiom>)] = [
    (.readAtomic, []), (.updateAtomic, [.conflicts]), (.causalCerone, [.transitive]),
    (.parallelSnapshotIsolation, [.transitive, .conflicts]), (.prefix, [.prefix]),
    (.snapshotIsolation, [.prefix, .conflicts]), (.serializable, [.everything]),
  ]

  private struct Step {
    var isWrite: Bool
    var isList: Bool
    var key: Character
    var value: String

    init(_ text: Substring) {
      isWrite = "wa".contains(text.first!)
      isList = "la".contains(text.first!)
      key = text.dropFirst().first!
      value = text.dropFirst(2) == "_" ? "" : String(text.dropFirst(2))
    }
  }

  private let transactions: [Txn]
  private let steps: [[Step]]
  private let keys: [Set<Character>]
  /// By transaction: those that it must see because they precede it in time.
  private let earlier: [Set<Int>]

  /// - Parameter isOrdered: Whether each transaction sees those that completed before it began.
  init(_ transactions: [Txn], isOrdered: Bool = false) {
    self.transactions = transactions
    steps = transactions.map { $0.steps.split(separator: " ").map(Step.init) }
    keys = steps.map { Set($0.filter(\.isWrite).map(\.key)) }
    earlier = transactions.map { second in
      guard isOrdered else { return [] }
      return Set(
        transactions.indices.filter {
          transactions[$0].milliseconds.upperBound <= second.milliseconds.lowerBound
        })
    }
  }

  /// Whether each model is satisfied. A history that is not read-atomic satisfies none, a serializable one all.
  var verdicts: [(model: ConsistencyModel, isSatisfied: Bool)] {
    let isAtomic = isSatisfied([])
    let isSerial = isAtomic && isSatisfied([.everything])
    return Self.axioms.map { ($0.model, isSerial || isAtomic && isSatisfied($0.axioms)) }
  }

  func isSatisfied(_ axioms: Set<Axiom>) -> Bool { extend([], [:], axioms) }

  private func extend(_ order: [Int], _ visible: [Int: Set<Int>], _ axioms: Set<Axiom>) -> Bool {
    let open = transactions.indices.filter { !order.contains($0) }
    return open.isEmpty
      || open.contains { next in
        guard earlier[next].isSubset(of: order) else { return false }
        return (0..<1 << order.count).contains { choice in
          let seen = Set(order.indices.filter { choice >> $0 & 1 == 1 }.map { order[$0] })
          guard earlier[next].isSubset(of: seen), meets(axioms, next, seen, order, visible),
            reads(next, seen, order)
          else { return false }
          return extend(order + [next], visible.merging([next: seen]) { $1 }, axioms)
        }
      }
  }

  private func meets(
    _ axioms: Set<Axiom>, _ next: Int, _ seen: Set<Int>, _ order: [Int], _ visible: [Int: Set<Int>]
  ) -> Bool {
    axioms.allSatisfy { axiom in
      switch axiom {
      case .transitive: seen.allSatisfy { visible[$0]!.isSubset(of: seen) }
      case .prefix: order.prefix(seen.count).allSatisfy(seen.contains)
      case .conflicts: order.allSatisfy { seen.contains($0) || keys[$0].isDisjoint(with: keys[next]) }
      case .everything: seen.count == order.count
      }
    }
  }

  /// Whether a transaction reads what it does: the versions that the last of those it sees wrote, or its own.
  ///
  /// A version of a list has all that was appended before it, whether or not the reader sees those transactions.
  private func reads(_ transaction: Int, _ seen: Set<Int>, _ order: [Int]) -> Bool {
    var own: [Character: String] = [:]
    return steps[transaction].allSatisfy { step in
      let last = order.lastIndex { seen.contains($0) && keys[$0].contains(step.key) }
      let versions = own[step.key] == nil ? order.prefix((last ?? -1) + 1) : order[...]
      let others = versions.flatMap { steps[$0] }.filter { $0.isWrite && $0.key == step.key }.map(\.value)
      if step.isWrite {
        own[step.key] = step.isList ? own[step.key, default: ""] + step.value : step.value
        return true
      }
      guard step.isList else { return own[step.key] ?? others.last ?? "" == step.value }
      return others.joined() + own[step.key, default: ""] == step.value
    }
  }
}
