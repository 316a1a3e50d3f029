public import EddyHistory
public import EddyVerdicts
import EddyWire

/// Judges transactions by consistency models.
///
/// It infers from reads and writes which transactions must precede which others. The kind of a cycle in that
/// order determines the models that the history violates. Anomalies that the demanded models allow are not
/// reported. A history in which no transaction depends on another is `unknown`.
///
/// Kingsbury and Alvaro, "Elle: inferring isolation anomalies from experimental observations", 2020.
public protocol TransactionChecker: Checker {
  /// The demanded models. The history must satisfy all of them.
  var models: [ConsistencyModel] { get }

  init(_ models: [ConsistencyModel])
}

extension TransactionChecker {
  func isRuledOut(_ anomaly: TransactionAnomaly) -> Bool { models.contains { $0.rulesOut(anomaly) } }

  /// Whether to look for an anomaly apart from cycles: the models forbid it, and the search of cycles does not find
  /// it as a `G-single-item`.
  func isSoughtApart(_ anomaly: TransactionAnomaly) -> Bool {
    guard isRuledOut(anomaly), anomaly != .lostAppend else { return isRuledOut(anomaly) }
    let isCovered = anomaly == .cycle(.vanishedWrites, .data) && isRuledOut(.cycle(.fracturedRead, .data))
    return !isCovered && !isRuledOut(.cycle(.gSingleItem, .data))
  }

  /// Whether to search for cycles of a kind: the models forbid them, and no search of a weaker kind finds them.
  func isSought(_ kind: CycleKind, _ order: CycleOrder) -> Bool {
    guard isRuledOut(.cycle(kind, order)), order == .data || kind != .fracturedRead else { return false }
    return kind.general.map { !isRuledOut(.cycle($0, order)) } ?? true
  }

  /// The orders that the models demand in addition to that of the data, the weakest first.
  ///
  /// Each model keeps its own: time orders more than processes do, but another model may forbid less against it. A
  /// model that another one implies adds nothing.
  var orders: [CycleOrder] {
    let strongest = models.filter { model in !models.contains { $0 != model && model.isImplied(by: $0) } }
    return [.process, .realtime].filter(strongest.map(\.order).contains)
  }

