import EddyNode

/// The place of an entry in a ``GossipLog``.
struct EntryID: Hashable {
  /// The local index of its origin.
  var origin: Int
  /// Its number among that origin's entries.
  var number: Int
}

/// The places of consecutive entries.
struct EntryRange: Equatable {
  var origin: Int
  var numbers: Range<Int>
}

/// Where the entries are that supersede a forgotten one. A node may skip that only if it has them.
enum Successors: Int {
  /// The entry was empty.
  case none
  case sameOrigin
  case anyOrigin
}

/// Entries of all origins, each origin's numbered from 0 and known without gaps.
///
/// No entry is applied twice. An entry that later ones, perhaps of other origins, supersede can be forgotten, so memory grows
/// with the entries that are kept and with the number of restarts, not with time.
struct GossipLog {
  /// Consecutive entries of one origin, or the number of consecutive entries that were forgotten.
  struct Run: Equatable {
    /// The bytes that a run takes in a message beside its entries.
    static let overhead = 32

    var origin: Origin
    /// The number of the first.
    var first: Int
    var count: Int
    /// Empty if the entries are forgotten.
    var values: [RawJSON] = []
    var successors: Successors = .none

    /// The number after the last. Numbers stay below ``GossipLog/numbers``, so it does not overflow.
    var end: Int { first + count }

    var isForgotten: Bool { values.isEmpty }
  }

  struct Entry: Equatable {
    var number: Int
    var value: RawJSON
  }

  /// A lazy filter would allocate.
  struct KeptEntries: Sequence, IteratorProtocol {
    fileprivate var rest: ArraySlice<Entry>
    fileprivate let forgotten: Set<Int>

    mutating func next() -> Entry? {
      while let entry = rest.popFirst() { if !forgotten.contains(entry.number) { return entry } }
      return nil
    }
  }

  /// The valid entry numbers and lengths of runs: no sum of two overflows.
  static let numbers = 0..<(1 << 50)

  private struct OriginLog {
    /// The entries that are kept, by number.
    var entries: [Entry] = []
    /// The numbers of entries that were forgotten and are still in `entries`.
    var forgotten: Set<Int> = []
    /// The numbers after the last entries with such successors.
    private var ends: (sameOrigin: Int, anyOrigin: Int) = (0, 0)

    mutating func note(_ successors: Successors, before end: Int) {
      if successors == .sameOrigin { ends.sameOrigin = max(ends.sameOrigin, end) }
      if successors == .anyOrigin { ends.anyOrigin = max(ends.anyOrigin, end) }
    }

    func successors(from number: Int) -> Successors {
      number < ends.anyOrigin ? .anyOrigin : number < ends.sameOrigin ? .sameOrigin : .none
    }
  }

  /// By local index, like the logs and the vectors.
  private(set) var origins: [Origin] = []
  private var logs: [OriginLog] = []
  private var indices: [Origin: Int] = [:]
  /// By node: the origin that grew last, which is normally that of its running process.
  private(set) var active: [Int?] = []
  /// Grows whenever ``active`` changes.
  private(set) var layout: Int = 0

  /// The number of entries of each origin that are known here.
  private(set) var versions = VersionVector()
  /// Grows whenever an entry becomes known, also a forgotten one.
  private(set) var revision = 0

  /// The local index of an origin, which gets one if it has none. O(1) amortized.
  mutating func index(of origin: Origin) -> Int {
    while active.count <= origin.node { active.append(nil) }
    if let index = active[origin.node], origins[index] == origin { return index }
    if let index = indices[origin] { return index }
    indices[origin] = origins.count
    origins.append(origin)
    logs.append(OriginLog())
    return origins.count - 1
  }

  // MARK: Changing

  /// Appends an entry of this node's own. O(1) amortized.
  @discardableResult
  mutating func append(_ value: RawJSON, origin: Int) -> EntryID {
    let number = versions[origin]
    logs[origin].entries.append(Entry(number: number, value: value))
    raise(origin, to: number + 1)
    return EntryID(origin: origin, number: number)
  }

