package import EddyCheckers
import EddyHistory

/// The checkers by their names. `--check` selects any of them, and `--workload` selects the checker of the same name.
package enum CheckerRegistry {
  struct Entry {
    let name: String
    var otherNames: [String] = []
    /// Nil for a checker that reads every form of value, and itself reports what does not fit.
    var adapter: (any HistoryAdapter)?
    /// The functions of a checker without an adapter; nil if they are not known.
    var functions: FunctionNames?
    var parameters: [PlanOption] = []
    var timeUse = AdaptedChecker.TimeUse.never
    /// Whether the verdict depends on which operations belong to one client.
    var needsClients: (TestOptions) -> Bool = { _ in false }
    /// Whether it depends on which operations ended before others began.
    var needsRealTime: (TestOptions) -> Bool = { $0.check.demandsFreshReads || $0.check.demandsOrder }
    /// Nil for the checker of the workload of this name.
    var make: ((TestOptions) -> any Checker)?

    func understands(_ function: String) -> Bool {
      (adapter?.functions ?? functions)?.function(named: function) != nil
    }
  }

  private static var all: [Entry] {
    ThisProgram.workloads.map { Entry(name: $0.name) } + ofWorkloads + others
  }

  private static var ofWorkloads: [Entry] {
    let initial = [PlanOption.initialValue, .initialValues]
    func hasSessions(_ options: TestOptions) -> Bool {
      options.consistencyModels.contains(where: \.ordersProcesses)
    }
    func hasRealTime(_ options: TestOptions) -> Bool {
      options.consistencyModels.contains(where: \.ordersByTime)
    }
    return [
      Entry(name: "broadcast", adapter: SetAdapter(add: "broadcast"), timeUse: .forFinalReads),
      Entry(name: "echo", adapter: PlainAdapter(function: "echo", result: "the echoed value")),
      Entry(
        name: "g-counter", adapter: CounterAdapter(), parameters: [.freshReads], timeUse: .forFinalReads,
        make: counter),
      Entry(name: "g-set", otherNames: ["set"], adapter: SetAdapter(add: "add"), timeUse: .forFinalReads),
      Entry(name: "kafka", adapter: KafkaAdapter(), timeUse: .forFinalReads, needsClients: { _ in true }),
      Entry(
        name: "lin-kv", adapter: RegisterAdapter(), parameters: initial, needsRealTime: { _ in true },
        make: registers),
      Entry(
        name: "pn-counter", otherNames: ["counter"], adapter: CounterAdapter(), parameters: [.freshReads],
        timeUse: .forFinalReads, make: counter),
      Entry(
        name: "txn-list-append", otherNames: ["list-append"], adapter: TransactionAdapter(write: "append"),
        needsClients: hasSessions, needsRealTime: hasRealTime),
      Entry(
        name: "txn-rw-register", otherNames: ["rw-register"], adapter: TransactionAdapter(write: "w"),
        parameters: initial, needsClients: hasSessions, needsRealTime: hasRealTime),
      Entry(name: "unique-ids", adapter: PlainAdapter(function: "generate", result: "the ID")),
    ]
  }

  private static var others: [Entry] {
    [
      Entry(
        name: "register", otherNames: ["cas-register"], adapter: RegisterAdapter(isSingle: true),
        parameters: [.initialValue], needsRealTime: { _ in true }, make: registers),
      Entry(
        name: "seq-kv", otherNames: ["sequential"], adapter: RegisterAdapter(),
        parameters: [.initialValue, .initialValues], needsClients: { _ in true },
        make: { SequentialChecker(initialValues: $0.check.initial) }),
      Entry(
        name: "kv", otherNames: ["strings"], adapter: StringAdapter(),
        parameters: [.initialValue, .initialValues],
        needsRealTime: { _ in true }, make: { StringChecker(initialValues: $0.check.initial) }),
      Entry(
        name: "bank", functions: .bank,
        parameters: [.total, .initialBalances, .negativeBalances, .freshReads],
        make: { bank($0) }),
      Entry(
        name: "bank-total", functions: .bank, parameters: [.total, .initialBalances, .negativeBalances],
        make: { bank($0, needsOnlyTotal: true) }),
      Entry(
        name: "mutex", functions: .mutex, needsClients: { _ in true }, needsRealTime: { _ in true },
        make: { _ in MutexChecker() }),
      Entry(
        name: "lease", functions: .lease, parameters: [.leaseDuration], timeUse: .always,
        needsClients: { _ in true },
        needsRealTime: { _ in true }, make: { LeaseChecker(duration: $0.check.leaseDuration) }),
      queue("at-least-once", .atLeastOnce, otherNames: ["queue", "total-queue"]),
      queue("at-most-once", .atMostOnce), queue("exactly-once", .exactlyOnce),
      // It also accepts `read` and `write`, but those names alone do not suggest it.
      Entry(name: "long-fork", functions: FunctionNames("txn"), make: { _ in LongForkChecker() }),
      Entry(name: none),
    ]
  }

  /// For programs that only assert.
  package static let none = "none"

  private static func queue(_ name: String, _ guarantee: QueueChecker.Guarantee, otherNames: [String] = [])
    -> Entry
  {
    Entry(
      name: "queue-\(name)", otherNames: otherNames, functions: .queue, parameters: [.fifo],
      make: { QueueChecker(guarantee, demandsOrder: $0.check.demandsOrder) })
  }

  private static func bank(_ options: TestOptions, needsOnlyTotal: Bool = false) -> any Checker {
    let check = options.check
    var checker = BankChecker(
      total: check.total, initialBalances: check.initialBalances,
      allowsNegativeBalances: check.allowsNegativeBalances, demandsFreshReads: check.demandsFreshReads)
    checker.needsOnlyTotal = needsOnlyTotal
    return checker
  }

  private static func counter(_ options: TestOptions) -> any Checker {
    var checker = CounterChecker()
    checker.staleReads = options.check.demandsFreshReads ? .forbidden : .counted
    return checker
  }

  private static func registers(_ options: TestOptions) -> any Checker {
    var checker = LinearizabilityChecker()
    checker.initialValues = options.check.initial
    checker.suggestsInitialValue = options.check.initial.isEmpty
    return checker
  }

  /// All names, sorted.
  package static var names: [String] { all.map(\.name).sorted() }

  static func entry(named name: String) -> Entry? {
    let all = all
    return all.first { $0.name == name }
      ?? all.first { ([$0.name] + $0.otherNames).contains(name.lowercased()) }
  }

  /// The main name of a checker; nil if there is no such checker.
  package static func mainName(of name: String) -> String? { entry(named: name)?.name }

  /// The names of the checkers that understand all of some functions, sorted.
  package static func names(knowing functions: Set<String>) -> [String] {
    all.filter { functions.allSatisfy($0.understands) }.map(\.name).sorted()
  }

  /// The checker that the options select, for histories in any form.
  package static func checker(_ options: TestOptions) -> any Checker {
    guard let entry = options.check.name.flatMap(entry), entry.name != none else { return NoChecker() }
    var ofWorkload = options
    ofWorkload.workload = entry.name
    guard let checker = entry.make?(options) ?? WorkloadRegistry.workload(ofWorkload)?.checker else {
      preconditionFailure("\(entry.name) is neither a workload nor has a checker")
    }
    return AdaptedChecker(
      name: entry.name, adapter: entry.adapter, checker: checker, initial: options.check.initial,
      needsClients: entry.needsClients(options), needsRealTime: entry.needsRealTime(options),
      timeUse: entry.timeUse, alternatives: { names(knowing: $0) })
  }

  /// Why some of the given options are not for a checker, in a sentence; nil if all are.
  ///
  /// - Parameter given: The names of the options.
  package static func conflict(of given: some Collection<String>, with name: String?) -> String? {
    let own = name.flatMap(entry)?.parameters.map(\.name) ?? []
    let others = PlanOption.ofCheckers.dropFirst().map(\.name).filter {
      given.contains($0) && !own.contains($0)
    }
    guard let other = others.first else { return nil }
    let checkers = all.filter { $0.parameters.contains { $0.name == other } }.map(\.name).sorted()
    return "--\(other) requires --check \(checkers.enumerated(limit: .max, conjunction: "or"))"
      + (name.map { ", not \($0)" } ?? "")
  }
}
