import EddyHistory

/// Finds the writes in the causal past of each read: what its client has done or read before, and so on.
///
/// The transactions are split into chains, in which each is in the past of the next. A vector clock then has the last
/// transaction of each chain in a transaction's past. Møldrup and Pavlogiannis, "AWDIT: an optimal weak database isolation
/// tester", 2025.
struct CausalPast {
  private typealias Write = (place: Int32, writer: Int, version: Int)

  /// The most numbers that all clocks together may have.
  private static let clockLimit: Int = 100_000_000

  private let index: TransactionHistory
  /// By transaction: its clock, whose missing end is zero, and its own chain and place in it, counted from 1.
  private var clocks: [[Int32]]
  private var places: [(chain: Int, place: Int32)]
  /// By chain: its length, and whether its last transaction is the last of its client.
  private var chains: [(length: Int32, isOpen: Bool)] = []
  /// By key: its writes in each chain that has any.
  private var writes: [[(chain: Int, writes: [Write])]]
  private(set) var views: [SessionView] = []

  /// Nil if there are too many independent clients for the clocks to fit into memory.
  ///
  /// - Parameter order: The transactions that took effect, each after its causes.
  init?(_ index: TransactionHistory, _ history: History, in order: [Int]) {
    self.index = index
    clocks = Array(repeating: [], count: index.transactions.count)
    places = Array(repeating: (0, 0), count: index.transactions.count)
    writes = Array(repeating: [], count: index.keyCount)
    var previous: [Int?] = Array(repeating: nil, count: index.transactions.count)
    var latest: [Operation.Process: Int] = [:]
    for (id, transaction) in index.transactions.enumerated() where index.hasTakenEffect(id) {
      let client: Operation.Process = history.process(of: Int(transaction.operation))
      previous[id] = latest[client]
      if transaction.status == .committed { latest[client] = id }
    }
    let lastOfClients: Set<Int> = Set(latest.values)
    var size: Int = 0
    for id in order {
      let sources: [Int] = index.foreignReads(of: id).compactMap(index.committedWriter)
      var clock: [Int32] = Array(repeating: 0, count: chains.count)
      for cause in sources + [previous[id]].compactMap(\.self) {
        for (chain, place) in clocks[cause].enumerated() { clock[chain] = max(clock[chain], place) }
      }
      for read in index.foreignReads(of: id) { addViews(of: read, by: id, clock) }
      let isAcknowledged: Bool = index.transactions[id].status == .committed
      let own: Int? = isAcknowledged ? previous[id].map { places[$0].chain } : nil
      append(id, to: own, with: clock, isLast: !isAcknowledged || lastOfClients.contains(id))
      size += chains.count
      guard size <= Self.clockLimit else { return nil }
    }
  }

  private mutating func addViews(of read: Int, by reader: Int, _ clock: [Int32]) {
    let source: [Int32] = index.committedWriter(of: read).map { clocks[$0] } ?? []
    for (chain, own) in writes[index.key(of: read)] {
      let end: Int = own.partitioningIndex { $0.place > clock[chain] }
      // A write in the past of the one that was read is older in any case.
      guard end > 0, chain >= source.count || own[end - 1].place > source[chain] else { continue }
      views.append(
        SessionView(reader: reader, read: read, writer: own[end - 1].writer, written: own[end - 1].version))
    }
  }

  /// A client's first transaction continues a chain that has ended in its past, so that replacing clients adds few chains.
  private mutating func append(_ id: Int, to own: Int?, with clock: [Int32], isLast: Bool) {
    let chain: Int =
      own ?? chains.indices.first { chains[$0].isOpen && chains[$0].length == clock[$0] } ?? chains.count
    clocks[id] = clock
    if chain == chains.count {
      chains.append((0, false))
      clocks[id].append(0)
    }
    let place: Int32 = chains[chain].length + 1
    (chains[chain], places[id], clocks[id][chain]) = ((place, isLast), (chain, place), place)
    for version in index.finalWrites(of: id) {
      let key: Int = index.key(of: version)
      let list: Int = writes[key].lastIndex { $0.chain == chain } ?? writes[key].count
      if list == writes[key].count { writes[key].append((chain, [])) }
      writes[key][list].writes.append((place, id, version))
    }
  }
}
