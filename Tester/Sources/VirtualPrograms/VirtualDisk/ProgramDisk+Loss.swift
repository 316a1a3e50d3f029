import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyRun
import EddyTiming

extension ProgramDisk {
  /// The most changes that are told of one loss, and about the most of their bytes.
  private static let toldLimit = (changes: 10_000, bytes: 1 << 20)

  /// Leaves the node's directory as a power loss does. No program of the node runs.
  package func losePower() {
    emptied = []
    scan()
    forgetMappings()
    keepSurvivors()
    lossCount += 1
    for kept in faults.conditions.keptWrites where kept.firstLoss <= lossCount {
      if let number = kept.lastChange {
        journal.writeAll(upTo: min(number, journal.last))
      } else {
        keep(kept.file)
      }
    }
    let inodes = journal.unsynced.filter(\.isUnsynced)
    tree.findOtherNames(
      of: inodes + inodes.flatMap(\.direntChanges).flatMap { [$0.old, $0.new].compactMap(\.self) })
    var numbers = inodes.flatMap { $0.data.changes.map(\.number) + $0.direntChanges.map(\.number) }
    numbers = Set(numbers).sorted()
    let half = Self.toldLimit.changes / 2
    let untold = numbers.count > 2 * half ? numbers[half]..<numbers[numbers.count - half] : 0..<0
    let length = !recordsContent ? 0 : min(max(Self.toldLimit.bytes / max(1, numbers.count), 128), 1 << 14)
    var lost = inodes.flatMap { lostNames(of: $0, untold: untold, length: length) }
    for file in inodes where !file.data.changes.isEmpty { lost += undo(file, untold: untold, length: length) }
    attempt { () throws(Errno) in try tree.restoreNames(of: inodes) }
    for inode in journal.unsynced { (inode.earlyWrites, inode.uninformed) = ([], []) }
    journal.clear()
    for sync in syncs.takeAll() { report(sync, .cut) }
    let omitted = max(0, numbers.count - 2 * half)
    for index in lost.indices { lost[index].change.number = lost[index].number }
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
      var target: RealFile = file
      try inode.data.undo(in: &target) { change in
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
