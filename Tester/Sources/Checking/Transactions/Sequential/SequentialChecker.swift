package import EddyHistory
import EddyLinearizability
package import EddyVerdicts

/// Demands that the operations on registers are sequentially consistent: that they have one order which keeps the order
/// of each client.
///
/// That is serializability with sessions, for transactions of one operation. Unlike linearizability, it cannot be checked
/// key by key.
package struct SequentialChecker: Checker {
  /// The states of the search for a linearization of one key, which would also be a proof.
  private static let linearizationLimit: Int = 2_000_000

  private let initialValues: InitialValues

  package init(initialValues: InitialValues = InitialValues()) { self.initialValues = initialValues }

  package func check(_ history: History) -> CheckResult {
    let registers: RegisterHistories = RegisterHistories(history, initial: initialValues)
    if let entry: Int = registers.malformed.first {
      return CheckResult.unknown(
        "the value of the \(history[entry].sentence) is not [key, value].", cause: "malformed")
    }
    let calls: RegisterCalls = RegisterCalls(registers, history)
    let observations: [RegisterCalls.Call] = calls.all.filter {
      $0.operation.isDefinite && $0.operation.observes
    }
    let passed: CheckResult = CheckResult(
      calls.showsAWrite ? .valid : .unknown,
      reason: "no result depends on a write, so sequential consistency was not tested.", needsMore: true
    ).covering("\(observations.count.counted("result")) compared")
    let isLinearizable: Bool = registers.registers.allSatisfy {
      RegisterVerdict($0.trace, limit: Self.linearizationLimit) == .linearizable
    }
    guard !isLinearizable else { return passed }
    let transactions: RegisterTransactions = calls.transactions
    // Many stores order their writes by real time, which leaves far less to search.
    for order in [CycleOrder.realtime, .process] {
      let rule: IsolationRule = IsolationRule(hasSnapshots: false, order: order)
      var budget: Int = transactions.budget
      switch OrderSearch.decide(transactions, by: rule, budget: &budget) {
      case .legal(let witness) where calls.areExplained(by: witness.uniqued()): return passed
      case .impossible(let contradiction) where order == .process:
        let core: ViolationCore = ViolationCore(
          of: transactions, contradiction, by: rule, budget: transactions.budget)
        return CheckResult(.invalid, anomalies: [calls.anomaly(of: core.transactions)])
      case .legal, .impossible, .undecided: continue
      }
    }
    return CheckResult.unknown(
      "the checker found no violation, but also no sequential order of the operations. Write each value to a key only once.",
      cause: "search")
  }
}
