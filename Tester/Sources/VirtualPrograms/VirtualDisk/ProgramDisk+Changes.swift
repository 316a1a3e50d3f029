import CEddyVirtualProcess
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyRun
import EddyTiming
import EddyVirtualKernel

// Each change is noted in two steps. The first, before Linux makes the call, keeps what may be replaced, and returns the
// second, for after a call that has succeeded.

// MARK: - Data

extension ProgramDisk {
  /// What a part of a file has now.
  private func keep(_ range: Range<Int>, of file: Inode, at path: String, size: Int) -> [UndoStore.Bytes] {
    let range = range.clamped(to: 0..<size)
    guard !range.isEmpty else { return [] }
    noticeMappedWrites(of: file, in: range)
    return attempt { () throws(Errno) in try tree.undoStore.keep(range, of: RealFile(path)) } ?? []
  }

  /// A write of a part of a file. The second step takes the number of bytes that were written.
  ///
  /// - Parameters:
  ///   - path: A path to the file.
  ///   - size: The size that the file has.
  func willWrite(_ range: Range<Int>, of file: Inode, at path: String, size: Int, isDirect: Bool = false) -> (
    Int
  ) -> Void {
    let old = keep(range, of: file, at: path, size: size)
    return { [self] count in
      let written = range.prefix(count)
      guard !written.isEmpty else { return }
      noticeMappedWrites(of: file, in: written, areKnown: true)
      file.saved?.changed.insert(contentsOf: written)
      let grows = written.upperBound > size
      // Programs that write in small pieces make one change of them.
      if journal.last > lastCovered, !isDirect,
        file.data.extend(journal.last, at: now, by: written, old: old, grows: grows)
      {
        return
      }
      let number = journal.add(.write, of: file, at: now)
      file.data.add(
        .init(
          number: number, start: now, time: now, range: written, old: old, grows: grows, isDirect: isDirect))
      if isDirect { journal.directWriters.add(file) }
    }
  }

  /// A change of a file's size. The second step takes the descriptor that it was made by.
  func willResize(_ file: Inode, at path: String, from size: Int, to newSize: Int) -> (OpenDescriptor?) ->
    Void
  {
    let range = min(size, newSize)..<size
    let old = keep(range, of: file, at: path, size: size)
    return { [self] holder in
      noteResizing(of: file, to: newSize, cutting: range, old: old)
      attempt { () throws(Errno) in try file.mapping?.copy.resize(to: newSize) }
      guard newSize == 0, let holder, !journal.isStrict else { return }
      emptied = emptied.filter { $0.file !== file } + [(file, holder)]
    }
  }

  func noteResizing(
    of file: Inode, to size: Int, cutting range: Range<Int> = 0..<0, old: [UndoStore.Bytes] = []
  ) {
    let number = journal.add(.resizing, of: file, at: now)
    file.saved?.changed.insert(contentsOf: size..<Range.everything.upperBound)
    file.data.add(
      .init(number: number, kind: .resizing, start: now, time: now, range: range, old: old, size: size))
  }

  /// A program maps a file for writing. It then changes without calls, so it is compared with a copy.
  func map(_ file: Inode, at path: String) {
    guard file.mapping == nil else { return }
    file.mapping = attempt { () throws(Errno) in
      Inode.Mapping(file: try RealFile(path), copy: try tree.undoStore.newFile(), time: now)
    }
    file.wasMapped = true
    mapped.add(file)
    noticeMappedWrites(of: file, areKnown: true)
  }

  /// Brings the copy of a mapped file up to date.
  ///
  /// - Parameter areKnown: Whether the differences are no new changes.
  func noticeMappedWrites(of file: Inode, in range: Range<Int> = .everything, areKnown: Bool = false) {
    guard let mapping = file.mapping else { return }
    for var change in mappedWrites(of: file, in: range, keepsOld: !areKnown) {
      if !areKnown {
        change.number = journal.add(.mappedWrite, of: file, at: now)
        file.data.add(change)
      }
      attempt { () throws(Errno) in
        try mapping.copy.write(mapping.file.read(change.range), at: change.range.lowerBound)
      }
    }
    if range == .everything { file.mapping?.time = now }
  }

