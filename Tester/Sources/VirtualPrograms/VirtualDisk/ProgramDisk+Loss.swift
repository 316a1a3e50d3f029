import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyRun
import EddyTiming
import EddyWire

extension ProgramDisk {
  /// The most changes that are told of one loss, and about the most of their bytes.
  private static let toldLimit = (changes: 10_000, bytes: 1 << 20)

  /// Leaves the node's directory as a power loss does. No program of the node runs.
  package func losePower() {
    emptied = []
    scan()
    forgetMappings()
    if faults.conditions.faults.contains(.tear) { tear() }
    lossCount += 1
    for file in faults.conditions.keptFiles(inLoss: lossCount) { keep(file) }
    let inodes = journal.unsynced.filter(\.isUnsynced)
    tree.findOtherNames(
      of: inodes + inodes.flatMap(\.direntChanges).flatMap { [$0.old, $0.new].compactMap(\.self) })
    var numbers = inodes.flatMap { $0.data.changes.map(\.number) + $0.direntChanges.map(\.number) }
    numbers = Set(numbers).sorted()
    let half = Self.toldLimit.changes / 2
    let untold = numbers.count > 2 * half ? numbers[half]..<numbers[numbers.count - half] : 0..<0
    let length = min(max(Self.toldLimit.bytes / max(1, numbers.count), 128), 1 << 14)
    var lost = inodes.flatMap { lostNames(of: $0, untold: untold, length: length) }
    for file in inodes where !file.data.changes.isEmpty { lost += undo(file, untold: untold, length: length) }
    attempt { () throws(Errno) in try tree.restoreNames(of: inodes) }
    for inode in journal.unsynced { (inode.earlyWrites, inode.uninformed) = ([], []) }
    journal.clear()
    for sync in syncs.takeAll() { report(sync, .cut) }
    let omitted = max(0, numbers.count - 2 * half)
    owner.report(now, .loss(lost.sorted { $0.number < $1.number }.map(\.change), omitted: omitted))
  }

  /// Makes the data and the name of a file durable, or those of all files if `title` is empty.
  private func keep(_ title: String) {
    var entries: [Int: [String]] = [:]
    var isFound: Bool = title.isEmpty
    for inode in journal.unsynced {
      if !inode.data.changes.isEmpty, title.isEmpty || inode.title == title {
        inode.data = FileData(size: inode.data.size())
        isFound = true
      }
      for change in inode.direntChanges {
        entries[change.number, default: []].append(Inode.Place(directory: inode, name: change.name).title)
      }
    }
    // A name needs its directories, and a rename needs the earlier changes of both names.
    var names: Set<String> = Set(
      title.indices.filter { title[$0] == "/" }.map { String(title[..<$0]) } + [title])
    var numbers: Set<Int> = []
    for (number, touched) in entries.sorted(by: { $0.key > $1.key })
    where title.isEmpty || !names.isDisjoint(with: touched) {
      numbers.insert(number)
      names.formUnion(touched)
    }
    for inode in journal.unsynced { tree.commitNames(of: inode, numbered: numbers) }
    guard !isFound, !entries.values.joined().contains(title) else { return }
    owner.warn(
      "--keep-writes kept nothing of \(title) in power loss \(lossCount): no such file had unsynced changes",
      about: "keep-writes \(title)")
  }

  private typealias Lost = (number: Int, change: LostChange)

  private func cause(of number: Int, of inode: Inode) -> LostChange.Cause {
    syncs.contains { $0.covers(number, of: inode) } ? .syncRunning : .unsynced
  }

  private func lostNames(of directory: Inode, untold: Range<Int>, length: Int) -> [Lost] {
    directory.direntChanges.compactMap { direntChange in
      guard let kind = direntChange.kind, !untold.contains(direntChange.number) else { return nil }
      var change = LostChange(
        kind, cause(of: direntChange.number, of: directory), time: direntChange.time,
        file: Inode.Place(directory: directory, name: direntChange.name).title,
        formerName: direntChange.formerName)
      if let new = direntChange.new, new.status.isRegular {
        if change.cause == .unsynced, new.wasSynced { change.cause = .directoryUnsynced }
        let file = tree.path(ofFile: new).flatMap { try? RealFile($0) }
        change.bytes = file.map { $0.excerpt(of: 0..<$0.size, limit: length) } ?? []
      }
      return (direntChange.number, change)
    }
  }

