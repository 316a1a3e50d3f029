import EddyHistory
import EddyVerdicts

extension TransactionExplainer {
  /// The anomaly of cycles of one kind, each from another strongly connected component. The shortest are its examples.
  func explain(_ cycles: [DependencyCycle]) -> [Anomaly] {
    guard let first = cycles.first else { return [] }
    let kind = TransactionAnomaly.cycle(first.kind, first.order)
    let told = cycles.sorted { $0.steps.count < $1.steps.count }.prefix(Anomaly.exampleLimit).map(edges(of:))
    let examples = told.map { explain(kind, cycle: $0) }
    let anomaly = Anomaly(
      kind.name, count: cycles.count,
      cycles.count == 1 ? examples[0].explanation : diagnosis(first.kind, cycles.count.grouped, told),
      examples: examples)
    let isAssumed = told.allSatisfy { $0.contains { $0.overwrite?.assumed != nil } }
    return [anomaly.remarking(isAssumed || first.kind.general != nil ? Self.notInMaelstrom : nil)]
  }

  /// What went wrong, and a step for each edge. If a lost append closes the cycle, the account begins with it.
  func explain(_ kind: TransactionAnomaly, cycle: [Edge]) -> Anomaly.Example {
    let lost = loss(in: cycle)
    let start = lost.map { $0.place + 1 } ?? 0
    let edges = Array(cycle[start...] + cycle[..<start])
    let proof = TransactionProof(self)
    for edge in edges { proof.name(edge.source) }
    if let lost { proof.add(lost.append, isCertain: true) }
    var witnesses: [Int?] = []
    let later = lost == nil ? laterReader(ofWhatIsMissedIn: edges) : nil
    if let later { proof.name(later.reader) }
    for (place, edge) in edges.enumerated() {
      let (reason, witness) = proof.reason(edge)
      let but = place == edges.count - 1 ? "But " : ""
      proof.steps.append("\(but)\(proof.name(edge.source)) precedes \(proof.name(edge.target)): \(reason)")
      witnesses.append(witness)
    }
    if let later, witnesses[0] != later.reader {
      proof.steps.append("The append is not lost: \(proof.read(later.reader, holding: later.version)).")
    }
    let claim =
      lost != nil
      ? "As a result T1 \(edges.count == 2 ? "and" : "to") T\(edges.count) have no order."
      : claim(kind, edges, proof) + (later == nil ? "" : " The read is stale: a later read has the element.")
    var example = proof.example(claim, wrong: partialReader(edges) ?? wrongAnswer(edges, witnesses))
    let members = edges.map { entry(of: $0.source) }
    example.witnesses = Set(example.operations.dropFirst()).subtracting(members)
    example.figure = figure(kind.name, edges, witnesses)
    return example
  }

  /// The first edge of a cycle that leads to a lost append.
  private func loss(in cycle: [Edge]) -> (place: Int, append: DirectAnomalies.LostAppend)? {
    cycle.indices.lazy.compactMap { place in
      cycle[place].overwrite.flatMap { loss(of: $0.newer) }.map { (place, $0) }
    }.first
  }

  /// Of a list that missed an append against time or its process: the next transaction that saw the append.
  private func laterReader(ofWhatIsMissedIn cycle: [Edge]) -> (reader: Int, version: Int)? {
    guard index.type == .list, cycle.count(where: { $0.relation == .rw }) == 1,
      case .rw(_, let next, _) = cycle[0].reason, firstReader(of: next) != nil,
      [.realtime, .process].contains(cycle[cycle.count - 1].relation)
    else { return nil }
    return index.transactions.indices[(cycle[0].source + 1)...].first { saw($0, next) }.map { ($0, next) }
  }

  /// The transaction whose view of two others implies the write dependency that begins a cycle; nil if none does.
  private func partialReader(_ edges: [Edge]) -> Int? {
    edges[0].relation == .ww ? edges[0].overwrite?.assumed?.reader : nil
  }

  /// The last to complete of those that missed a write; else of those whose reads show the edges.
  private func wrongAnswer(_ edges: [Edge], _ witnesses: [Int?]) -> Int {
    edges.filter { $0.relation == .rw }.map(\.source).max() ?? edges.filter { $0.relation == .wr }.map(
      \.target
    ).max()
      ?? witnesses.compactMap(\.self).max() ?? edges[0].target
  }
}

// MARK: - Claims

