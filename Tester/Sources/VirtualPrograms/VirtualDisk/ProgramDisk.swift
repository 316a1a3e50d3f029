import EddyEventLoop
package import EddyHistory
import EddyProcess
import EddyRun
package import EddyTiming
import EddyVirtualKernel
import EddyWire

/// The model of ext4 below a node's data directory.
///
/// **Design.** Linux applies every change to the real files at once, so reads need no model. Before each change, the disk
/// saves what the change replaces: the model is an undo log. An fsync, a journal commit or writeback drops entries from the
/// log, and a power loss applies the remaining entries. ``Ext4Journal`` has the rules for what becomes durable when.
///
/// **Invariants:**
///
/// - Changes are numbered in the order in which they were made, and `journal.committed <= journal.last`.
/// - The changes of each file and of each directory are sorted by number.
/// - The running syncs are sorted by their end times.
package final class ProgramDisk {
  /// What the disk needs of its node.
  package struct Owner {
    /// The IDs of the node's processes.
    var processes: () -> [Int32]
    var report: (Instant, DiskEvent.Kind) -> Void
    /// Called with a sentence about what the model cannot do.
    var didWarn: (_ text: String, _ subject: String) -> Void

    package init(
      processes: @escaping () -> [Int32], report: @escaping (Instant, DiskEvent.Kind) -> Void,
      warn: @escaping (String, String) -> Void
    ) {
      self.processes = processes
      self.report = report
      self.didWarn = warn
    }

    func warn(_ text: String, about subject: String) { didWarn(text, subject) }
  }

  /// The most changes that wait for a sync, and the most bytes that they have replaced. Then the disk takes them, as Linux does
  /// when too much of its memory waits.
  static let limits = (changes: 500_000, bytes: 4 << 30)
  private static let scanInterval = Duration.seconds(5)

  let tree: DiskTree
  let journal: Ext4Journal
  let owner: Owner
  var faults: DiskFaults
  /// Draws what a power loss leaves. It changes no other draw.
  var tear: RandomTear
  /// The state that `--fault` has named, and the instant of its call.
  var chosenState: (number: Int, time: Instant)?
  /// See ``DiskActivity/countOfTooFewStates``.
  var countOfTooFewStates: Int?
  var lossCount: Int = 0
  private(set) var now = Instant.zero
  private var nextScan = Instant.zero
  private var callsUntilCount = 0
  private var firstStart: Instant?
  /// The running syncs, in the order of their ends, and the number of the last change that a sync has covered.
  var syncs: [Sync] = []
  var lastCovered = 0
  var mapped = InodeList()
  /// The files that were emptied and are still open: ext4 writes their data when they are closed.
  var emptied: [(file: Inode, holder: OpenDescriptor)] = []
  /// The files that never had a name. While they are open here, no other file gets their numbers.
  var nameless: [(file: Inode, handle: RealFile)] = []
  /// The end of the last full period that was reported.
  var reportedFullness: Instant?
  /// Notes the last write, which Linux has been left to make.
  var unconcludedWrite: (() -> Void)?
  /// Takes the result of the call that the disk has asked to observe.
  var observer: ((Int) -> Decision)?
  /// When it last gave the program an error; nil if it has not since the program's start.
  package var lastError: Instant?
  /// Whether a service has synced a file that is not on the disk.
  var isInexact: Bool = false
  /// Whether the record of a power loss has the bytes that it discards.
  package var recordsContent: Bool = true

  package init(_ conditions: DiskConditions, below tree: DiskTree, seed: UInt64, owner: Owner) {
    var random = SeededGenerator(seed: seed)
    self.tree = tree
    journal = Ext4Journal(tree, isStrict: conditions.isStrict)
    faults = DiskFaults(conditions, random.split())
    tear = RandomTear(random.split())
    self.owner = owner
  }

  deinit {
    // A directory and the files that it has named refer to each other.
    for inode in journal.unsynced { inode.direntChanges = [] }
    tree.undoStore.empty()
  }

  package var activity: DiskActivity {
    var activity = DiskActivity(
      hasUnsynced: journal.hasUnsynced || !mapped.isEmpty, syncEnd: syncs.first?.end,
      isUnused: journal.last == 0 && mapped.isEmpty)
    activity.isInexact = isInexact
    activity.countOfTooFewStates = countOfTooFewStates
    return activity
  }

  package var hasTestBegun: Bool { faults.hasBegun }

  /// To be called after a turn of a thread, and before its next call that concerns the disk.
  package func concludeWrite() { unconcludedWrite.take()?() }

  /// Moves on to a later time. The programs have done nothing since the last one.
  package func advance(to time: Instant) {
    guard time > now else { return }
    noticeClosings()
    if time >= nextScan {
      scan()
      nextScan = time + Self.scanInterval
    }
    while let sync = syncs.first, sync.end <= time {
      now = max(now, sync.end)
      finish(syncs.removeFirst())
    }
    now = time
  }

  /// Notices what has changed without a call, and lets go of what is not needed any more.
  func scan() {
    mapped.keep { $0.mapping != nil }
    for file in mapped { noticeMappedWrites(of: file) }
    nameless.removeAll { file, _ in
      guard file.place == nil else { return true }
      guard holders(of: file).isEmpty else { return false }
      (tree[file.status.id], file.data, file.mapping) = (nil, FileData(size: 0), nil)
      return true
    }
    journal.writeOld(at: now)
  }

  /// To be called after each call that the disk has decided, even if its thread was killed meanwhile.
  package func endCall() {
    observer = nil
    enforceLimits()
  }

  /// Keeps what waits for a sync within the limits.
  private func enforceLimits() {
    callsUntilCount -= 1
    let limits = Self.limits
    if callsUntilCount <= 0 {
      let room = limits.changes - journal.count
      callsUntilCount = max(room / 2, limits.changes / 100)
      if room <= 0 { overflow("\(limits.changes) file changes") }
    }
    if tree.undoStore.bytesInFile > limits.bytes {
      overflow("changes that overwrote \(limits.bytes >> 30) GiB")
    }
  }

  private func overflow(_ what: String) {
    owner.warn(
      """
      \(what) were waiting for fsync at once, which is the limit. Eddy made them durable, so a power loss \
      loses less data than it could on a real disk
      """, about: "disk-limit")
    journal.writeAll(upTo: journal.last)
  }

  /// Says why the host's own file system has not done its part, unless it has.
  @discardableResult
  func attempt<Result>(_ work: () throws(Errno) -> Result) -> Result? {
    do {
      return try work()
    } catch {
      isInexact = true
      owner.warn(
        "a disk was not simulated exactly, because of an error in the host file system: \(error)",
        about: "host-error \(error)")
      return nil
    }
  }
}

