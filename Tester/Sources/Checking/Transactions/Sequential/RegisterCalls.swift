import EddyHistory
import EddyLinearizability
import EddyVerdicts

/// The operations on all registers of a history that took effect, or may have.
struct RegisterCalls {
  struct Call {
    /// An index of the registers.
    let key: Int
    let client: Int
    let operation: RegisterOperation
  }

  /// In the order of their completions, those of unknown outcome at their invocations.
  let all: [Call]
  private let histories: RegisterHistories

  init(_ histories: RegisterHistories, _ history: History) {
    var clients: [Operation.Process: Int] = [:]
    var calls: [Call] = []
    for (key, register) in histories.registers.enumerated() {
      for operation in register.trace.operations {
        let process: Operation.Process = history.process(of: Int(operation.invocation))
        let client: Int = clients[process] ?? clients.count
        clients[process] = client
        calls.append(Call(key: key, client: client, operation: operation))
      }
    }
    all = calls.sorted { $0.operation.lastEvent < $1.operation.lastEvent }
    self.histories = histories
  }

  private var initialValues: [Int32] { histories.registers.map(\.trace.initial) }

  /// Whether a result is not the initial value, or follows a write of its own client. Other results need no write to be visible.
  var showsAWrite: Bool {
    let initial: [Int32] = initialValues
    var writers: Set<Int> = []
    return all.contains { call in
      guard call.operation.isDefinite else { return false }
      defer { if !call.operation.changesNothing { writers.insert(call.client) } }
      return call.operation.observes
        && (call.operation.expected != initial[call.key] || writers.contains(call.client))
    }
  }

  /// A transaction for each call, with its index as the ID. A read may take effect before its invocation.
  var transactions: RegisterTransactions {
    var versions: ByteTable = ByteTable()
    var transactions: RegisterTransactions = RegisterTransactions()
    let initialVersions: [Int?] = initialValues.enumerated().map { versions.number(of: $0, Int($1)) }
    for (id, call) in all.enumerated() {
      let operation: RegisterOperation = call.operation
      func access(_ value: Int32) -> [RegisterTransactions.Step] {
        value == RegisterOperation.anyValue ? [] : [(call.key, versions.number(of: call.key, Int(value)))]
      }
      transactions.append(
        RegisterTransactions.Transaction(
          id: id, client: call.client,
          invocation: operation.function == .read ? -1 : Int(operation.invocation),
          completion: Int(operation.lastEvent),
          isAcknowledged: operation.isDefinite), reads: access(operation.expected),
        writes: access(operation.written))
    }
    transactions.complete(initialVersions: initialVersions, versionCount: versions.count)
    return transactions
  }

  /// Whether registers give the history's results if they run all calls in an order. It shares no code with the search.
  func areExplained(by order: [Int]) -> Bool {
    guard order.sorted().elementsEqual(all.indices) else { return false }
    var store: [Int32] = initialValues
    // By client: the last of its calls that has run.
    var latest: [Int: Int] = [:]
    for id in order {
      let (call, operation): (Call, RegisterOperation) = (all[id], all[id].operation)
      guard !operation.isDefinite || latest[call.client, default: -1] < id else { return false }
      latest[call.client] = max(id, latest[call.client, default: -1])
      if !operation.observes || operation.expected == store[call.key] {
        if !operation.changesNothing { store[call.key] = operation.written }
      } else if operation.isDefinite {
        return false
      }
    }
    return true
  }

  /// Lists some of ``transactions`` that have no legal order, client by client.
  func anomaly(of core: RegisterTransactions) -> Anomaly {
    let shown: ArraySlice<RegisterTransactions.Transaction> = core.all.prefix(24)
    var steps: [String] = shown.map(\.client).uniqued().enumerated().map { number, client in
      let deeds: [String] = shown.filter { $0.client == client }.map(words)
      return "\(number == 0 ? "One" : "Another") client \(deeds.joined(separator: ", then "))."
    }
    if case let hidden = core.all.count - shown.count, hidden > 0 {
      steps.append("The violation involves \(hidden.counted("more operation")).")
    }
    steps.append("No other operation wrote a value that these operations found.")
    let wrong: [Int] = core.all.filter { $0.isAcknowledged && !$0.reads.isEmpty }.suffix(1).map(\.completion)
    let claim: String =
      core.all.count == 1
      ? "An operation found a value that nobody wrote."
      : "No order of these \(core.all.count.grouped) operations explains their results and keeps the order of each client."
    let example: Anomaly.Example = Anomaly.Example(
      claim, steps: steps, operations: (wrong + shown.map(\.completion)).uniqued())
    return Anomaly("nonsequential", .stale, count: 1, example.explanation, examples: [example])
  }

  private func words(_ transaction: RegisterTransactions.Transaction) -> String {
    let (call, operation): (Call, RegisterOperation) = (all[transaction.id], all[transaction.id].operation)
    let key: String = histories.name(of: histories.registers[call.key])
    let deed: String =
      if operation.function == .read {
        "read \(histories.text(operation.expected)) from \(key)"
      } else if transaction.reads.isEmpty {
        // The violation does not need what a compare-and-set found.
        "\(operation.isDefinite ? "wrote" : "may have written") \(histories.text(operation.written)) to \(key)"
      } else {
        "\(operation.isDefinite ? "changed" : "may have changed") \(key) "
          + "from \(histories.text(operation.expected)) to \(histories.text(operation.written))"
      }
    return "\(deed) (operation \(transaction.completion))"
  }
}