  /// The verdict on the dependencies between transactions and on what is wrong without them.
  ///
  /// - Parameters:
  ///   - lists: The longest lists; nil for registers.
  ///   - others: Anomalies that no model allows.
  func judge(
    _ history: History, _ index: TransactionHistory, _ versions: VersionOrder, _ direct: DirectAnomalies,
    lists: ListOrders? = nil, others: (TransactionExplainer) -> [Anomaly] = { _ in [] }
  ) -> CheckResult {
    var graph = DependencyGraph(index, versions, orders, of: history)
    if isSought(.gUpdate, .data) {
      graph.updates = index.transactions.indices.map { index.accesses(of: $0).contains(where: \.isWrite) }
    }
    let explainer = TransactionExplainer(history, index, versions, lists)
    let cycles = cycles(in: graph)
    var found = Set(direct.kinds + cycles.map { .cycle($0.kind, $0.order) }).filter(index.supports)
    var reported = found.filter(isRuledOut).sorted()
    var anomalies = reported.flatMap { kind -> [Anomaly] in
      let found = explainer.explain(kind, direct)
      guard found.isEmpty, case .cycle(let cycle, let order) = kind else { return found }
      return explainer.explain(cycles.filter { $0.kind == cycle && $0.order == order })
    }
    let unconditional = explainer.explain(altered: index.altered) + others(explainer)
    var unread = reported.isEmpty ? search(among: versions.unread, in: graph) : nil
    if let conflict = unread?.conflict() {
      (reported, anomalies) = ([conflict.anomaly], explainer.explain(conflict))
      found.insert(conflict.anomaly)
    }
    let doubt = explainer.reasonForDoubt
    // Of a register's value that was written twice, only an order of all transactions tells which write a read saw.
    let repeated: Int? = index.type == .register ? index.firstRepeatedRead : nil
    var unproved = models.filter { !$0.isDecided(index.type) || repeated != nil }
    var isTooLarge: Bool = false
    if reported.isEmpty, unconditional.isEmpty, doubt == nil,
      let (kind, own) = checkSessions(explainer, graph, isTooLarge: &isTooLarge)
        ?? checkWriteOrders(explainer, proving: &unproved)
    {
      (reported, anomalies) = ([kind], own)
      found.insert(kind)
    }
    if index.type == .list, anomalies.isEmpty, !unproved.isEmpty,
      Self([.snapshotIsolation]).check(history).validity == .valid
    {
      unproved.removeAll { $0.isImplied(by: .snapshotIsolation) }
    }
    // A node that forgets every write has no anomaly under the weaker models. Of few transactions none may see another.
    let seesNothing = !graph.relations.contains(.wr) && repeated == nil && index.transactions.count >= 10
    // The order of time gives a single transaction an edge too.
    let isUnrelated =
      graph.edgeCount == 0 && repeated == nil
      || index.transactions.indices.count(where: index.hasTakenEffect) < 2
    let names: String = unproved.map(\.rawValue).joined(separator: ", ")
    let reasons: [(applies: Bool, text: String)] = [
      (isUnrelated, "no transaction depends on another."),
      (seesNothing, "no read saw another transaction's write, so isolation was not tested."),
      (
        isTooLarge,
        "the history has too many independent clients to check causal consistency. Check a shorter one."
      ),
      (repeated != nil && !unproved.isEmpty, repeated.map(explainer.reason(repeating:)) ?? ""),
      (
        index.type == .register && !unproved.isEmpty,
        "the checker found no anomaly, but also no order of the register writes that satisfies \(names). "
          + "Use list-append transactions, whose reads reveal the order."
      ),
      (
        !unproved.isEmpty,
        "the checker found no anomaly between two transactions, which does not prove \(names). Check another model."
      ),
      (
        unread?.isIncomplete == true,
        "too many appends were never read to try all their orders. Read each key at the end."
      ),
    ]
    let reason: String? = doubt ?? reasons.first { $0.applies }?.text
    var result = CheckResult(
      !anomalies.isEmpty || !unconditional.isEmpty ? .invalid : reason != nil ? .unknown : .valid,
      details: details(reported, found), anomalies: unconditional + anomalies, reason: reason,
      needsMore: doubt == nil && isUnrelated)
    if result.validity == .valid, models.contains(.causalCerone),
      !models.contains(where: { ConsistencyModel.causal.isImplied(by: $0) })
    {
      result.note = Diagnostic.note(
        .ignoredClientOrder,
        "causal-cerone ignores the order of each client's transactions. The model causal checks that too.",
        about: "txn")
    }
    return result.covering(coverage(of: index))
  }

  /// The violation of the weakest session guarantee that the models demand. Snapshot isolation with sessions implies them all.
  private func checkSessions(
    _ explainer: TransactionExplainer, _ graph: DependencyGraph, isTooLarge: inout Bool
  )
    -> (TransactionAnomaly, [Anomaly])?
  {
    guard !isRuledOut(.cycle(.gNonadjacentItem, .process)) else { return nil }
    let check = SessionCheck(explainer.index, explainer.history, graph)
    for guarantee in SessionGuarantee.allCases where isRuledOut(.session(guarantee)) {
      guard let violations = check.violations(of: guarantee) else {
        isTooLarge = true
        continue
      }
      if !violations.isEmpty {
        return (.session(guarantee), explainer.explain(violations, of: guarantee, check))
      }
    }
    return nil
  }

  /// Looks for an order of the writes to registers. Removes the models that such an order proves.
  private func checkWriteOrders(_ explainer: TransactionExplainer, proving models: inout [ConsistencyModel])
    -> (TransactionAnomaly, [Anomaly])?
  {
    guard explainer.index.type == .register, !models.isEmpty,
      let orders = WriteOrders(explainer.index, explainer.history)
    else { return nil }
    for rule in models.map(IsolationRule.init(implying:)).uniqued() {
      // Some models are weaker than their rule.
      let isDemanded: Bool = isRuledOut(rule.anomaly)
      switch orders.check(rule) {
      case .satisfied: models.removeAll { IsolationRule(implying: $0) == rule }
      case .violated(let core) where isDemanded:
        return explainer.explain(core, of: orders.transactions, violating: rule)
      case .violated, .undecided: continue
      }
    }
    return nil
  }

  private func coverage(of index: TransactionHistory) -> String {
    let written = index.versions.indices.lazy.filter {
      index.committedWriter(of: $0) != nil && !index.versions[$0].isIntermediate
    }
    let model = models.map(\.rawValue).enumerated(limit: 3)
    let committed = index.transactions.indices.count(where: index.hasTakenEffect)
    return
      "\(committed.counted("committed transaction")) with \(written.count.counted("write")) compared under \(model)"
  }