  /// The differences between a mapped file and its copy, as changes without numbers.
  func mappedWrites(of file: Inode, in range: Range<Int>, keepsOld: Bool = true) -> [FileData.Change] {
    guard let mapping = file.mapping else { return [] }
    let parts: [Range<Int>] = mapping.file.differences(
      from: mapping.copy, in: range.clamped(to: 0..<mapping.file.size))
    return parts.map { (part: Range<Int>) -> FileData.Change in
      let old: [UndoStore.Bytes]? =
        keepsOld ? attempt { () throws(Errno) in try tree.undoStore.keep(part, of: mapping.copy) } : nil
      return FileData.Change(
        number: 0, kind: .mappedWrite, start: mapping.time, time: now, range: part, old: old ?? [])
    }
  }

  /// A program has made a file without a name, which it may give one.
  func madeNameless(_ holder: OpenDescriptor) {
    guard let status = FileStatus(holder.path, followsLink: true),
      let handle = attempt({ () throws(Errno) in try RealFile(holder.path) })
    else { return }
    let file = Inode(status, at: nil, birth: journal.add(at: now))
    tree[status.id] = file
    nameless.append((file, handle))
  }
}

// MARK: - Names

extension ProgramDisk {
  /// A change of one or two names, which are nil outside of the disk. The second step is for after any result: it sees what has
  /// become of them.
  func willChange(_ places: [Inode.Place?], _ change: FileCall.EntryChange) -> () -> Void {
    let before = places.map { place in meaning(of: place).map { tree.inode($0, at: place!) } }
    if change == .rename, let file = before[0] { noticeMappedWrites(of: file) }
    // What may lose its last name: the last one's file, or one that leaves the disk.
    let loser = change == .exchange ? nil : places[places.count - 1] == nil ? 0 : places.count - 1
    if let loser, change == .remove || change == .rename, let file = before[loser], !file.status.isDirectory,
      file.keptPath == nil, file.status.links == 1, let path = places[loser].flatMap({ tree.path(of: $0) })
    {
      file.keptPath = attempt { () throws(Errno) in try tree.undoStore.keep(fileAt: path) }
    }
    return { [self] in
      let after = places.map { meaning(of: $0) }
      if zip(before, after).contains(where: { $0?.status.id != $1?.id }) {
        note(change, places, before, after)
      }
      for inode in before.compactMap(\.self) { tree.release(inode) }
    }
  }

  private func meaning(of place: Inode.Place?) -> FileStatus? {
    place.flatMap { tree.path(of: $0) }.flatMap { FileStatus($0) }
  }

  private func note(
    _ change: FileCall.EntryChange, _ places: [Inode.Place?], _ before: [Inode?], _ after: [FileStatus?]
  ) {
    let number = journal.add(at: now)
    let isWithin = places.count == 2 && places.allSatisfy { $0 != nil }
    for case (let index, let place?) in places.enumerated() {
      let old = before[index]
      if change == .create, let status = after[index] {
        tree[status.id] = Inode(status, at: place, birth: number)
      }
      let new = after[index].map { tree.inode($0, at: place) }
      if let new { (new.place, new.isRemoved, new.wasMoved) = (place, false, true) }
      if let old, !after.contains(where: { $0?.id == old.status.id }) {
        guard unname(old, hasLeft: places.count == 2 && !isWithin && (index == 0 || change == .exchange))
        else {
          continue
        }
      }
      let kind: LostChange.Kind? = new == nil ? (isWithin ? nil : .removal) : isWithin ? .renaming : .creation
      place.directory.direntChanges.append(
        Inode.DirentChange(
          number: number, time: now, name: place.name, old: old, new: new, kind: kind,
          formerName: kind == .renaming ? places[1 - index]?.title : nil))
      old?.formerNames += 1
      for inode in [place.directory, old, new].compactMap(\.self) { journal.touch(inode, at: now) }
      if change == .rename, old != nil, let new {
        journal.writeEarly(new, until: now + faults.conditions.latency)
      }
    }
  }

  /// An inode has lost a name. Returns whether it can get it back: a directory that has left the disk cannot.
  private func unname(_ inode: Inode, hasLeft: Bool) -> Bool {
    guard inode.status.isDirectory else {
      inode.isRemoved = inode.keptPath != nil
      return true
    }
    (tree[inode.status.id], inode.isRemoved) = (nil, true)
    return !hasLeft
  }
}
