import EddyHistory

/// Checks whether the writes to registers have an order that snapshot isolation or serializability allows.
///
/// The search for cycles knows the order of two writes only if one transaction, or the order of time, shows it. This check
/// finds the anomalies that need more. A short history is decided exactly. A long history is examined in overlapping
/// windows, which can prove an anomaly but not its absence.
struct WriteOrders {
  /// Snapshot isolation or serializability, with an order of processes or of time.
  struct Rule: Equatable {
    let hasSnapshots: Bool
    let order: CycleOrder

    /// The weakest anomaly that the rule forbids.
    var anomaly: TransactionAnomaly { .cycle(hasSnapshots ? .gNonadjacentItem : .g2Item, order) }
  }

  struct Conflict {
    let graph: Polygraph
    let cases: [PolygraphSearch.Case]
  }

  /// The longest history that is searched as a whole, and the length of a window, in transactions.
  private static let wholeLimit = 600, windowLength = 96

  private let index: TransactionHistory
  private let history: History
  /// Less than a second of work.
  private var budget = 200_000_000
  private(set) var conflict: Conflict?
  /// The rules that the history is known to satisfy.
  private(set) var satisfied: [Rule] = []

  /// - Parameters:
  ///   - rules: The rules to check.
  ///   - suspect: A transaction near which to begin in a long history.
  init(_ index: TransactionHistory, _ history: History, rules: [Rule], suspect: Int) {
    self.index = index
    self.history = history
    let all = index.transactions.indices.filter(index.hasTakenEffect)
    for rule in rules where conflict == nil {
      guard all.count > Self.wholeLimit else {
        if check(all, by: rule, guesses: true) { satisfied.append(rule) }
        continue
      }
      let step = Self.windowLength / 2
      let first = max(0, all.partitioningIndex { $0 >= suspect } - step)
      for start in stride(from: first, to: all.count, by: step) where conflict == nil && budget > 0 {
        _ = check(withWriters(all[start...].prefix(Self.windowLength)), by: rule, guesses: false)
      }
    }
  }

  /// A window with the transactions that its members read from.
  private func withWriters(_ window: ArraySlice<Int>) -> [Int] {
    let writers = window.flatMap {
      index.accesses(of: $0).compactMap { index.committedWriter(of: $0.version) }
    }
    return (window + writers).uniqued().prefix(Self.wholeLimit).sorted()
  }

  /// Returns whether the transactions are known to satisfy a rule.
  private mutating func check(_ transactions: [Int], by rule: Rule, guesses: Bool) -> Bool {
    func search(_ rule: Rule, budget: inout Int) -> (Polygraph, PolygraphSearch.Outcome) {
      let graph = Polygraph(
        transactions, of: index, history, order: rule.order, hasSnapshots: rule.hasSnapshots)
      budget -= 100 * graph.edges.count
      return (graph, PolygraphSearch.decide(graph, guesses: guesses, budget: &budget))
    }
    var rest = budget
    defer { budget = rest }
    switch search(rule, budget: &rest) {
    case (_, .legal): return true
    case (_, .undecided): return false
    case (let graph, .impossible(let cases)): conflict = Conflict(graph: graph, cases: cases)
    }
    // A proof against a weaker rule names the anomaly more precisely.
    let weaker = [
      Rule(hasSnapshots: true, order: .data), Rule(hasSnapshots: true, order: rule.order),
      Rule(hasSnapshots: rule.hasSnapshots, order: .data),
    ]
    for other in weaker where other != rule {
      guard case (let graph, .impossible(let cases)) = search(other, budget: &rest) else { continue }
      conflict = Conflict(graph: graph, cases: cases)
      break
    }
    return false
  }
}

extension WriteOrders.Conflict {
  /// The strongest anomaly that describes all cycles of the proof.
  var anomaly: TransactionAnomaly {
    var (kind, order) = (CycleKind.gSingleItem, CycleOrder.data)
    for cycle in cases.flatMap({ $0.deductions.compactMap(\.cycle) + [$0.cycle] }) {
      var isAntiDependency: [Bool] = []
      for edge in cycle {
        switch edge.reason {
        case .within: continue
        case .initial, .missed:
          isAntiDependency.append(true)
          continue
        case .process: order = max(order, .process)
        case .realtime: order = .realtime
        case .read, .overwrite: break
        }
        isAntiDependency.append(false)
      }
      guard isAntiDependency.count(where: \.self) > 1 else { continue }
      let next = isAntiDependency.dropFirst() + isAntiDependency.prefix(1)
      kind = max(kind, zip(isAntiDependency, next).contains { $0 && $1 } ? .g2Item : .gNonadjacentItem)
    }
    return .cycle(kind, order)
  }
}
