import EddyHistory

/// Adds the edges to a ``PrecedenceGraph`` that hold in every legal order.
///
/// Let r read what a wrote, and let b write the same key. If b precedes r, then b precedes a. If a precedes b, then r
/// precedes b. Of the writers in a chain only the nearest matters, so pairs of writes are never listed.
struct ForcedOrders {
  /// Stands for the writer of the initial state.
  static let nobody: Int = -1
  /// A read with more writers to choose from is left to the search, which looks at it only if it is wrong.
  private static let choiceLimit: Int = 64
  private static let roundLimit: Int = 32

  let transactions: RegisterTransactions
  private(set) var graph: PrecedenceGraph
  private var clocks: ChainClocks
  /// By access: the transaction that a read has seen, if that is known.
  private(set) var sources: [Int32?]
  /// The writers of all keys, by key and chain, and their places in their chains.
  private var writers: [(commit: Int32, place: Int32)] = []
  /// By key: its ranges of ``writers``.
  private var writersByChain: [[(chain: Int, range: Range<Int>)]] = []
  /// The vertices, each after its predecessors.
  private var order: [Int32] = []
  private var edgeCount: Int = 0
  /// The steps taken so far.
  private(set) var work: Int = 0

  init(_ transactions: RegisterTransactions, _ graph: PrecedenceGraph) {
    (self.transactions, self.graph) = (transactions, graph)
    clocks = ChainClocks(graph)
    sources = Array(repeating: nil, count: transactions.accesses.count)
    writersByChain = Array(repeating: [], count: transactions.keyCount)
    var pairs: [(Int, Int)] = []
    for members in graph.chains where clocks.chains[graph.commit(members[0])] >= 0 {
      for member in members {
        for write in transactions.accesses[transactions.all[member].writes] {
          pairs.append((write.key, member))
        }
      }
    }
    let byKey = Groups(count: transactions.keyCount, pairs)
    for key in 0..<transactions.keyCount {
      for commit in byKey[key].lazy.map({ graph.commit(Int($0)) }) {
        let chain = Int(clocks.chains[commit])
        var start: Int = writers.count
        if writersByChain[key].last?.chain == chain {
          start = writersByChain[key].removeLast().range.lowerBound
        }
        writers.append((Int32(commit), clocks.places[commit]))
        writersByChain[key].append((chain, start..<writers.count))
      }
    }
  }

  /// Returns the vertices in the order that is most likely legal.
  mutating func infer(budget: Int) throws(Contradiction) -> [Int32] {
    do {
      var open: [Int] = try linkCertainReads()
      order = try graph.sorted()
      for round in 1... {
        clocks.update(&graph, in: order)
        work += graph.vertexCount * (8 + clocks.chainCount / 4)
        guard clocks.chainCount > 0, round <= Self.roundLimit, work < budget else { break }
        let known: Int = edgeCount
        var rest: [Int] = []
        for read in open where try constrain(read) { rest.append(read) }
        open = rest
        if graph.hasSnapshots { separateWriters() }
        guard edgeCount > known else { break }
        order = try graph.sorted()
      }
    } catch {
      throw Contradiction(
        suspects: error.suspects, order: order.compactMap { graph.transaction(at: Int($0)) })
    }
    // With real time, the order of the completions is the better guess.
    guard !graph.hasInstants else { return order }
    let ranks: [Int] = clocks.ranks(in: graph, order)
    return order.sorted { ranks[Int($0)] < ranks[Int($1)] }
  }

  /// Links the reads of values with a single writer. Returns the reads that ``constrain(_:)`` should look at.
  private mutating func linkCertainReads() throws(Contradiction) -> [Int] {
    var reads: [(Int, Int)] = []
    for index in transactions.all.lazy.filter(\.isAcknowledged).flatMap(\.reads) {
      let read: RegisterTransactions.Access = transactions.accesses[index]
      let own: ArraySlice<Int32> = transactions.writers[read.version]
      if own.count <= Self.choiceLimit { reads.append((read.key, index)) }
      guard own.count + (transactions.isInitial(read) ? 1 : 0) <= 1 else { continue }
      let source = Int(own.first ?? Int32(Self.nobody))
      guard source != read.transaction, source != Self.nobody || transactions.isInitial(read) else {
        throw Contradiction(suspects: [read.transaction])
      }
      sources[index] = Int32(source)
      if source != Self.nobody { graph.link(graph.commit(source), to: graph.snapshot(read.transaction)) }
    }
    // The writers of one key then stay in the processor's cache.
    let byKey = Groups(count: transactions.keyCount, reads)
    return (0..<transactions.keyCount).flatMap { byKey[$0].lazy.map(Int.init) }
  }

