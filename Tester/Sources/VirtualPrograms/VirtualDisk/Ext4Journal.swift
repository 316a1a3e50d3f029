import EddyHistory
import EddyTiming

/// The order of a disk's changes, and the rules by which the disk takes them without a sync of their own.
///
/// `make ext4` measures these rules on a real file system.
final class Ext4Journal {
  /// The longest time until ext4 commits a change: 5 s, and its timer is rounded up to a whole second, and late.
  static let commitAge = Duration.milliseconds(6_300)
  /// The longest time until data is on the disk: it is written at the first look, every 5 s, at which it is 30 s old. Then it
  /// waits for a commit.
  static let writeAge = Duration.seconds(42)
  /// The longest time in which a file's time of change stays the same.
  private static let tick = Duration.milliseconds(10)

  /// Whether only syncs count, each for its own file or directory, as POSIX has it.
  let isStrict: Bool
  private let tree: DiskTree
  /// The number of the last change, and that of the last one that is committed.
  private(set) var last = 0
  private(set) var committed = 0
  /// For recent instants, the number of the last change before them.
  private var marks: [(time: Instant, before: Int)] = []
  /// The inodes that may have something to lose, and those that a commit may concern.
  private(set) var unsynced = InodeList()
  private var uncommitted = InodeList()
  /// The files that may have `O_DIRECT` writes which are not durable.
  var directWriters = InodeList()

  init(_ tree: DiskTree, isStrict: Bool) { (self.tree, self.isStrict) = (tree, isStrict) }

  /// The number of a new change.
  func add(at now: Instant) -> Int {
    if marks.last?.time != now, !isStrict { marks.append((now, last)) }
    last += 1
    return last
  }

  /// The number of a new change of a file.
  func add(_ kind: LostChange.Kind, of file: Inode, at now: Instant) -> Int {
    let number = add(at: now)
    let isNewTime = file.stamp.map { $0.time + Self.tick <= now } ?? true
    touch(file, at: kind == .resizing || kind == .write && isNewTime ? now : nil)
    return number
  }

  /// The last change concerns this inode.
  ///
  /// - Parameter time: Its new time of change; nil if it may have none.
  func touch(_ inode: Inode, at time: Instant?) {
    inode.lastChange = last
    if let time { inode.stamp = (last, time) }
    unsynced.add(inode)
    if !isStrict { uncommitted.add(inode) }
  }

  /// ext4 begins to write a file that has data without blocks (`ext4_alloc_da_blocks` in Linux's fs/ext4/inode.c).
  func writeEarly(_ file: Inode, until end: Instant) {
    guard !isStrict, file.data.hasDelayedBlocks else { return }
    file.earlyWrites.append(Inode.EarlyWrite(covered: last, number: last, end: end))
    touch(file, at: nil)
  }

  var hasUnsynced: Bool {
    unsynced.trim(until: \.isUnsynced)
    return !unsynced.isEmpty
  }

  /// The number of changes that the disk does not have. One that has replaced several pieces counts for each.
  var count: Int {
    unsynced.reduce(0) { $1.data.changes.reduce($0 + $1.direntChanges.count) { $0 + max(1, $1.old.count) } }
  }

  /// ext4 commits its journal: the disk takes names and sizes in the order in which they changed.
  ///
  /// - Parameter time: From its start to now; nil if all early writes have ended before.
  func commit(upTo number: Int, during time: ClosedRange<Instant>? = nil) {
    guard number > committed, !isStrict else { return }
    for inode in uncommitted {
      inode.data.commit(after: committed, upTo: number)
      commitEarlyWrites(of: inode, upTo: number, during: time)
      tree.commitNames(of: inode, upTo: number)
    }
    uncommitted.keep { $0.lastChange > number }
    committed = number
  }

  /// Every fsync flushes the device's write cache, which makes earlier `O_DIRECT` overwrites of any file durable.
  func flushDeviceCache(upTo number: Int) {
    guard !isStrict else { return }
    for inode in directWriters { inode.data.takeDirectWrites(upTo: number, isCommitted: false) }
    directWriters.keep(where: \.isUnsynced)
  }

  private func commitEarlyWrites(of file: Inode, upTo number: Int, during time: ClosedRange<Instant>?) {
    func hasEnded(_ write: Inode.EarlyWrite) -> Bool { write.end < time?.lowerBound ?? write.end + Self.tick }
    let due = file.earlyWrites.filter { $0.number <= number }
    file.earlyWrites.removeAll { $0.number <= number }
    if let ended = due.last(where: hasEnded) { file.data.write(upTo: ended.covered) }
    guard var running = due.last, !hasEnded(running), let time else { return }
    file.data.grow(to: file.data.size(upTo: running.covered))
    running.number = add(at: time.upperBound)
    touch(file, at: nil)
    file.earlyWrites.insert(running, at: 0)
  }

  /// The disk takes everything up to a number.
  func writeAll(upTo number: Int) {
    commit(upTo: number)
    for inode in unsynced {
      inode.data.write(upTo: number)
      tree.commitNames(of: inode, upTo: number)
    }
    unsynced.keep(where: \.isUnsynced)
  }

  /// Commits what is so old that ext4 has.
  func commitOld(at now: Instant) { commit(upTo: lastChange(olderThan: Self.commitAge, at: now)) }

  /// The disk takes what is so old that Linux has written it.
  func writeOld(at now: Instant) {
    commitOld(at: now)
    writeAll(upTo: isStrict ? 0 : lastChange(olderThan: Self.writeAge, at: now))
    marks.removeFirst(marks.prefix { $0.time + Self.writeAge <= now }.count)
  }

  private func lastChange(olderThan age: Duration, at now: Instant) -> Int {
    let young = marks.partitioningIndex { $0.time + age > now }
    return young < marks.count ? marks[young].before : last
  }

  /// All is on the disk, or undone.
  func clear() { (committed, marks, unsynced, uncommitted) = (last, [], InodeList(), InodeList()) }
}