extension TransactionExplainer {
  /// "each read a list that the other then appended to".
  private func eachMissed(_ other: String) -> String {
    index.type == .list
      ? "each read a list that \(other) then appended to" : "each read a key that \(other) then wrote"
  }

  /// A sentence about several cycles of a kind.
  private func diagnosis(_ kind: CycleKind, _ count: String, _ told: [[Edge]]) -> String {
    if told.contains(where: { loss(in: $0) != nil }) {
      return "\(count) sets of transactions have no order. Lost appends are among the causes."
    }
    return switch kind {
    case .g0: "\(count) times transactions \(wrote) in an order that cannot be that of their commits."
    case .g1c: "\(count) times a transaction saw the \(write) of one that must come after it."
    case .vanishedWrites, .fracturedRead, .causalityViolation, .gSingleItem:
      "\(count) times a transaction missed the \(write) of one that must come before it."
    case .prefixViolation, .gUpdate, .gNonadjacentItem, .g2Item:
      "\(count) times transactions \(eachMissed("another one")), and all committed."
    }
  }

  /// What went wrong in a cycle whose transactions are T1, T2 and so forth.
  private func claim(_ kind: TransactionAnomaly, _ edges: [Edge], _ proof: TransactionProof) -> String {
    if let reader = partialReader(edges) {
      return
        "\(proof.name(reader)) saw T1 and read a write of T2 in place of that of T1, although T2 precedes T1."
    }
    if kind == .cycle(.vanishedWrites, .data) {
      return "T1 had seen T2, and missed its \(write) to \(keyName(key(of: edges[0]) ?? 0)) in a later read."
    }
    let readers = edges.indices.filter { edges[$0].relation == .rw }.map { "T\($0 + 1)" }
    guard readers.count < 2 else {
      let (other, all) = edges.count == 2 ? ("the other", "both") : ("another one", "all")
      let subject =
        readers.count == edges.count && edges.count > 3 ? "\(edges.count.grouped) transactions" : nil
      return "\(subject ?? readers.enumerated(limit: .max)) \(eachMissed(other)), and \(all) "
        + "committed. One of them committed although what it had read was out of date."
    }
    return claim(aboutFirstOf: edges)
  }

  /// What went wrong in a cycle in which only the first edge may be an anti-dependency.
  private func claim(aboutFirstOf edges: [Edge]) -> String {
    let sequence = { (edge: Edge) in edge.relation == .process ? "in the same process" : "in real time" }
    let keys = edges.map(key(of:))
    switch edges.map(\.relation) {
    case [.rw, .wr] where keys[0] == keys[1]:
      return "T1 read \(keyName(keys[0] ?? 0)) twice, and saw the \(write) of T2 only once."
    case [.rw, .wr]: return "T1 saw one \(write) of T2 and missed another."
    case [.rw, .ww]:
      return
        "T1 \(wrote) after T2, but had missed its \(write) to \(keyName(keys[0] ?? 0)). T1 committed although what "
        + "it had read was out of date."
    case [.rw, .realtime], [.rw, .process]:
      let process = edges[1].relation == .process ? " in the same process" : ""
      return "T1 missed the \(write) of T2, although T2 had completed before T1 began\(process)."
    case [.rw, .wr, .realtime], [.rw, .wr, .process]:
      return "T1 missed the \(write) of T2, although T3 had seen T2 and precedes T1 \(sequence(edges[2]))."
    case [.wr, .realtime], [.wr, .process]:
      return "T2 saw the \(write) of T1, which began only after T2 had completed."
    case [.wr, .wr]: return "T1 and T2 each saw the \(write) of the other."
    case [.ww, .realtime], [.ww, .process]:
      return "The \(write) of T2 follows that of T1, although T2 had completed before T1 began."
    case [.ww, .ww]: return "T1 and T2 each \(wrote) before the other: their \(write)s are interleaved."
    default:
      let way =
        edges.count == 2 ? "" : edges.count == 3 ? ", by way of T3" : ", by way of T3 to T\(edges.count)"
      let what =
        switch edges[0].relation {
        case .rw: "T1 missed the \(write) of T2"
        case .wr: "T2 saw the \(write) of T1"
        default: "T1 \(wrote) before T2"
        }
      return "\(what), although T2 precedes T1\(way)."
    }
  }

  /// The key that an edge is about; nil for an order of processes or of time.
  private func key(of edge: Edge) -> Int? {
    if case .wr(let version, _) = edge.reason { return index.key(of: version) }
    return edge.overwrite.map { index.key(of: $0.older) }
  }
}
