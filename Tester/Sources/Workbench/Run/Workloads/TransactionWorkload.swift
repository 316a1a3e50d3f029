package import EddyCheckers
package import EddyWire

/// The data type that the transactions of a workload read and change.
package protocol TransactionData {
  /// The checker of such transactions.
  associatedtype DataChecker: TransactionChecker

  /// The name of the workload.
  static var workloadName: String { get }
  /// The function of the micro-operation that changes a key: `w` or `append`.
  static var changingFunction: String { get }
  /// The micro-operations that a reply may have, in words.
  static var replyShape: String { get }
  /// Whether the value of a key is a list; otherwise it is a register.
  static var isList: Bool { get }
}

/// Lists, which transactions append to.
package enum ListData: TransactionData {
  package typealias DataChecker = ListAppendChecker

  package static var workloadName: String { "txn-list-append" }
  package static var changingFunction: String { "append" }
  package static var replyShape: String { #"["r", key, list or null] and ["append", key, element]"# }
  package static var isList: Bool { true }
}

/// Registers, which transactions write to.
package enum RegisterData: TransactionData {
  package typealias DataChecker = RWRegisterChecker

  package static var workloadName: String { "txn-rw-register" }
  package static var changingFunction: String { "w" }
  package static var replyShape: String { #"["r", key, value] and ["w", key, value]"# }
  package static var isList: Bool { false }
}

/// Runs transactions that read lists and append to them.
package typealias TxnListAppendWorkload = TransactionWorkload<ListData>
/// Runs transactions that read and write registers.
package typealias TxnRWRegisterWorkload = TransactionWorkload<RegisterData>

/// Runs transactions. The checker looks for cycles of dependencies between them.
package struct TransactionWorkload<Data: TransactionData>: Workload {
  package static var name: String { Data.workloadName }

  private var load: TransactionLoad
  private let models: [ConsistencyModel]
  private let hasFinalReads: Bool
  /// Whether every client reads all keys at the end, so that the nodes can be compared.
  private let readsEverywhere: Bool
  private let padding: ValuePadding?

  package init(_ options: TestOptions) {
    load = TransactionLoad(options, write: Data.changingFunction)
    models = options.consistencyModels
    let checksReplication = options.hasChallengeRules && !Data.isList
    hasFinalReads =
      options.finalReads || checksReplication
      || options.keepsFaults && ProgressRule(options).comparesFinalReads
    readsEverywhere = checksReplication || RunPolicy(options).readsEverywhere
    padding = ValuePadding(options)
  }

  package func makeClient(process: Int, node: String) -> any Client {
    TransactionLoad.client(shape: Data.replyShape, Data.isList ? .list : .register).padded(by: padding)
  }

  package mutating func nextInvocation(for thread: ClientThread, _ random: inout SeededGenerator)
    -> Invocation?
  {
    invocation(of: "txn", &random)
  }

  package var probedFunctions: [[String]] { [["txn"]] }

  package mutating func invocation(of function: String, _ random: inout SeededGenerator) -> Invocation {
    load.invocation(of: function, &random)
  }

  package func makeFinalOperations(for thread: ClientThread) -> (any FinalOperations)? {
    let reader = readsEverywhere ? ClientThread(index: 0, count: 1, process: thread.process) : thread
    return hasFinalReads ? FinalTransactions(keyCount: load.keyCount, for: reader) : nil
  }

  package var checker: any Checker { Data.DataChecker(models) }
}
