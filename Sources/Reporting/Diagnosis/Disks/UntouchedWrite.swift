import EddyHistory
import EddyTiming
import EddyVerdicts

/// An acknowledged write of which a node's next loss of power took no change: it was synced, or only in memory.
struct UntouchedWrite {
  let write: ClientWrite
  let disk: NodeDisk
  let loss: NodeDisk.Loss

  /// Whether the disk is that of the node that acknowledged the write.
  var isOwn: Bool { disk.name == write.node }

  private var start: Instant { write.span.lowerBound }
  private var head: String { "\(write.words). \(disk.name)" }
  private var tail: String { ". On \(disk.name), \(loss.phrase)" }

  /// A sync between arrival and answer, if possible of a file; nil if there was none.
  var sync: NodeDisk.Sync? {
    let syncs = disk.syncs(from: start, to: write.span.upperBound)
    return syncs.first { !$0.file.hasSuffix("/") } ?? syncs.first
  }

  /// The first sync since the arrival; nil if there was none before the loss.
  var laterSync: NodeDisk.Sync? { disk.syncs(from: start, to: loss.time).first }

  /// The account if an earlier part of the synced file never reached the disk; else nil.
  func behindHole(_ sync: NodeDisk.Sync) -> DiskAccount? {
    guard
      let hole = loss.changes.first(where: {
        $0.file == sync.file && $0.cause == .syncFailed && $0.time <= start
      })
    else { return nil }
    let sentence =
      """
      \(head) had fsynced \(sync.quotedObject) by then, but had continued after a failed fsync of its write \
      at \(hole.time.seconds)\(tail). That left a hole at byte \(hole.range.lowerBound.grouped), \
      where recovery may have stopped.
      """
    return DiskAccount(
      sentences: [sentence],
      headline: "An acknowledged write was probably lost because a failed fsync was ignored. \(sentence)",
      brief: "\(disk.name) continued after a failed fsync of \(sync.object)")
  }

  func synced(by sync: NodeDisk.Sync) -> DiskAccount {
    let sentence =
      """
      \(head) had fsynced \(sync.quotedObject) by then\(tail). The power loss discarded nothing that \
      \(disk.name) wrote for this operation. If that fsync included the value, the bug is in recovery \
      or replication.
      """
    let cause = "An acknowledged write was probably lost in recovery or replication, not on the disk."
    return DiskAccount(sentences: [sentence], headline: "\(cause) \(sentence)", namesChange: false)
  }

  /// The account if nothing was synced before the answer; nil if the node may have lost the value in another way.
  func inMemory(_ faults: [FaultInterval], isStrict: Bool) -> DiskAccount? {
    // A kill before the loss of power has emptied the memory already.
    let isKilled = faults.contains {
      $0.fault.endsNodes && $0.start >= start && $0.start < loss.time && $0.record.victims.contains(disk.name)
    }
    let unsynced = FileLoss.all(of: loss).filter { !$0.isTextLog && $0.changes.contains { $0.time >= start } }
    guard !isKilled, unsynced.allSatisfy({ disk.isSideFile($0.file, at: loss.time) }) else { return nil }
    if let sync = laterSync {
      let sentence =
        """
        \(head) had not fsynced anything for this operation by then\(tail). \(disk.name) fsynced \
        \(sync.quotedObject) later, at \(sync.end.seconds), and no lost write appears to contain the value. \
        Either the value was still only in memory, where a process crash would also lose it, or \
        recovery or replication dropped it.
        """
      let cause = "A write was probably acknowledged before it was durable."
      return DiskAccount(sentences: [sentence], headline: "\(cause) \(sentence)", namesChange: false)
    }
    // After some seconds Linux writes by itself what nobody syncs.
    let isSure = unsynced.isEmpty && (isStrict || loss.time - start < .seconds(5))
    let subject = isOwn ? "The value" : "If \(disk.name) had the value, it"
    let sentence = """
      \(head) had no pending disk write for this operation\(tail). \(subject) was \
      \(isSure ? "" : "probably ")only in memory, so a process crash would also lose it.
      """
    let cause =
      "An acknowledged write was \(isOwn && isSure ? "" : "probably ")only in memory at a power loss."
    return DiskAccount(
      sentences: [sentence], headline: "\(cause) \(sentence)",
      brief: isOwn && isSure ? "\(disk.name) had the value only in memory" : nil,
      namesChange: false)
  }
}
