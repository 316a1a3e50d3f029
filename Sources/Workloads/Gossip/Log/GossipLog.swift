import EddyNode

/// The place of an entry in a ``GossipLog``.
struct EntryID: Hashable {
  /// The local index of its origin.
  var origin: Int
  /// Its number among that origin's entries.
  var number: Int
}

/// Entries of all origins, each origin's numbered from 0 and known without gaps.
///
/// No entry is applied twice. An entry that later ones, perhaps of other origins, supersede can be forgotten, so memory grows
/// with the entries that are kept and with the number of restarts, not with time.
struct GossipLog {
  /// Consecutive entries of one origin, or the number of consecutive entries that were forgotten.
  struct Run: Equatable {
    /// The bytes that a run takes in a message beside its entries.
    static let overhead = 48

    var origin: Origin
    /// The number of the first.
    var first: Int
    var count: Int
    /// Empty if the entries are forgotten.
    var values: [RawJSON] = []

    /// The number after the last. Numbers stay below ``GossipLog/numbers``, so it does not overflow.
    var end: Int { first + count }

    var isForgotten: Bool { values.isEmpty }
  }

  struct Entry: Equatable {
    var number: Int
    var value: RawJSON
  }

  /// The valid entry numbers and lengths of runs: no sum of two overflows.
  static let numbers = 0..<(1 << 50)

  private struct OriginLog {
    /// The entries that are kept, by number.
    var entries: [Entry] = []
    /// The numbers of entries that were forgotten and are still in `entries`.
    var forgotten: Set<Int> = []
  }

  /// By local index, like the logs and the vectors.
  private(set) var origins: [Origin] = []
  private var logs: [OriginLog] = []
  private var indices: [Origin: Int] = [:]
  /// By node: the local index of its latest incarnation.
  private(set) var latest: [Int?] = []
  /// The local indices of all earlier incarnations.
  private(set) var dead: [Int] = []

  /// The number of entries of each origin that are known here.
  private(set) var versions = VersionVector()
  /// Grows whenever an entry becomes known, also a forgotten one.
  private(set) var revision = 0

  /// The local index of an origin, which gets one if it has none. O(1) amortized.
  mutating func index(of origin: Origin) -> Int {
    while latest.count <= origin.node { latest.append(nil) }
    if let index = latest[origin.node], origins[index] == origin { return index }
    if let index = indices[origin] { return index }
    let index = origins.count
    origins.append(origin)
    logs.append(OriginLog())
    indices[origin] = index
    if origin.incarnation < latestIncarnation(of: origin.node) ?? -1 {
      dead.append(index)
    } else {
      if let former = latest[origin.node] { dead.append(former) }
      latest[origin.node] = index
    }
    return index
  }

  /// The latest known incarnation of a node; nil if none is known.
  func latestIncarnation(of node: Int) -> Int? {
    node < latest.count ? latest[node].map { origins[$0].incarnation } : nil
  }

  // MARK: Entries

  /// Appends an entry of this node's own. O(1) amortized.
  @discardableResult
  mutating func append(_ value: RawJSON, origin: Int) -> EntryID {
    let number = versions[origin]
    logs[origin].entries.append(Entry(number: number, value: value))
    versions.raise(origin, to: number + 1)
    revision += 1
    return EntryID(origin: origin, number: number)
  }

  /// Adds the entries of a run that are new, and returns them. Returns nil if entries before the run are missing.
  mutating func apply(_ run: Run) -> [Entry]? {
    let index = index(of: run.origin)
    let known = versions[index]
    guard run.first <= known, Self.numbers.contains(run.end) else { return nil }
    guard run.end > known else { return [] }
    let new = zip(known..., run.values.dropFirst(known - run.first)).map { Entry(number: $0, value: $1) }
    logs[index].entries += new
    versions.raise(index, to: run.end)
    revision += 1
    return new
  }

  /// Drops an entry that others supersede: it is not kept or sent any more. O(1) amortized.
  mutating func forget(_ id: EntryID) {
    logs[id.origin].forgotten.insert(id.number)
    guard logs[id.origin].forgotten.count > logs[id.origin].entries.count / 2 else { return }
    let forgotten = logs[id.origin].forgotten
    logs[id.origin].entries.removeAll { forgotten.contains($0.number) }
    logs[id.origin].forgotten = []
  }

  /// The number of entries in memory. It is 0 if all are forgotten.
  var keptCount: Int { logs.reduce(0) { $0 + $1.entries.count } }

  /// The entries that `known` lacks, origin by origin, by number. O(origins + entries).
  func runs(beyond known: VersionVector) -> [Run] { runs(beyond: known, within: .max) ?? [] }

  /// The same; nil if they take more than `room` bytes in a message. O(origins + room), however many they are.
  func runs(beyond known: VersionVector, within room: Int) -> [Run]? {
    var runs: [Run] = []
    var length = 0
    var fits: Bool { length + runs.count * Run.overhead <= room }
    for index in logs.indices where known[index] < versions[index] {
      let (origin, log) = (origins[index], logs[index])
      var next = known[index]
      let start = log.entries.countLeading { $0.number < next }
      for entry in log.entries[start...] where !log.forgotten.contains(entry.number) {
        if entry.number > next { runs.append(Run(origin: origin, first: next, count: entry.number - next)) }
        if entry.number > next || next == known[index] {
          runs.append(Run(origin: origin, first: entry.number, count: 0))
        }
        runs[runs.count - 1].values.append(entry.value)
        runs[runs.count - 1].count += 1
        length += entry.value.bytes.count + 1
        guard fits else { return nil }
        next = entry.number + 1
      }
      let rest = versions[index] - next
      if rest > 0 { runs.append(Run(origin: origin, first: next, count: rest)) }
    }
    return fits ? runs : nil
  }
}