  /// Cycles of every kind that the models forbid.
  private func cycles(in graph: DependencyGraph) -> [DependencyCycle] {
    var search = CycleSearch(graph)
    return [CycleOrder.data, .process, .realtime].flatMap { order in
      CycleKind.allCases.filter { isSought($0, order) }.flatMap { search.cycles($0, order) }
    }
  }

  /// The search for two writes that no read orders and that no order of theirs would allow; nil if there can be none.
  private func search(among writes: [UnreadWrites.Group], in graph: DependencyGraph) -> UnreadWrites? {
    // Without cycles of any kind, all can write in the order in which they depend on each other.
    guard !writes.isEmpty, !isRuledOut(.cycle(.g2Item, orders.last ?? .data)) else { return nil }
    var rules: [UnreadWrites.Rule] = isSoughtApart(.missedConflict) ? [.conflict] : []
    if isSoughtApart(.lostUpdate) { rules.append(.update) }
    for order in [.data] + orders {
      let kinds = [CycleKind.g1c, .gSingleItem, .gUpdate, .gNonadjacentItem, .g2Item].filter {
        isRuledOut(.cycle($0, order))
      }
      let weakest = kinds.filter { kind in !kinds.contains { $0 != kind && kind.implies($0) } }
      rules += weakest.map { .cycle($0, order) }
    }
    // So can they if no rule is about anti-dependencies.
    let isFree = rules.allSatisfy { $0.anomaly == .cycle(.g1c, .data) }
    return isFree ? nil : UnreadWrites(graph, writes, rules)
  }

  private func details(_ reported: [TransactionAnomaly], _ found: Set<TransactionAnomaly>) -> JSONObject {
    let names = { (models: [ConsistencyModel]) in JSONValue.array(models.map { .string($0.rawValue) }) }
    var details: JSONObject = ["anomaly-types": .array(reported.map { .string($0.name) })]
    guard !reported.isEmpty else { return details }
    let broken = ConsistencyModel.broken(by: found)
    details["not"] = names(broken.weakest)
    details["also-not"] = names(broken.stronger)
    return details
  }
}

extension TransactionHistory {
  /// A version that several transactions wrote, and that one read.
  fileprivate var firstRepeatedRead: Int? {
    guard !rewritten.isEmpty else { return nil }
    return transactions.indices.lazy.flatMap(accesses).first {
      !$0.isWrite && versions[$0.version].isAmbiguous
    }?.version
  }

  /// Whether what could not be read leaves an anomaly certain.
  ///
  /// An element that was appended twice makes all lists doubtful, and a value that nobody seems to have written may
  /// be that of a transaction that could not be read.
  fileprivate func supports(_ anomaly: TransactionAnomaly) -> Bool {
    type == .list && !rewritten.isEmpty ? false : unreadable.isEmpty || anomaly != .garbageRead
  }
}

/// Judges transactions that read lists and append to them by consistency models.
///
/// This is Elle's `list-append` with the options that Maelstrom passes. It finds everything that Elle finds,
/// and in addition:
///
/// - elements that no transaction appended, at which Elle throws,
/// - acknowledged appends that the longest later read lacks, under a name of their own,
/// - replies that are no transactions, such as one with a scalar in place of a list,
/// - the order of committed versions with aborted ones between them.
///
/// The version order of a key is the longest list that was read of it. Appends that no read shows follow all
/// others, in unknown order.
///
/// - Complexity: O(micro-operations + elements read + length of the history) for short transactions, without
///   G-single cycles; see `Reachability` for those.
public struct ListAppendChecker: TransactionChecker {
  public var models: [ConsistencyModel]

  public init(_ models: [ConsistencyModel]) { self.models = models }

  public func check(_ history: History) -> CheckResult {
    let lists = ListHistory(history, infersCommits: isRuledOut(.g1a))
    let versions = VersionOrder(
      lists: lists,
      includesSequences: isSought(.causalityViolation, .data) || isSoughtApart(.missedConflict))
    let direct = DirectAnomalies(lists: lists, isSought: isSoughtApart)
    return judge(history, lists.index, versions, direct, lists: lists.orders) {
      $0.explain(malformed: lists.malformed)
    }
  }
}

