import EddyHistory
import EddyTiming
import EddyVerdicts

/// A change that a node's disk lost, joined to the client's write that it belongs to.
struct LostWrite {
  /// What joins the two, the weakest first.
  enum Link: Comparable {
    /// The change was made shortly after the answer, and the node synced nothing before.
    case afterAnswer
    /// The change was made between arrival and answer.
    case time
    /// Its bytes have the value.
    case value
  }

  let write: ClientWrite
  let disk: NodeDisk
  let loss: NodeDisk.Loss
  let change: LostChange
  let link: Link
  /// Whether the file is a log for people.
  let isTextLog: Bool
  /// The other files with changes that may belong to the write.
  private(set) var otherFiles: [String] = []

  /// How long after an answer a change may still belong to the write without having its value.
  private static let delay = Duration.seconds(1)

  /// The most likely change that a disk lost of a write until a time; nil if there is none.
  ///
  /// - Complexity: O(bytes lost).
  static func find(_ write: ClientWrite, on disk: NodeDisk, until horizon: Instant) -> LostWrite? {
    let losses = disk.losses.filter { $0.time >= write.span.lowerBound && $0.time <= horizon }
    guard let first = losses.first else { return nil }
    let found = find(write, disk, first, isFirst: true)
    guard found == nil, write.isUnique else { return found }
    // A node may learn of the value, or write it again, after its restart.
    return losses.dropFirst().lazy.compactMap { find(write, disk, $0, isFirst: false) }.first
  }

  private static func find(_ write: ClientWrite, _ disk: NodeDisk, _ loss: NodeDisk.Loss, isFirst: Bool)
    -> LostWrite?
  {
    let synced = disk.syncs(from: write.span.lowerBound, to: min(write.span.upperBound, loss.time))
    var found: [(write: LostWrite, rank: [Int])] = []
    for file in FileLoss.all(of: loss) {
      let (isTextLog, isAppendedTo) = (file.isTextLog, file.isAppendedTo)
      // If the node has synced something, that and not its log has the value.
      if isTextLog, !synced.isEmpty { continue }
      let isTemporary = file.changes.last?.kind == .removal
      // Without the value, only an exact time counts in a file that is unlikely to have it.
      let isSideFile = disk.isSideFile(file.file, at: loss.time)
      var best: (write: LostWrite, rank: [Int])?
      for change in file.changes {
        guard let link = link(change, write, disk, synced, isFirst: isFirst),
          link == .value || !isSideFile && !isTextLog
            || link == .time && (change.kind != .mappedWrite || !isSideFile)
        else { continue }
        let isEarly = change.start <= write.span.upperBound
        let rank = [
          isTextLog ? 0 : 1, link == .value ? 2 : link == .time ? 1 : 0, isEarly ? 1 : 0, change.kind.rank,
          isTemporary ? 0 : 1, isAppendedTo ? 1 : 0,
        ]
        guard best?.rank.lexicographicallyPrecedes(rank) ?? true else { continue }
        best = (
          LostWrite(write: write, disk: disk, loss: loss, change: change, link: link, isTextLog: isTextLog),
          rank
        )
      }
      if let best { found.append((best.write, best.rank + [min(best.write.change.range.count, 1 << 20)])) }
    }
    guard var best = found.max(by: { $0.rank.lexicographicallyPrecedes($1.rank) })?.write else { return nil }
    best.otherFiles = found.map(\.write).filter {
      $0.link == best.link && !$0.isTextLog && !$0.change.isOfName
    }
    .map(\.change.file).filter { $0 != best.change.file }
    return best
  }

  /// - Parameter synced: The syncs between the write's arrival and its answer.
  private static func link(
    _ change: LostChange, _ write: ClientWrite, _ disk: NodeDisk, _ synced: [NodeDisk.Sync], isFirst: Bool
  ) -> Link? {
    guard change.time >= write.span.lowerBound else {
      // A name that is older than the write takes the file with it, or the directory with its files.
      guard change.kind == .creation || change.kind == .renaming else { return nil }
      if write.isUnique, change.has(write.value), write.key.isEmpty || change.has(write.key) { return .value }
      return isFirst && synced.contains { $0.file == change.file || $0.file.hasPrefix(change.file + "/") }
        ? .time : nil
    }
    let isMeanwhile = isFirst && change.start <= write.span.upperBound
    // Later changes belong to other operations too, which may have the same number.
    if isMeanwhile || write.isUnique, change.has(write.value),
      isMeanwhile || write.key.isEmpty || change.has(write.key)
    {
      return .value
    }
    if isMeanwhile { return .time }
    guard isFirst, synced.isEmpty, change.start <= write.span.upperBound + delay else { return nil }
    let sync = disk.firstSync(of: change.file, .done, from: write.span.lowerBound, to: change.start)
    return sync.map { $0.start < write.span.lowerBound } ?? true ? .afterAnswer : nil
  }
}

extension LostChange.Kind {
  /// Greater for those that say more about where a value was.
  fileprivate var rank: Int {
    switch self {
    case .write: 5
    case .renaming: 4
    case .removal: 3
    case .creation: 2
    case .mappedWrite: 1
    case .resizing: 0
    }
  }
}

// MARK: - In words

extension LostWrite {
  private var file: String { change.file.quotedFileName }

  /// Who acknowledged the write, where it went, why the disk did not have it, and when power was lost.
  var sentence: String { "\(write.words). \(course(of: "the data"))" }

  /// The kind of bug, followed by the evidence.
  var headline: String {
    let subject = write.isAcknowledged ? "An acknowledged write" : "A write"
    let what =
      switch change.cause {
      case .syncRunning: "lost because a power loss interrupted its fsync"
      case .syncFailed: "lost because a failed fsync was ignored"
      case .unsynced where !change.isOfName: "not fsynced before a power loss"
      case .unsynced, .directoryUnsynced: "lost because a directory was not fsynced before a power loss"
      }
    let evidence = course(of: "the data of operation \(write.number)")
    return "\(subject) was \(hedge)\(what). \(evidence)"
  }

