import EddyEventLoop
import EddyHistory
import EddyTiming

extension Range<Int> {
  /// The unit in which Linux writes files, and ext4 allocates.
  static let pageSize = 4096
  /// Every byte of a file.
  static let everything = 0..<1 << 62

  /// The bytes of the pages that it touches.
  var pages: Range<Int> {
    let size = Self.pageSize
    return isEmpty ? self : lowerBound / size * size..<(upperBound + size - 1) / size * size
  }
}

/// The difference between a file as programs see it and as the disk has it: an undo log.
///
/// The real file always has the newest data. What the disk takes is dropped from the log; a power loss applies the rest.
struct FileData {
  struct Change {
    /// Its place among all changes of the disk.
    var number: Int
    var kind = LostChange.Kind.write
    /// The earliest and the latest time at which it was made.
    let start, time: Instant
    /// The bytes that it replaces, or cuts off.
    var range: Range<Int>
    /// What was there, besides zeros.
    var old: [UndoStore.Bytes]
    /// The size that a resizing gives the file.
    var size: Int?
    /// Whether its sync has failed. Linux then takes its pages for clean: only another change makes it write them.
    var hasFailed = false
    var isTorn = false
    /// Whether the write made the file longer.
    var grows = false
    /// Whether the write bypassed the page cache (`O_DIRECT`).
    var isDirect = false
  }

  /// In order. A change of which the disk has a part may be here in pieces.
  private(set) var changes: [Change] = []
  private(set) var sizeOnDisk: Int
  private var hasDirectWrites = false
  /// The pages that the disk has data in, those that fallocate(2) has given blocks, and all that have space on the disk.
  private var allocated: RangeSet<Int>
  private var preallocated = RangeSet<Int>()
  private(set) var reserved: RangeSet<Int>

  /// A file that the disk has.
  init(size: Int) {
    sizeOnDisk = size
    allocated = RangeSet((0..<size).pages)
    reserved = allocated
  }

  private mutating func reserve(_ range: Range<Int>) { reserved.insert(contentsOf: range.pages) }

  mutating func preallocate(_ range: Range<Int>) {
    reserve(range)
    preallocated.insert(contentsOf: range.pages)
  }

  private mutating func release(from size: Int) {
    reserved.formIntersection(RangeSet((0..<size).pages))
    preallocated.formIntersection(reserved)
  }

  mutating func add(_ change: Change) {
    if let size = change.size {
      release(from: size)
    } else {
      reserve(change.range)
    }
    changes.append(change)
    if change.isDirect { hasDirectWrites = true }
  }

  /// Takes a write into the last change, if that has this number, and ends where the write begins. Returns whether it did.
  mutating func extend(
    _ number: Int, at time: Instant, by range: Range<Int>, old: [UndoStore.Bytes], grows: Bool
  )
    -> Bool
  {
    guard let last = changes.indices.last, changes[last].number == number, changes[last].kind == .write,
      !changes[last].isDirect, changes[last].time == time, changes[last].range.upperBound == range.lowerBound
    else { return false }
    changes[last].range = changes[last].range.lowerBound..<range.upperBound
    changes[last].old += old
    if grows { changes[last].grows = true }
    reserve(range)
    return true
  }

  /// The writes that a sync of these pages has to do.
  private func writes(upTo number: Int = .max, in pages: Range<Int>) -> some Sequence<Change> {
    changes.lazy.prefix { $0.number <= number }.filter {
      !$0.hasFailed && $0.size == nil && $0.range.overlaps(pages)
    }
  }

  /// The size that the changes up to a number have left.
  func size(upTo number: Int = .max) -> Int {
    changes.prefix { $0.number <= number }.reduce(sizeOnDisk) { $1.size ?? max($0, $1.range.upperBound) }
  }

  func hasWrites(in pages: Range<Int>) -> Bool { writes(in: pages).contains { _ in true } }

  /// Whether it has data for which ext4 has not chosen blocks yet.
  var hasDelayedBlocks: Bool {
    var blocks = allocated.union(preallocated)
    for change in changes {
      if let size = change.size {
        blocks.formIntersection(RangeSet((0..<size).pages).union(preallocated))
      } else if !change.hasFailed, !RangeSet(change.range).isSubset(of: blocks) {
        return true
      }
    }
    return false
  }

  /// Whether a sync of these pages changes the file's size or its blocks.
  func needsJournal(for pages: Range<Int>) -> Bool {
    changes.contains { $0.size != nil && ($0.size != sizeOnDisk || !$0.range.isEmpty) }
      || writes(in: pages).contains {
        let written = $0.range.clamped(to: pages)
        return written.upperBound > sizeOnDisk || !RangeSet(written).isSubset(of: allocated)
      }
  }
}

// MARK: - What the disk takes

extension FileData {
  /// The disk takes the changes up to a number, as far as they are in these pages.
  mutating func write(upTo number: Int, in pages: Range<Int> = .everything) {
    resize(upTo: number)
    var written = RangeSet<Int>()
    for change in writes(upTo: number, in: pages) {
      written.insert(contentsOf: change.range.pages.clamped(to: pages))
      grow(to: min(change.range.upperBound, pages.upperBound))
    }
    if pages == .everything { changes.removeAll { $0.number <= number && !$0.hasFailed } }
    take(written, upTo: number)
  }

  /// The disk takes these bytes as the changes up to a number have left them, and nothing else.
  mutating func take(_ bytes: RangeSet<Int>, upTo number: Int, tears: Bool = false) {
    guard !bytes.isEmpty else { return }
    for range in bytes.ranges { allocated.insert(contentsOf: range.pages) }
    changes = changes.flatMap { change -> [Change] in
      guard change.number <= number, change.size == nil else { return [change] }
      return RangeSet(change.range).subtracting(bytes).ranges.map { left in
        var piece = change
        piece.range = left
        piece.isTorn = tears && left != change.range
        return piece
      }
    }
  }

