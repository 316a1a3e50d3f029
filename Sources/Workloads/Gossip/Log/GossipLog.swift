import EddyNode

/// The place of an entry in a ``GossipLog``: the local index of its origin, and its number among that origin's entries.
struct EntryID: Hashable {
  var origin: Int
  var number: Int
}

/// Entries of all origins, each origin's numbered from 0 and known without gaps.
///
/// No entry is applied twice. An entry that is empty, or that later ones supersede, can be *forgotten*. So memory grows with the
/// entries that are kept and with the number of restarts, not with time.
struct GossipLog {
  /// Consecutive entries of one origin, or the number of consecutive entries that were forgotten.
  struct Run: Equatable {
    var origin: Origin
    var first: Int
    var count: Int
    /// Empty if the entries are forgotten.
    var values: [RawJSON] = []
    /// Whether the entries are forgotten, and not just because they were empty.
    var isSuperseded: Bool = false

    var end: Int { first + count }
    var isForgotten: Bool { values.isEmpty }
  }

  /// The entries that a node lacks, or the first of them.
  struct Slice {
    var runs: [Run] = []
    /// The node's vector once it has them.
    var reach: VersionVector
    /// About the bytes that they take in a message, with 32 for the origin and the numbers of each run.
    var bytes: Int = 0
    var isComplete: Bool = true
  }

  private struct OriginLog {
    var entries: [(number: Int, value: RawJSON)] = []
    /// The numbers of entries that were forgotten and are still in `entries`.
    var forgotten: Set<Int> = []
    /// The number after the last superseded entry.
    var supersededEnd: Int = 0
  }

  /// The valid entry numbers and lengths of runs: no sum of two overflows.
  static let numbers: Range<Int> = 0..<(1 << 50)

  private(set) var origins: [Origin] = []
  private var logs: [OriginLog] = []
  private var indices: [Origin: Int] = [:]
  /// The number of entries of each origin that are known here.
  private(set) var versions = VersionVector()
  /// Grows whenever an entry becomes known, also a forgotten one.
  private(set) var revision: Int = 0

  /// The local index of an origin, which gets one if it has none. O(1) amortized.
  mutating func index(of origin: Origin) -> Int {
    if let index = indices[origin] { return index }
    indices[origin] = origins.count
    origins.append(origin)
    logs.append(OriginLog())
    return origins.count - 1
  }

  /// Appends an entry of this node's own. O(1) amortized.
  mutating func append(_ value: RawJSON, origin: Int) -> EntryID {
    let number: Int = versions[origin]
    logs[origin].entries.append((number, value))
    versions.raise(origin, to: number + 1)
    revision += 1
    return EntryID(origin: origin, number: number)
  }

  /// Adds the entries of a run that are new, and returns their places. Returns nil if entries before the run are missing.
  mutating func apply(_ run: Run) -> (origin: Int, numbers: Range<Int>)? {
    let origin: Int = index(of: run.origin)
    let known: Int = versions[origin]
    guard run.first <= known, Self.numbers.contains(run.end) else { return nil }
    if run.end > known {
      logs[origin].entries += zip(known..., run.values.dropFirst(known - run.first)).map { ($0, $1) }
      if run.isSuperseded { logs[origin].supersededEnd = run.end }
      versions.raise(origin, to: run.end)
      revision += 1
    }
    return (origin, known..<versions[origin])
  }

  /// Drops an entry: it is not kept or sent any more. O(1) amortized.
  mutating func forget(_ id: EntryID, isSuperseded: Bool) {
    if isSuperseded { logs[id.origin].supersededEnd = max(logs[id.origin].supersededEnd, id.number + 1) }
    logs[id.origin].forgotten.insert(id.number)
    guard logs[id.origin].forgotten.count > logs[id.origin].entries.count / 2 else { return }
    let forgotten: Set<Int> = logs[id.origin].forgotten
    logs[id.origin].entries = logs[id.origin].entries.filter { !forgotten.contains($0.number) }
    logs[id.origin].forgotten = []
  }

  func keepsEntries(of origin: Int) -> Bool { !logs[origin].entries.isEmpty }

  /// The vector that the log would have after these runs.
  mutating func reach(with runs: [Run]) -> VersionVector {
    runs.reduce(into: versions) { reach, run in
      let origin: Int = index(of: run.origin)
      if run.first <= reach[origin] { reach.raise(origin, to: run.end) }
    }
  }

  /// The entries that `known` lacks, up to the first that reaches `room` bytes. O(room + origins).
  /// It begins with the origin `start`, so that peers with the same backlog send different slices.
  func slice(
    beyond known: VersionVector, upTo wanted: VersionVector? = nil, room: Int = .max, from start: Int = 0
  ) -> Slice {
    var slice = Slice(reach: known)
    for offset in logs.indices where slice.isComplete {
      let origin: Int = (start + offset) % logs.count
      if known[origin] < (wanted ?? versions)[origin] { add(origin, to: &slice, room: room) }
    }
    return slice
  }

  private func add(_ origin: Int, to slice: inout Slice, room: Int) {
    let log: OriginLog = logs[origin]
    let first: Int = slice.reach[origin]
    var next: Int = first
    func begin(count: Int) {
      let isSuperseded: Bool = count > 0 && next < log.supersededEnd
      slice.runs.append(Run(origin: origins[origin], first: next, count: count, isSuperseded: isSuperseded))
      slice.bytes += 32
      next += count
    }
    defer { slice.reach.raise(origin, to: next) }
    for (number, value) in log.entries[log.entries.countLeading { $0.number < first }...]
    where !log.forgotten.contains(number) {
      slice.isComplete = slice.bytes < room
      guard slice.isComplete else { return }
      let beginsRun: Bool = number > next || next == first
      if number > next { begin(count: number - next) }
      if beginsRun { begin(count: 0) }
      slice.runs[slice.runs.count - 1].values.append(value)
      slice.runs[slice.runs.count - 1].count += 1
      slice.bytes += value.bytes.count + 1
      next += 1
    }
    if next < versions[origin] { begin(count: versions[origin] - next) }
  }
}