  private var hedge: String { link == .value ? "" : "probably " }

  private func course(of data: String) -> String {
    "\(disk.name) \(hedge)\(deed(data))\(omission). On \(disk.name), \(loss.phrase)."
  }

  /// The same in a few words and without a colon, for the line of a seed.
  var brief: String {
    let file = change.file.asFileName
    let what =
      switch change.cause {
      case .syncRunning: "did not finish the fsync of \(file)"
      case .syncFailed: "continued after a failed fsync of \(file)"
      case .unsynced where !change.isOfName: "did not fsync \(file)"
      case .unsynced, .directoryUnsynced: "did not fsync the directory of \(file)"
      }
    return "\(disk.name) \(what)"
  }

  /// Whether the node can have written the value only with this change.
  private var isFirstWrite: Bool {
    loss.omitted == 0 && change.start - write.span.lowerBound < .seconds(5)
      && disk.syncs(from: write.span.lowerBound, to: change.start).isEmpty
      && disk.losses.first { $0.time >= write.span.lowerBound }?.time == loss.time
  }

  private func deed(_ data: String) -> String {
    if change.kind == .removal { return "committed \(data) by deleting \(file)" }
    if change.kind == .resizing { return "committed \(data) by resizing \(file)" }
    let map = change.kind == .mappedWrite ? " through a memory map" : ""
    guard write.isAcknowledged, change.start > write.span.upperBound, !change.isOfName else {
      return "wrote \(data) to \(file)\(map)"
    }
    return
      "wrote \(data) to \(file)\(map) \(isFirstWrite ? "only after the acknowledgment" : "later"), at \(change.time.seconds),"
  }

  /// What kept the change from being durable.
  private var omission: String {
    let directory = change.file.quotedDirectory
    let object = change.isOfName ? "the fsync of \(directory)" : "the fsync"
    switch change.cause {
    case .syncRunning:
      let sync = change.isOfName ? nil : disk.firstSync(of: change.file, .cut, from: loss.time, to: loss.time)
      return " but \(object)\(sync.map { ", started at \($0.start.seconds)," } ?? "") was still running"
    case .syncFailed:
      let sync =
        change.isOfName ? nil : disk.firstSync(of: change.file, .failed, from: change.time, to: loss.time)
      return " but continued after \(object) had failed\(sync.map { " at \($0.end.seconds)" } ?? "")"
    case .unsynced where !change.isOfName: return " but did not fsync the file"
    case .unsynced, .directoryUnsynced: break
    }
    let isSynced = [change.file, change.formerName].compactMap(\.self).contains {
      disk.firstSync(of: $0, .done, from: write.span.lowerBound, to: loss.time) != nil
    }
    let time = write.span.contains(change.time) ? "" : " at \(change.time.seconds)"
    let cause =
      switch change.kind {
      case .renaming: " after renaming \(change.formerName?.quotedFileName ?? "the file") to \(file)\(time)"
      case .creation: " after creating \(file)\(time)"
      default: ""
      }
    let both = (isSynced || !change.isOfName) && change.kind != .removal
    return " \(both ? "and fsynced the file, but not" : "but did not fsync") \(directory)\(cause)"
  }

  /// Further sentences: the last sync of the file, how sure the link is, and whether Linux does this.
  func details(_ record: DiskRecord) -> [String] {
    [
      lastSync(isComplete: record.lastDroppedSync == nil), doubt, change.isTorn ? Self.tearing : nil,
      record.isStrict ? strictness : nil,
    ]
    .compactMap(\.self)
  }

  static let tearing =
    "The disk kept only part of that write (a torn write), which can happen in a power loss."

  private func lastSync(isComplete: Bool) -> String? {
    guard change.cause == .unsynced, !change.isOfName else { return nil }
    if let sync = disk.lastSync(of: change.file, .done, until: loss.time) {
      return "\(disk.name) last fsynced the file at \(sync.end.seconds)."
    }
    // Syncs have the name that the file had at their time.
    return isComplete ? "\(disk.name) had not fsynced a file with that name since the workload started." : nil
  }

  private var doubt: String? {
    let others =
      otherFiles.isEmpty
      ? ""
      : " Changes to \(otherFiles.map(\.quotedFileName).enumerated(limit: 4)) from that time were lost too."
    guard link != .value else {
      return isTextLog ? "\(file) looks like a diagnostic log, but no other file lost the value." : nil
    }
    let synced = disk.syncs(from: write.span.lowerBound, to: min(write.span.upperBound, loss.time))
      .filter { $0.file != change.file && $0.file != change.formerName }.map(\.quotedObject).uniqued()
    return
      """
      Eddy matched the lost change to the operation by time \
      only\(write.value.isEmpty ? "" : ", because the change does not contain the value as text").
      """
        + others
        + (synced.isEmpty || change.isOfName
          ? "" : " Before the reply, \(disk.name) did fsync \(synced.enumerated(limit: 3)).")
  }

  /// ext4 commits a name with the next sync of the file or within 7 s, and data within 45 s.
  private var strictness: String? {
    let age = loss.time - change.time
    let isCommitted =
      change.kind == .creation
      && disk.firstSync(of: change.file, .done, from: change.time, to: loss.time) != nil
    let isKept =
      change.isOfName ? isCommitted || age > .seconds(7) : change.cause == .unsynced && age > .seconds(45)
    return isKept ? "POSIX allows losing this change, but ext4 would have kept it." : nil
  }
}
