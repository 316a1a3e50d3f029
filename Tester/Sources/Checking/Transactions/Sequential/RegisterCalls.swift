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
  private let history: History

  init(_ histories: RegisterHistories, _ history: History) {
    var calls: [Call] = []
    for (key, register) in histories.registers.enumerated() {
      for operation in register.trace.operations {
        let client: Int = history.client(of: Int(operation.invocation))
        calls.append(Call(key: key, client: client, operation: operation))
      }
    }
    all = calls.sorted { $0.operation.lastEvent < $1.operation.lastEvent }
    (self.histories, self.history) = (histories, history)
  }

  private var initialValues: [Int32] { histories.registers.map(\.trace.initial) }

  /// Whether a result depends on a write, or on an initial value that the user has given.
  var showsAWrite: Bool {
    var written: Set<[Int]> = []
    return all.contains { call in
      let (operation, register): (RegisterOperation, RegisterHistories.Register) = (
        call.operation, histories.registers[call.key]
      )
      guard operation.isDefinite else { return false }
      defer {
        if !operation.changesNothing, operation.written != register.trace.initial {
          written.insert([call.client, call.key])
        }
      }
      return operation.observes
        && (register.hasGivenValue || operation.expected != register.trace.initial
          || written.contains([call.client, call.key]))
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
    let registers: [RegisterHistories.Register] = shown.map { all[$0.id].key }.uniqued().map {
      histories.registers[$0]
    }
    var steps: [String] = registers.filter(\.hasGivenValue).map {
      "The initial value of \(histories.name(of: $0)) is \(histories.text($0.trace.initial))."
    }
    steps += shown.map(\.client).uniqued().map { client in
      let own: [RegisterTransactions.Transaction] = shown.filter { $0.client == client }
      let name: String = history.clientName(of: own[0].completion)
      return "P\(name.dropFirst()) \(own.map(words).joined(separator: ", then "))."
    }
    if case let hidden = core.all.count - shown.count, hidden > 0 {
      steps.append("The violation involves \(hidden.counted("more operation")).")
    }
    steps.append("No other operation that may have taken effect wrote a value that was found here.")
    let wrong: [Int] = core.all.filter { $0.isAcknowledged && !$0.reads.isEmpty }.suffix(1).map(\.completion)
    let claim: String =
      core.all.count == 1
      ? "An operation found a value that nothing explains."
      : "No order of these \(core.all.count.grouped) operations explains their results and keeps the order of each client."
    var example: Anomaly.Example = Anomaly.Example(
      claim, steps: steps, operations: (wrong + shown.map(\.completion)).uniqued())
    if core.all.count == 1 {
      example.remarks.append(
        "If this is the initial value, specify it with --initial-value. If a failed write may have taken effect, record it as `info`."
      )
    }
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