// MARK: - The node's life

extension ProgramDisk {
  package func programStarts() {
    tree.open()
    if firstStart == nil { firstStart = now }
    lastError = nil
    (faults.isStarting, faults.failingThreads) = (true, [])
  }

  /// From now on, syncs take time and may fail. The first call begins the test, so what the node has set up becomes durable.
  ///
  /// If the test has not waited for a service at all, the service's first start is part of the test, and can be lost.
  ///
  /// - Parameter hasRunSetup: Whether a test command has prepared the node's files.
  package func beginFaults(hasRunSetup: Bool) {
    scan()
    if !faults.hasBegun, tree.service == nil || firstStart != now || hasRunSetup {
      journal.writeAll(upTo: journal.last)
    }
    faults.begin()
  }

  package func endFaults() { faults.end() }

  package func failNextCall(of thread: Int32) { faults.failingThreads.insert(thread) }

  package func fill(until end: Instant) { faults.endOfFullness = max(faults.endOfFullness, end) }

  /// The program has finished starting, so it may get disk errors.
  package func programIsReady() { faults.isStarting = false }

  /// The programs were killed. That closes their files, and ends no sync.
  package func programsHaveEnded() {
    noticeClosings()
    scan()
    forgetMappings()
  }

  /// Replaces the disk with an empty one. The programs must have ended.
  package func wipe() {
    makeDurable()
    attempt { () throws(Errno) in try tree.removeAll() }
  }

  /// Leaves nothing for a power loss to undo. The programs must have ended.
  package func makeDurable() {
    journal.writeAll(upTo: journal.last)
    syncs = []
  }

  /// Finds the files that Eddy has added or removed since ``makeDurable()``.
  package func noticeOutsideChanges() { tree.survey() }

  func forgetMappings() {
    for file in mapped { file.mapping = nil }
    mapped = InodeList()
  }
}

// MARK: - Open files

extension ProgramDisk {
  /// The descriptors by which the node's programs have a file open.
  func holders(of file: Inode) -> [OpenDescriptor] {
    owner.processes().flatMap(OpenDescriptor.all).filter { $0.file == file.status.id }
  }

  /// Finds the emptied files that were closed: no call stops for that.
  package func noticeClosings() {
    guard !emptied.isEmpty else { return }
    emptied = emptied.compactMap { file, holder in
      if holder.file == file.status.id { return (file, holder) }
      if let other = holders(of: file).first { return (file, other) }
      _ = journal.add(at: now)
      journal.writeEarly(file, until: now + faults.conditions.latency)
      return nil
    }
  }
}
