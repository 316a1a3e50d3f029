import EddyHistory
import EddyNode
import TesterSupport

/// A store of lists or registers with a planted mistake, and five clients that send it random transactions.
struct FaultyStore {
  enum Mistake: CaseIterable {
    /// A commit checks what the transaction writes, and not what it has read.
    case uncheckedReads
    /// A commit checks nothing.
    case uncheckedCommits
    /// A transaction that only reads gets an earlier state.
    case laggingReplica
    /// Each key of such a transaction is from another earlier state.
    case laggingKeys
    case forgottenWrites
    /// Each micro-operation takes effect by itself.
    case noIsolation
    /// A transaction fails after it has taken effect.
    case noRollback
    case repeatedWrites
    /// Two elements of a list change places.
    case reorderedLists
  }

  private struct Step {
    var isWrite: Bool
    var key: Int
    /// The value written, or all that were written to the key when it was read.
    var values: [Int]
  }

  private struct Running {
    var steps: [Step]
    var snapshot: [[Int]]
    var executedCount = 0
    var outcome: Operation.Kind?
  }

  private let mistake: Mistake
  private let isList: Bool
  private var random: SeededGenerator
  /// After each commit, by key: all values written.
  private var states: [[[Int]]] = [[[], [], []]]
  private var lastValues = [0, 0, 0]
  private var entries: [Operation] = []

  /// A history of about `count` transactions. The last one is a final read of all keys.
  static func history(_ mistake: Mistake, isList: Bool, count: Int = 30, seed: UInt64) -> History {
    var store = FaultyStore(mistake: mistake, isList: isList, random: SeededGenerator(seed: seed))
    store.run(count)
    return History(store.entries)
  }

  private var state: [[Int]] { states[states.count - 1] }

  private mutating func run(_ count: Int) {
    var processes = Array(0..<5)
    var running = [Running?](repeating: nil, count: processes.count)
    while entries.count < 2 * count || running.contains(where: { $0 != nil }) {
      let client = random.below(processes.count)
      guard var transaction = running[client] else {
        if entries.count < 2 * count { running[client] = begin(processes[client]) }
        continue
      }
      guard let outcome = transaction.outcome else {
        execute(&transaction)
        running[client] = transaction
        continue
      }
      let isTimedOut = random.below(12) == 0
      record(isTimedOut ? .info : outcome, transaction.steps, processes[client])
      if isTimedOut { processes[client] += processes.count }
      running[client] = nil
    }
    let reads = state.indices.map { Step(isWrite: false, key: $0, values: state[$0]) }
    for kind in [Operation.Kind.invoke, .ok] { record(kind, reads, processes[0], isFinal: true) }
  }

  private mutating func begin(_ process: Int) -> Running {
    let steps = (0..<1 + random.below(3)).map { _ in
      let (isWrite, key) = (random.below(2) == 0, random.below(lastValues.count))
      if isWrite { lastValues[key] += 1 }
      return Step(isWrite: isWrite, key: key, values: isWrite ? [lastValues[key]] : [])
    }
    record(.invoke, steps, process)
    return Running(steps: steps, snapshot: state)
  }

  private mutating func execute(_ transaction: inout Running) {
    let written = transaction.steps.filter(\.isWrite).map(\.key)
    if mistake == .uncheckedReads, written.contains(where: { state[$0] != transaction.snapshot[$0] }) {
      transaction.outcome = .fail
      return
    }
    var (view, next) = (view(for: transaction), state)
    let open = transaction.steps.indices.dropFirst(transaction.executedCount)
    for place in open.prefix(mistake == .noIsolation ? 1 : open.count) {
      let step = transaction.steps[place]
      transaction.executedCount += 1
      guard step.isWrite else {
        transaction.steps[place].values = view[step.key]
        continue
      }
      write(step.values[0], to: &next[step.key])
      view[step.key] = view[step.key] == state[step.key] ? next[step.key] : view[step.key] + step.values
    }
    states.append(next)
    guard transaction.executedCount == transaction.steps.count else { return }
    transaction.outcome = mistake == .noRollback && random.below(8) == 0 ? .fail : .ok
  }

  private mutating func view(for transaction: Running) -> [[Int]] {
    let isReadOnly = !transaction.steps.contains(where: \.isWrite)
    switch mistake {
    case .uncheckedReads, .uncheckedCommits: return transaction.snapshot
    case .laggingReplica where isReadOnly: return earlierState()
    case .laggingKeys where isReadOnly: return state.indices.map { earlierState()[$0] }
    default: return state
    }
  }

  private mutating func earlierState() -> [[Int]] { states[max(0, states.count - 1 - random.below(14))] }

  private mutating func write(_ value: Int, to list: inout [Int]) {
    switch random.below(10) == 0 ? mistake : nil {
    case .forgottenWrites: break
    case .repeatedWrites: list += [value] + list.suffix(2).prefix(1)
    case .reorderedLists: list.insert(value, at: max(0, list.count - 2))
    default: list.append(value)
    }
  }

  private mutating func record(_ kind: Operation.Kind, _ steps: [Step], _ process: Int, isFinal: Bool = false)
  {
    let texts = steps.map { step in
      if step.isWrite { return #"["\#(isList ? "append" : "w")",\#(step.key),\#(step.values[0])]"# }
      guard kind == .ok, let last = step.values.last else { return #"["r",\#(step.key),null]"# }
      return #"["r",\#(step.key),\#(isList ? "\(step.values)" : "\(last)")]"#
    }
    entries.append(
      Operation(
        time: entries.count.ms, process: .client(process), kind: kind, function: "txn",
        value: "[\(texts.joined(separator: ","))]".json, isFinal: isFinal, node: "n\(process % 2)"))
  }
}
