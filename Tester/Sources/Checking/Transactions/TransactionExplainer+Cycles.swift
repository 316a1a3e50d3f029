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
      kind.name, kind.category, count: cycles.count,
      cycles.count == 1 ? examples[0].explanation : diagnosis(first.kind, cycles.count.grouped, told),
      examples: examples)
    let isAssumed = told.allSatisfy { $0.contains { $0.overwrite?.assumed != nil } }
    return [isAssumed || first.kind.general != nil ? anomaly.beyondMaelstrom : anomaly]
  }

  /// What went wrong, and a step for each edge. If a lost append closes the cycle, the explanation begins with it.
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
      proof.steps.append("The append was not lost: \(proof.read(later.reader, holding: later.version)).")
    }
    let claim =
      lost != nil
      ? "As a result, T1 \(edges.count == 2 ? "and" : "through") T\(edges.count) form a dependency cycle."
      : claim(kind, edges, proof)
        + (later == nil ? "" : " The read was stale. A later read contains the element.")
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
      return "\(count) groups of transactions form dependency cycles. Lost appends are among the causes."
    }
    return switch kind {
    case .g0: "In \(count) cases, transactions \(wrote) in an order that matches no possible commit order."
    case .g1c: "In \(count) cases, a transaction saw the \(write) of a transaction that must come after it."
    case .vanishedWrites, .fracturedRead, .causalityViolation, .gSingleItem:
      "In \(count) cases, a transaction missed the \(write) of a transaction that must come before it."
    case .prefixViolation, .gUpdate, .gNonadjacentItem, .g2Item:
      "In \(count) cases, several transactions \(eachMissed("another transaction")), and all committed."
    }
  }

  /// What went wrong in a cycle whose transactions are T1, T2 and so forth.
  private func claim(_ kind: TransactionAnomaly, _ edges: [Edge], _ proof: TransactionProof) -> String {
    if let reader = partialReader(edges) {
      return
        "\(proof.name(reader)) saw a write by T1, but read T2's value of a key instead of T1's, "
        + "although T2 precedes T1."
    }
    if kind == .cycle(.vanishedWrites, .data) {
      return "T1 saw one of T2's \(write)s, "
        + "but a later read in T1 missed T2's \(write) to \(keyName(key(of: edges[0]) ?? 0))."
    }
    let readers = edges.indices.filter { edges[$0].relation == .rw }.map { "T\($0 + 1)" }
    guard readers.count < 2 else {
      let (other, all) = edges.count == 2 ? ("the other", "both") : ("another transaction", "all")
      let subject =
        readers.count == edges.count && edges.count > 3 ? "\(edges.count.grouped) transactions" : nil
      return "\(subject ?? readers.enumerated(limit: .max)) \(eachMissed(other)), and \(all) "
        + "committed. One of these transactions committed despite a stale read."
    }
    return claim(aboutFirstOf: edges)
  }

  /// What went wrong in a cycle in which only the first edge may be an anti-dependency.
  private func claim(aboutFirstOf edges: [Edge]) -> String {
    let sequence = { (edge: Edge) in edge.relation == .process ? "in the same process" : "in real time" }
    let keys = edges.map(key(of:))
    switch edges.map(\.relation) {
    case [.rw, .wr] where keys[0] == keys[1]:
      return "T1 read \(keyName(keys[0] ?? 0)) twice, but only one of the reads saw T2's \(write)."
    case [.rw, .wr]: return "T1 saw one of T2's \(write)s but missed another."
    case [.rw, .ww]:
      return
        "T1 \(wrote) after T2, but had missed T2's \(write) to \(keyName(keys[0] ?? 0)). "
        + "T1 committed despite a stale read."
    case [.rw, .realtime], [.rw, .process]:
      let process = edges[1].relation == .process ? " in the same process" : ""
      return "T1 missed T2's \(write), although T2 had completed before T1 began\(process)."
    case [.rw, .wr, .realtime], [.rw, .wr, .process]:
      return "T1 missed T2's \(write), although T3 saw one of T2's \(write)s "
        + "and precedes T1 \(sequence(edges[2]))."
    case [.wr, .realtime], [.wr, .process]:
      return "T2 saw T1's \(write), although T1 began only after T2 had completed."
    case [.wr, .wr]: return "T1 and T2 each saw the other's \(write)."
    case [.ww, .realtime], [.ww, .process]:
      return "T2's \(write) took effect after T1's, although T2 had completed before T1 began."
    case [.ww, .ww]:
      return "The \(write)s of T1 and T2 are interleaved, so each transaction precedes the other."
    default:
      let way =
        edges.count == 2 ? "" : edges.count == 3 ? " via T3" : " via T3 through T\(edges.count)"
      let what =
        switch edges[0].relation {
        case .rw: "T1 missed T2's \(write)"
        case .wr: "T2 saw T1's \(write)"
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
