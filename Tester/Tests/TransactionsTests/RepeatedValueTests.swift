import EddyCheckers
import EddyHistory
import EddyNode
import TesterSupport
import Testing

/// Transactions over registers that write the same values again and again.
@Suite(.threaded) struct RepeatedValueTests {
  /// What a store gives that runs one transaction at a time, at some instant between its invocation and its completion.
  ///
  /// - Parameter mistakes: The chance that a read returns a random value.
  func serialHistory(count: Int, mistakes: Double = 0, _ random: inout SeededGenerator) -> [Txn] {
    var store: [Character: String] = [:]
    var ends = [Int](repeating: -1, count: 3)
    return (0..<count).map { number in
      var own = store
      var seen: Set<Character> = []
      let steps = (0..<1 + random.below(3)).map { _ in
        let key = Array("xyz")[random.below(count < 8 ? 2 : 3)]
        let value = ["1", "2", "1", "2", "3", "_"][random.below(6)]
        let isWrite = random.chance(0.5)
        if isWrite || seen.insert(key).inserted && random.chance(mistakes) { own[key] = value }
        seen.insert(key)
        return "\(isWrite ? "w" : "r")\(key)\(own[key] ?? "_")"
      }
      let outcome: Operation.Kind = random.chance(0.8) ? .ok : random.chance(0.5) ? .info : .fail
      if outcome == .ok || outcome == .info && random.chance(0.5) {
        for step in steps where step.first == "w" { store[step.dropFirst().first!] = String(step.suffix(1)) }
      }
      let client = ends.indices.filter { ends[$0] < 10 * number }.randomElement(using: &random)
      let start = max(client.map { ends[$0] + 1 } ?? 0, 10 * number - random.below(25))
      let end = 10 * number + 1 + random.below(25)
      guard let client, outcome == .ok else {
        return txn(steps.joined(separator: " "), start...end, by: nil, outcome)
      }
      ends[client] = end
      return txn(steps.joined(separator: " "), start...end, by: client)
    }
  }

  @Test(arguments: [(0, 40)] as [(UInt64, Int)])
  func aSerialHistoryIsValidUnderEveryModel(seed: UInt64, count: Int) {
    var random = SeededGenerator(seed: seed)
    let transactions = serialHistory(count: count, &random)
    for model in ConsistencyModel.allCases {
      let result = check([model], transactions)
      let isRight = count < 20 ? result.validity != .invalid : result.validity == .valid
      expectTrue(isRight, "\(model.rawValue): \(transactions) \(result.names) \(result.reason ?? "")")
    }
  }

  @Test(arguments: [(0, 10)] as [(UInt64, Int)])
  func shortHistoriesAreDecidedAsByTryingEveryOrder(seed: UInt64, count: Int) {
    let models: [(ConsistencyModel, hasSnapshots: Bool, ExecutionReference.Order)] = [
      (.serializable, false, .none), (.strongSessionSerializable, false, .process),
      (.strictSerializable, false, .realtime), (.snapshotIsolation, true, .none),
      (.strongSessionSnapshotIsolation, true, .process), (.strongSnapshotIsolation, true, .realtime),
    ]
    var random = SeededGenerator(seed: seed)
    for _ in 0..<count {
      let transactions = serialHistory(count: 6, mistakes: 0.3, &random)
      for (model, hasSnapshots, order) in models {
        let result = check([model], transactions)
        let isLegal = StoreReference(transactions, hasSnapshots: hasSnapshots, order: order).hasExecution()
        // A history in which nothing depends on anything proves nothing.
        let isRight = isLegal ? result.validity == .valid || result.needsMore : result.validity == .invalid
        expectTrue(isRight, "\(model.rawValue): \(transactions) \(result.names) \(result.reason ?? "")")
      }
    }
  }
}

/// Tries every sequence of snapshots and commits on a store of registers.
private struct StoreReference {
  private let transactions: [Txn]
  private let steps: [[Execution.Step]]
  private let hasSnapshots: Bool
  private let order: ExecutionReference.Order
  private var store: [Character: String] = [:]
  private var running: Set<Int> = []
  private var done: Set<Int> = []

  init(_ all: [Txn], hasSnapshots: Bool, order: ExecutionReference.Order) {
    transactions = all.filter { $0.outcome != .fail }
    steps = transactions.map { $0.steps.split(separator: " ").map(Execution.Step.init) }
    (self.hasSnapshots, self.order) = (hasSnapshots, order)
  }

  func hasExecution() -> Bool {
    var seen: Set<[AnyHashable]> = []
    return extend(&seen)
  }

  private func extend(_ seen: inout Set<[AnyHashable]>) -> Bool {
    let open = transactions.indices.filter { !done.contains($0) }
    guard open.contains(where: { transactions[$0].outcome == .ok }) else { return true }
    guard seen.insert([store, running, done]).inserted else { return false }
    return open.contains { id in
      var next = self
      if next.running.remove(id) != nil {
        for step in steps[id] where step.isWrite { next.store[step.key] = step.value }
        next.done.insert(id)
      } else {
        guard mayBegin(id, open) else { return false }
        next.running.insert(id)
      }
      return next.extend(&seen)
    }
  }

  private func mayBegin(_ id: Int, _ open: [Int]) -> Bool {
    func keys(_ id: Int) -> Set<Character> { Set(steps[id].filter(\.isWrite).map(\.key)) }
    var own = store
    return running.allSatisfy { hasSnapshots && keys($0).isDisjoint(with: keys(id)) }
      && !open.contains { precedes(transactions[$0], transactions[id]) }
      && steps[id].allSatisfy { step in
        if step.isWrite { own[step.key] = step.value }
        return transactions[id].outcome != .ok || own[step.key] ?? "" == step.value
      }
  }

  private func precedes(_ first: Txn, _ second: Txn) -> Bool {
    order != .none && first.outcome == .ok && first.milliseconds.upperBound <= second.milliseconds.lowerBound
      && (order == .realtime || first.process != nil && first.process == second.process)
  }
}
