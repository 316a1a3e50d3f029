import EddyHistory

/// The deductions that show why a few transactions have no legal order.
struct WriteOrderConflict {
  /// The search lists all pairs of writes.
  private static let transactionLimit: Int = 600

  let graph: Polygraph
  let cases: [PolygraphSearch.Case]

  /// Nil if there are too many transactions or cases, or if the reason involves a value that was written twice.
  ///
  /// - Parameter rules: The weakest first, because a proof against that names the anomaly most precisely.
  init?(among transactions: [Int], rules: [IsolationRule], _ index: TransactionHistory, _ history: History) {
    guard transactions.count <= Self.transactionLimit else { return nil }
    for rule in rules {
      let graph = Polygraph(
        transactions, of: index, history, order: rule.order, hasSnapshots: rule.hasSnapshots)
      var budget: Int = 50_000_000
      guard case .impossible(let cases) = PolygraphSearch.decide(graph, budget: &budget) else { continue }
      (self.graph, self.cases) = (graph, cases)
      return
    }
    return nil
  }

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