  /// The transactions that a read may have seen, as far as the edges tell. They may include ``nobody``.
  mutating func possibleSources(of read: RegisterTransactions.Access) -> [Int] {
    let snapshot: Int = graph.snapshot(read.transaction)
    let latest: [Int] = writersByChain[read.key].compactMap { chain, range in
      let end: Int = end(of: range, upTo: clocks.place(in: chain, before: snapshot), before: read.transaction)
      return end > range.lowerBound ? Int(writers[end - 1].commit) : nil
    }
    var found: [Int] = transactions.isInitial(read) && latest.isEmpty ? [Self.nobody] : []
    for writer in transactions.writers[read.version].lazy.map(Int.init) where writer != read.transaction {
      let commit: Int = graph.commit(writer)
      guard !clocks.leads(snapshot, to: commit) else { continue }
      let isOverwritten: Bool =
        clocks.leads(commit, to: snapshot) && latest.contains { $0 != commit && clocks.leads(commit, to: $0) }
      if !isOverwritten { found.append(writer) }
    }
    work += transactions.writers[read.version].count + 4 * latest.count
    return found
  }

  /// The end of the writers of a chain up to a place, without the transaction that the place was seen from.
  private func end(of range: Range<Int>, upTo place: Int32, before transaction: Int) -> Int {
    let end: Int = firstIndex(in: range) { $0.place > place }
    return end > range.lowerBound && writers[end - 1].commit == graph.commit(transaction) ? end - 1 : end
  }

  private func firstIndex(in range: Range<Int>, where isLate: ((commit: Int32, place: Int32)) -> Bool) -> Int
  {
    var (low, high): (Int, Int) = (range.lowerBound, range.upperBound)
    while low < high {
      let middle: Int = (low &+ high) &>> 1
      if isLate(writers[middle]) { high = middle } else { low = middle &+ 1 }
    }
    return low
  }

  /// Adds the edges that follow from a read. Returns whether later rounds may find more.
  private mutating func constrain(_ index: Int) throws(Contradiction) -> Bool {
    let read: RegisterTransactions.Access = transactions.accesses[index]
    let snapshot: Int = graph.snapshot(read.transaction)
    if sources[index] == nil {
      let possible: [Int] = possibleSources(of: read)
      guard let only = possible.first else { throw Contradiction(suspects: [read.transaction]) }
      guard possible.count == 1 else { return true }
      sources[index] = Int32(only)
      if only != Self.nobody { add(graph.commit(only), snapshot) }
    }
    let source = Int(sources[index] ?? 0)
    var isOpen: Bool = false
    for (chain, range) in writersByChain[read.key] {
      var next: Int = range.lowerBound
      if source != Self.nobody {
        let commit: Int = graph.commit(source)
        let end: Int = end(
          of: range, upTo: clocks.place(in: chain, before: snapshot), before: read.transaction)
        if end > next, writers[end - 1].commit != commit {
          add(Int(writers[end - 1].commit), graph.snapshot(source))
        }
        next = firstIndex(in: max(end - 1, next)..<range.upperBound) {
          $0.commit != commit && clocks.leads(commit, to: Int($0.commit))
        }
        isOpen = isOpen || next > end
      }
      if next < range.upperBound, writers[next].commit != graph.commit(read.transaction) {
        add(snapshot, Int(writers[next].commit))
      }
      work += 8
    }
    return isOpen
  }

  /// Under snapshot isolation, two writers of a key do not overlap. If one begins before the other commits, it commits first.
  private mutating func separateWriters() {
    for (number, transaction) in transactions.all.enumerated() {
      for index in transaction.writes {
        for (chain, range) in writersByChain[transactions.accesses[index].key] {
          let lastBegun: Int32 = clocks.place(in: chain, before: graph.commit(number)) + 1
          let end: Int = end(of: range, upTo: lastBegun, before: number)
          if end > range.lowerBound { add(Int(writers[end - 1].commit), graph.snapshot(number)) }
          work += 4
        }
      }
    }
  }

  private mutating func add(_ source: Int, _ target: Int) {
    guard source != target, !clocks.leads(source, to: target),
      clocks.chains[source] >= 0 || !graph.predecessors[target].contains(Int32(source))
    else { return }
    graph.link(source, to: target)
    clocks.noteEdge(from: source, to: target)
    edgeCount += 1
  }
}