  private func undo(_ inode: Inode, untold: Range<Int>, length: Int) -> [Lost] {
    defer { if !inode.data.changes.isEmpty { inode.data = FileData(size: inode.data.sizeOnDisk) } }
    guard let path = tree.path(ofFile: inode) else { return [] }
    var lost: [Lost] = []
    let size = inode.data.sizeOnDisk
    let firstResizing = inode.data.changes.first { $0.size != nil }?.number ?? .max
    attempt { () throws(Errno) in
      let file = try RealFile(path, writes: true)
      try inode.data.undo(in: file) { change in
        guard !untold.contains(change.number) else { return }
        // The pieces of a change follow each other, from its end.
        let later = lost.last?.number == change.number ? lost.removeLast().change : nil
        let bytes = change.size == nil ? file.excerpt(of: change.range, limit: length) : []
        let told = LostChange(
          change.kind, change.hasFailed ? .syncFailed : cause(of: change.number, of: inode),
          start: change.start,
          time: change.time, file: inode.title,
          range: change.range.lowerBound..<(later?.range ?? change.range).upperBound,
          bytes: Array((bytes + (later?.bytes ?? [])).prefix(length)), isTorn: change.isTorn,
          leavesZeros: change.grows && change.number < firstResizing && change.range.lowerBound < size)
        lost.append((change.number, told))
      }
    }
    return lost
  }
}

// MARK: - Torn writes

extension ProgramDisk {
  private static let sector = 512
  /// The most blocks of a file that are drawn one by one.
  private static let mostBlocks = 1024

  /// The disk takes a random part of what is unsynced. Under ext4 that is a beginning of the journal, and any data; a file
  /// grows only within that beginning.
  private func tear() {
    let open = journal.last - journal.committed
    let reach =
      journal.isStrict || losses.chance(0.5) ? journal.last : journal.committed + losses.below(open + 1)
    journal.commit(upTo: reach)
    for inode in journal.unsynced {
      if journal.isStrict {
        let numbers =
          (inode.direntChanges.map(\.number) + inode.data.changes.filter { $0.size != nil }.map(\.number))
        let number = losses.pick([0] + numbers) ?? 0
        if inode.direntChanges.count > 1, losses.chance(0.5) {
          reorderEntries(of: inode)
        } else {
          tree.commitNames(of: inode, upTo: number)
        }
        inode.data.resize(upTo: number)
      }
      tear(&inode.data, reach: reach)
    }
  }

  /// POSIX promises no order among the entries of a directory, so a random subset of its changes becomes durable. The changes
  /// of one name keep their order, and a rename stays atomic.
  private func reorderEntries(of directory: Inode) {
    var lostNames: Set<String> = []
    var durable: Set<Int> = []
    var rest = directory.direntChanges[...]
    while let number = rest.first?.number {
      let names = rest.prefix { $0.number == number }.map(\.name)
      rest = rest.dropFirst(names.count)
      if lostNames.isDisjoint(with: names), losses.chance(0.5) {
        durable.insert(number)
      } else {
        lostNames.formUnion(names)
      }
    }
    tree.commitNames(of: directory, numbered: durable)
  }

  private func tear(_ data: inout FileData, reach: Int) {
    // Data after a resizing is not on the disk without it.
    let writes = data.changes.prefix { $0.size == nil }.filter { !$0.hasFailed }
    guard let last = writes.last else { return }
    let largest = writes.filter { $0.number <= reach }.map(\.range.upperBound).reduce(data.sizeOnDisk, max)
    var (kept, number) = (RangeSet<Int>(), last.number)
    switch losses.below(6) {
    case 0: return
    case 1: for write in writes { kept.insert(contentsOf: write.range) }
    // The first writes, and some sectors of the next one.
    case 2, 3:
      let index = losses.below(writes.count)
      let torn = writes[index].range
      let end = (torn.lowerBound + losses.below(torn.count)) / Self.sector * Self.sector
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
  private func drawBlocks(of ranges: [Range<Int>]) -> RangeSet<Int> {
    let written = RangeSet(ranges).ranges
    var size = losses.chance(0.5) ? Self.sector : Range.pageSize
    while written.reduce(0, { $0 + $1.count }) / size > Self.mostBlocks { size *= 2 }
    var (kept, next) = (RangeSet<Int>(), 0)
    for range in written {
      for start in stride(from: max(next, range.lowerBound / size * size), to: range.upperBound, by: size) {
        if losses.chance(0.5) { kept.insert(contentsOf: start..<start + size) }
        next = start + size
      }
    }
    return kept
  }
}