/// Judges transactions over registers by consistency models.
///
/// This is Elle's `rw-register` with the options that Maelstrom passes, and with the orders of versions that the
/// models imply: see `OrderBasis`. It finds all that Elle finds, and in addition: fractured reads, G0 that is
/// visible only in intermediate reads and writes, reads of values that no transaction wrote, transactions that read
/// their own later writes, reads of versions that were overwritten long before (where the models demand an order of
/// processes or of time), and cycles through transactions of unknown outcome whose writes were read (Elle's
/// `rw_register.clj` lists these as future work).
///
/// - Complexity: O(accesses + length of the history) for short transactions, without G-single cycles; see
///   `Reachability` for those.
public struct RWRegisterChecker: TransactionChecker {
  public var models: [ConsistencyModel]

  public init(_ models: [ConsistencyModel]) { self.models = models }

  public func check(_ history: History) -> CheckResult {
    let index = TransactionHistory(registers: history, infersCommits: isRuledOut(.g1a))
    var versions = VersionOrder(registers: index)
    if isRuledOut(.cycle(.gSingleItem, .data)) { versions.assumed = index.ordersOfRereads() }
    if isRuledOut(.cycle(.vanishedWrites, .data)) {
      versions.assumed += index.ordersOfVisibility(
        includesEarlierReads: isRuledOut(.cycle(.fracturedRead, .data)))
    }
    for order in orders where isRuledOut(.cycle(.gSingleItem, order)) {
      versions.assumed += index.ordersOfTime(order, history)
    }
    let direct = DirectAnomalies(registers: index, versions, isSought: isSoughtApart)
    var result = judge(history, index, versions, direct)
    if result.validity == .valid, result.note == nil { result.note = noteOnLocalReads(index, history) }
    guard result.validity == .invalid, isRuledOut(.cycle(.gSingleItem, .realtime)) else { return result }
    // A stale read implies a reversed order of versions, by which the correct reads look stale. Prefer a proof without it.
    let count = versions.assumed.count
    versions.assumed.removeAll { index.contradictsTime($0) }
    guard versions.assumed.count < count else { return result }
    let plainer = judge(history, index, versions, direct)
    return plainer.details == result.details ? plainer : result
  }

  /// A note if several nodes have returned many writes, but each only its own. Weak models allow that.
  private func noteOnLocalReads(_ index: TransactionHistory, _ history: History) -> Diagnostic? {
    func node(_ transaction: Int) -> String? {
      history.entryLabels[history.outline(of: Int(index.transactions[transaction].operation)).label].node
    }
    var counts: [String: Int] = [:]
    for version in index.versions.indices {
      guard let writer = index.committedWriter(of: version) else { continue }
      guard let origin = node(writer) else { return nil }
      for reader in index.readers(of: version) {
        guard node(Int(reader)) == origin else { return nil }
        counts[origin, default: 0] += 1
      }
    }
    guard counts.values.count(where: { $0 >= 50 }) > 1 else { return nil }
    return Diagnostic.note(
      .onlyLocalReads, "No read returned a write from another node, which this consistency model allows.",
      about: "txn")
  }
}

extension TransactionChecker {
  /// The strongest models that a history is known to satisfy, in the order of declaration.
  ///
  /// Each model is checked on its own: a check reports only one of several cycles through the same
  /// transactions, so its anomalies do not determine all violated models. Of models that histories of
  /// transactions cannot distinguish, only the weakest is checked and returned. A model for which a valid verdict is
  /// no proof is not returned.
  ///
  /// - Complexity: About fifteen times that of `check`.
  public static func strongestModels(satisfiedBy history: History) -> [ConsistencyModel] {
    // Weaker models come first: a violation of one is a violation of all stronger ones.
    var broken: [ConsistencyModel] = []
    let satisfied = ConsistencyModel.distinguishable.filter { model in
      guard !broken.contains(where: { $0.isImplied(by: model) }) else { return false }
      let result = Self([model]).check(history)
      if result.validity == .invalid { broken.append(model) }
      return result.validity == .valid
    }
    return satisfied.filter { model in !satisfied.contains { $0 != model && model.isImplied(by: $0) } }
  }
}

extension ConsistencyModel {
  /// Whether it demands the order of each process's transactions, and not that of time, which includes it.
  package var ordersProcesses: Bool { order == .process }

  package var ordersByTime: Bool { order == .realtime }

  /// The models that forbid more than every weaker model.
  fileprivate static let distinguishable = allCases.filter { model in
    !allCases.contains {
      $0 != model && $0.isImplied(by: model) && $0.whatItRulesOut == model.whatItRulesOut
    }
  }
}
