import EddyHistory
import EddyProcess
import EddyTiming
import EddyVirtualKernel

extension ProgramDisk {
  /// A sync. It covers what was changed before its start, and counts from its end.
  struct Sync {
    /// Nil for everything.
    let inode: Inode?
    let pages: Range<Int>
    /// The number of the last change that it covers.
    let number: Int
    let start: Instant
    var end: Instant
    /// Whether it commits ext4's journal.
    var commits = true
    var fails = false

    /// Whether it makes a change of an inode durable.
    func covers(_ change: Int, of other: Inode) -> Bool {
      change <= number && (inode == nil || inode === other || other.status.isDirectory && commits)
    }
  }

  /// How long a call waits for the disk, and whether it then fails.
  struct Wait {
    var time = Duration.zero
    var fails = false

    func decision(result: Int = 0) -> Decision {
      .delay(time, result: fails ? ErrorNumber.EIO.result : result)
    }
  }

  /// Begins a sync of a file or a directory; of everything without one.
  ///
  /// - Parameters:
  ///   - isForData: Whether it leaves out what is not needed to read the data, as fdatasync(2) does.
  ///   - holder: The descriptor by which it is asked for.
  ///   - mustFail: Whether it gets an error, even if it has nothing to write.
  func sync(
    _ inode: Inode?, pages: Range<Int> = .everything, isForData: Bool = false,
    by holder: OpenDescriptor? = nil, mustFail: Bool = false
  )
    -> Wait
  {
    for file in mapped where inode == nil || inode === file { noticeMappedWrites(of: file, in: pages) }
    journal.commitOld(at: now)
    lastCovered = journal.last
    var sync = Sync(inode: inode, pages: pages, number: journal.last, start: now, end: now)
    var hasWork = journal.hasUnsynced
    var hasEarlierError = false
    if let inode {
      let isForAll = !isForData || inode.status.isDirectory
      let needsJournal = inode.data.needsJournal(for: pages)
      let hasWrites = inode.data.hasWrites(in: pages)
      sync.commits =
        !journal.isStrict
        && (needsJournal || (isForAll ? inode.stamp?.number ?? inode.birth : inode.birth) > journal.committed)
      hasWork = sync.commits || needsJournal || hasWrites || !inode.direntChanges.isEmpty
      // Syncs of a file that run together write the same pages, and so have the same fate.
      sync.fails =
        mustFail || hasWrites && syncs.first { $0.inode == nil || $0.inode === inode }?.fails == true
      if mustFail { journal.writeOld(at: now) }
      hasEarlierError = inode.uninformed.contains { $0 == holder }
      inode.uninformed.removeAll { $0 == holder }
      if sync.fails { inode.uninformed = holders(of: inode).filter { holder != nil && $0 != holder } }
    }
    let wait = Wait(time: hasWork ? faults.syncTime() : .zero, fails: sync.fails || hasEarlierError)
    if wait.fails { lastError = now + wait.time }
    sync.end = now + wait.time
    if wait.time > .zero {
      syncs.insert(sync, at: syncs.firstIndex { $0.end > sync.end } ?? syncs.count)
    } else if hasWork || sync.fails {
      finish(sync)
    }
    return wait
  }

  func finish(_ sync: Sync) {
    defer { report(sync, sync.fails ? .failed : .done) }
    guard let inode = sync.inode else { return journal.writeAll(upTo: sync.number) }
    guard !sync.fails else { return fail(sync, of: inode) }
    inode.data.write(upTo: sync.number, in: sync.pages)
    inode.wasSynced = true
    journal.flushDeviceCache(upTo: sync.number)
    if sync.commits { journal.commit(upTo: sync.number, during: sync.start...now) }
    tree.commitNames(of: inode, upTo: sync.number)
  }

  /// A sync that fails commits nothing. The size of the file waits for the next commit.
  private func fail(_ sync: Sync, of file: Inode) {
    guard !file.status.isDirectory else { return }
    file.data.fail(upTo: sync.number, in: sync.pages)
    let size = file.data.size()
    if size > file.data.sizeOnDisk { noteResizing(of: file, to: size) }
  }

  func report(_ sync: Sync, _ outcome: DiskEvent.SyncOutcome) {
    guard faults.hasBegun else { return }
    let file = sync.inode.map { !$0.status.isDirectory ? $0.title : $0.place == nil ? "./" : $0.title + "/" }
    owner.report(now, .sync(file: file ?? "", start: sync.start, outcome: outcome))
  }

  /// The first part of a range of a file that needs new blocks.
  func unreserved(_ range: Range<Int>, in file: Inode?) -> Range<Int>? {
    RangeSet(range).subtracting(file?.data.reserved ?? RangeSet()).ranges.first
  }

  /// The number of bytes at the beginning of a part of a file that have room on the disk; nil if all have.
  func room(for range: Range<Int>, in file: Inode?) -> Int? {
    let end: Instant = faults.endOfFullness
    guard faults.mayErr, now < end, let lacking = unreserved(range, in: file) else { return nil }
    if reportedFullness != end { owner.report(now, .full(until: end)) }
    reportedFullness = end
    lastError = now
    return lacking.lowerBound - range.lowerBound
  }
}