  /// Adds the entries of a run that are new, and returns their places. Returns nil if entries before the run are missing.
  mutating func apply(_ run: Run) -> EntryRange? {
    let index = index(of: run.origin)
    let known = versions[index]
    guard run.first <= known, Self.numbers.contains(run.end) else { return nil }
    if run.end > known {
      for (number, value) in zip(known..., run.values.dropFirst(known - run.first)) {
        logs[index].entries.append(Entry(number: number, value: value))
      }
      logs[index].note(run.successors, before: run.end)
      raise(index, to: run.end)
    }
    return EntryRange(origin: index, numbers: known..<versions[index])
  }

  private mutating func raise(_ origin: Int, to count: Int) {
    versions.raise(origin, to: count)
    revision += 1
    guard active[origins[origin].node] != origin else { return }
    active[origins[origin].node] = origin
    layout += 1
  }

  /// Drops an entry that others supersede: it is not kept or sent any more. O(1) amortized.
  mutating func forget(_ id: EntryID, for successors: Successors) {
    logs[id.origin].note(successors, before: id.number + 1)
    logs[id.origin].forgotten.insert(id.number)
    guard logs[id.origin].forgotten.count > logs[id.origin].entries.count / 2 else { return }
    let forgotten = logs[id.origin].forgotten
    logs[id.origin].entries.removeAll { forgotten.contains($0.number) }
    logs[id.origin].forgotten = []
  }

  // MARK: Reading

  /// The number of entries in memory. It is 0 if all are forgotten.
  var keptCount: Int { logs.reduce(0) { $0 + $1.entries.count } }

  /// The entries of a range that are not forgotten.
  func entries(in range: EntryRange) -> KeptEntries {
    let log: OriginLog = logs[range.origin]
    let start: Int = log.entries.countLeading { $0.number < range.numbers.lowerBound }
    let end: Int = log.entries.countLeading { $0.number < range.numbers.upperBound }
    return KeptEntries(rest: log.entries[start..<end], forgotten: log.forgotten)
  }

  /// The entries that `known` lacks, of this log or of another vector.
  func ranges(beyond known: VersionVector, upTo other: VersionVector? = nil) -> [EntryRange] {
    let versions: VersionVector = other ?? versions
    var ranges: [EntryRange] = []
    for origin in logs.indices where known[origin] < versions[origin] {
      if ranges.isEmpty { ranges.reserveCapacity(min(active.count, logs.count - origin)) }
      ranges.append(EntryRange(origin: origin, numbers: known[origin]..<versions[origin]))
    }
    return ranges
  }

  /// The longest start of a range that takes at most `room` bytes in a message, but at least one entry. O(room).
  func prefix(of range: EntryRange, within room: Int) -> (range: EntryRange, bytes: Int) {
    let first: Int = range.numbers.lowerBound
    var (next, bytes): (Int, Int) = (first, Run.overhead)
    for entry in entries(in: range) {
      let length: Int = entry.value.bytes.count + 1 + (entry.number > next ? 2 * Run.overhead : 0)
      if bytes + length > room, next > first {
        return (EntryRange(origin: range.origin, numbers: first..<next), bytes)
      }
      (next, bytes) = (entry.number + 1, bytes + length)
    }
    return (range, bytes)
  }

  /// The bytes that entries take in a message; nil if they are more than `room`. O(room), however many they are.
  func length(of ranges: some Sequence<EntryRange>, within room: Int) -> Int? {
    var bytes: Int = 0
    for range in ranges {
      let fitting = prefix(of: range, within: room - bytes)
      bytes += fitting.bytes
      guard fitting.range == range, bytes <= room else { return nil }
    }
    return bytes
  }

  func runs(beyond known: VersionVector) -> [Run] { runs(in: ranges(beyond: known)) }

  func runs(in ranges: [EntryRange]) -> [Run] {
    var runs: [Run] = []
    runs.reserveCapacity(ranges.count)
    for range in ranges {
      let origin: Origin = origins[range.origin]
      var next: Int = range.numbers.lowerBound
      func skip(to end: Int) {
        guard end > next else { return }
        let successors: Successors = logs[range.origin].successors(from: next)
        runs.append(Run(origin: origin, first: next, count: end - next, successors: successors))
      }
      for entry in entries(in: range) {
        skip(to: entry.number)
        if entry.number > next || next == range.numbers.lowerBound {
          runs.append(Run(origin: origin, first: entry.number, count: 0))
        }
        runs[runs.count - 1].values.append(entry.value)
        runs[runs.count - 1].count += 1
        next = entry.number + 1
      }
      skip(to: range.numbers.upperBound)
    }
    return runs
  }
}