  /// The disk takes the `O_DIRECT` writes up to a number, whose data is on the device already.
  ///
  /// - Parameter isCommitted: Whether the journal has the new blocks and sizes too. If not, only overwrites are durable.
  mutating func takeDirectWrites(upTo number: Int, isCommitted: Bool) {
    guard hasDirectWrites else { return }
    for write in changes.prefix(while: { $0.number <= number && $0.size == nil })
    where write.isDirect && !write.hasFailed {
      guard
        isCommitted || write.range.upperBound <= sizeOnDisk && RangeSet(write.range).isSubset(of: allocated)
      else { continue }
      grow(to: write.range.upperBound)
      take(RangeSet(write.range), upTo: write.number)
    }
  }

  /// The disk takes a size without the data.
  mutating func grow(to size: Int) { sizeOnDisk = max(sizeOnDisk, size) }

  /// A sync has failed: the disk does not take these writes.
  mutating func fail(upTo number: Int, in pages: Range<Int>) {
    for index in changes.indices where changes[index].number <= number && changes[index].size == nil {
      if changes[index].range.overlaps(pages) { changes[index].hasFailed = true }
    }
  }

  /// ext4 commits its journal, which has the changes after `committed`: resizings, and growth within the last block. For
  /// that it has the size before the data (`ext4_da_should_update_i_disksize` in Linux's fs/ext4/inode.c).
  mutating func commit(after committed: Int, upTo number: Int) {
    defer { takeDirectWrites(upTo: number, isCommitted: true) }
    let start = changes.lastIndex { $0.number <= committed }.map { $0 + 1 } ?? 0
    let resizing = changes[start...].last { $0.number <= number && $0.size != nil }?.number
    if let resizing { resize(upTo: resizing) }
    let block = (sizeOnDisk..<sizeOnDisk + 1).pages
    guard allocated.contains(block.lowerBound) else { return }
    for change in changes.reversed().prefix(while: { $0.number > resizing ?? committed })
    where change.number <= number && change.range.overlaps(block) {
      grow(to: min(change.range.upperBound, block.upperBound))
    }
  }

  /// The disk takes the resizings up to a number. What they have cut off does not come back.
  mutating func resize(upTo number: Int) {
    guard let last = changes.lastIndex(where: { $0.number <= number && $0.size != nil }) else { return }
    sizeOnDisk = changes[last].size ?? 0
    var least = sizeOnDisk
    var left: [Change] = []
    for var change in changes[...last].reversed() {
      least = min(least, change.size ?? least)
      change.range = change.range.clamped(to: 0..<least)
      if change.size == nil, !change.range.isEmpty { left.append(change) }
    }
    changes.replaceSubrange(...last, with: left.reversed())
    allocated.formIntersection(RangeSet((0..<least).pages))
  }
}

// MARK: - A power loss

/// A real file, or a copy of one.
protocol UndoTarget {
  mutating func write(_ bytes: [UInt8], at offset: Int) throws(Errno)
  mutating func clear(_ range: Range<Int>) throws(Errno)
  mutating func resize(to size: Int) throws(Errno)
}

extension FileData {
  /// The writes that can reach the disk without a resizing before them.
  var independentWrites: [Change] { changes.prefix { $0.size == nil }.filter { !$0.hasFailed } }

  func sizeOfIndependentWrites(upTo number: Int) -> Int {
    independentWrites.filter { $0.number <= number }.map(\.range.upperBound).reduce(sizeOnDisk, max)
  }

  /// Whether the page of a write can reach the disk without a commit of the journal.
  func isOverwrite(_ page: Range<Int>, number: Int) -> Bool {
    allocated.contains(page.lowerBound)
      && independentWrites.contains { $0.number == number && $0.range.upperBound <= sizeOnDisk }
  }

  /// The disk takes these bytes. Only the writes up to a number get their new sizes and blocks.
  mutating func keep(_ bytes: RangeSet<Int>, growingUpTo reach: Int) {
    let writes: [Change] = independentWrites
    guard let last = writes.last else { return }
    grow(to: sizeOfIndependentWrites(upTo: reach))
    let blocks: RangeSet<Int> = allocated.union(
      RangeSet(writes.filter { $0.number <= reach }.map(\.range.pages)))
    let written: RangeSet<Int> = RangeSet(writes.map(\.range)).intersection(RangeSet(0..<sizeOnDisk))
    take(bytes.intersection(blocks).intersection(written), upTo: last.number, tears: true)
  }

  /// The disk takes all writes but the end of the last one.
  mutating func keep(allBut end: Range<Int>) {
    guard let last = independentWrites.last, last.range.upperBound == end.upperBound else { return }
    write(upTo: last.number - 1)
    grow(to: end.lowerBound)
    let start: Range<Int> = min(last.range.lowerBound, end.lowerBound)..<end.lowerBound
    take(RangeSet(start), upTo: last.number, tears: true)
  }

  /// Makes a file what the disk has. Calls `willUndo` while the file is as the change has left it.
  mutating func undo(in file: inout some UndoTarget, willUndo: (Change) -> Void) throws(Errno) {
    while let change = changes.popLast() {
      willUndo(change)
      try file.clear(change.range.clamped(to: 0..<sizeOnDisk))
      for bytes in change.old { try bytes.restore(change.range, in: &file) }
    }
    try file.resize(to: sizeOnDisk)
    release(from: sizeOnDisk)
  }
}
