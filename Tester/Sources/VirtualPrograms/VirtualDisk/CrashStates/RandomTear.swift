import EddyHistory
import EddyWire

/// Draws the part of the unsynced changes that survives a power loss with `--disk-faults tear`.
struct RandomTear {
  /// The most blocks of a file that are drawn one by one.
  private static let mostBlocks: Int = 1024
  private static let sector: Int = UnsyncedChanges.sector

  private var random: SeededGenerator

  init(_ random: SeededGenerator) { self.random = random }

  /// On ext4, a beginning of the journal survives, and any data. A file grows only within that beginning.
  mutating func lost(of changes: UnsyncedChanges) -> UnsyncedChanges {
    var rest: UnsyncedChanges = changes
    let open: Int = rest.last - rest.committed
    let reach: Int = rest.isStrict || random.chance(0.5) ? rest.last : rest.committed + random.below(open + 1)
    if !rest.isStrict { rest.keepJournal(upTo: reach) }
    for index in rest.entries.indices {
      if rest.isStrict { tearMetadata(of: &rest.entries[index]) }
      tear(&rest.entries[index].data, reach: reach)
    }
    return rest
  }

  private mutating func tearMetadata(of entry: inout UnsyncedChanges.Entry) {
    let resizings: [Int] = entry.data.changes.filter { $0.size != nil }.map(\.number)
    let number: Int = random.pick([0] + entry.names.map(\.number) + resizings) ?? 0
    if entry.names.count > 1, random.chance(0.5) {
      reorder(&entry.names)
    } else {
      entry.names.removeAll { $0.number <= number }
    }
    entry.data.resize(upTo: number)
  }

  /// POSIX promises no order among the entries of a directory, so a random subset of its changes becomes durable. The changes
  /// of one name keep their order, and a rename stays atomic.
  private mutating func reorder(_ changes: inout [Inode.DirentChange]) {
    var lostNames: Set<String> = []
    var durable: Set<Int> = []
    var rest: ArraySlice<Inode.DirentChange> = changes[...]
    while let number = rest.first?.number {
      let names: [String] = rest.prefix { $0.number == number }.map(\.name)
      rest = rest.dropFirst(names.count)
      if lostNames.isDisjoint(with: names), random.chance(0.5) {
        durable.insert(number)
      } else {
        lostNames.formUnion(names)
      }
    }
    changes.removeAll { durable.contains($0.number) }
  }

  private mutating func tear(_ data: inout FileData, reach: Int) {
    let writes: [FileData.Change] = data.independentWrites
    guard let last = writes.last else { return }
    let largest: Int = data.sizeOfIndependentWrites(upTo: reach)
    var (kept, number) = (RangeSet<Int>(), last.number)
    switch random.below(6) {
    case 0: return
    case 1: for write in writes { kept.insert(contentsOf: write.range) }
    // The first writes, and some sectors of the next one.
    case 2, 3:
      let index: Int = random.below(writes.count)
      let torn: Range<Int> = writes[index].range
      let end: Int = (torn.lowerBound + random.below(torn.count)) / Self.sector * Self.sector
      for write in writes[..<index] { kept.insert(contentsOf: write.range) }
      kept.insert(contentsOf: torn.lowerBound..<max(torn.lowerBound, end))
      number = writes[index].number
    case 4: data.grow(to: largest)
    default:
      kept = drawBlocks(of: writes.map(\.range))
      data.grow(to: largest)
    }
    kept.formIntersection(RangeSet(0..<largest))
    data.grow(to: kept.ranges.last?.upperBound ?? 0)
    data.take(kept, upTo: number, tears: true)
  }

  /// Half of the sectors or pages that some ranges touch.
  private mutating func drawBlocks(of ranges: [Range<Int>]) -> RangeSet<Int> {
    let written: RangeSet<Int>.Ranges = RangeSet(ranges).ranges
    var size: Int = random.chance(0.5) ? Self.sector : Range.pageSize
    while written.reduce(0, { $0 + $1.count }) / size > Self.mostBlocks { size *= 2 }
    var (kept, next) = (RangeSet<Int>(), 0)
    for range in written {
      for start in stride(from: max(next, range.lowerBound / size * size), to: range.upperBound, by: size) {
        if random.chance(0.5) { kept.insert(contentsOf: start..<start + size) }
        next = start + size
      }
    }
    return kept
  }
}
