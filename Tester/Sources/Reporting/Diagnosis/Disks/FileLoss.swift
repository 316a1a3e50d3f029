package import EddyHistory
import EddyTiming
import EddyTraffic
import EddyVerdicts

/// The changes to one file that a power loss discarded.
package struct FileLoss {
  package let file: String
  package let changes: [LostChange]

  /// The files of a loss: first those that the output mentions, then those that may be damaged or that lost most. Text logs
  /// and lock files come last.
  package static func all(of loss: NodeDisk.Loss, _ output: OutputHints = OutputHints()) -> [FileLoss] {
    let byFile = Dictionary(grouping: loss.changes, by: \.file)
    let files = loss.changes.map(\.file).uniqued().map { FileLoss(file: $0, changes: byFile[$0] ?? []) }
    let ranks = files.enumerated().map { index, file in
      let kind = file.isTextLog || file.isLock ? 2 : file.isDamaged ? 0 : 1
      return (-output.weight(of: file.file), kind, -file.changes.count, index)
    }
    return ranks.sorted(by: <).map { files[$0.3] }
  }

  /// Whether the name suggests a file that programs create again at each start.
  private var isLock: Bool {
    let words = (file.split(separator: "/").last ?? "").lowercased().split { !$0.isLetter }
    return words.contains { ["lock", "pid", "shm"].contains($0) }
  }

  /// Whether it may now have bytes that the program never wrote in this order.
  var isDamaged: Bool { changes.contains { $0.isTorn || $0.leavesZeros || $0.cause == .syncFailed } }

  /// Whether it is a log for people.
  var isTextLog: Bool {
    let written = changes.lazy.filter { !$0.bytes.isEmpty }.prefix(8)
    return written.contains(where: \.isLogLine) && written.allSatisfy(\.bytes.isText)
  }

  /// Such as "its creation and 3 writes (120 bytes)".
  package var what: String {
    changes.map(\.kind).uniqued().map { kind in
      let all = changes.filter { $0.kind == kind }
      let times = all.count > 1 ? " (\(all.count.grouped) times)" : ""
      // The lengths of a stored run may be anything.
      let bytes = all.reduce(0) { $0 + min($1.range.count, 1 << 40) }.counted("byte")
      return switch kind {
      case .write: "\(all.count.counted("write")) (\(bytes))"
      case .mappedWrite: "\(bytes) written through a memory map"
      case .resizing: all.count.counted("size change")
      case .creation: "its creation\(times)"
      case .renaming: "its rename\(all[0].formerName.map { " from \($0.asFileName)" } ?? "")\(times)"
      case .removal: "its deletion\(times)"
      }
    }.enumerated(limit: .max)
  }

  /// Such as "from 1.000 s to 4.200 s".
  package var when: String {
    let (first, last) = (changes.map(\.start).min()?.seconds ?? "", changes.map(\.time).max()?.seconds ?? "")
    return first == last ? "at \(first)" : "from \(first) to \(last)"
  }

  /// Such as "the file was not fsynced; a write was torn".
  package var why: String {
    let causes = changes.map { change in
      switch change.cause {
      case .unsynced where !change.isOfName: "the file was not fsynced"
      case .syncRunning: "an fsync was still running"
      case .syncFailed: "an fsync had failed"
      case .unsynced, .directoryUnsynced: "\(file.directoryInWords) was not fsynced"
      }
    }
    let results = [
      changes.contains(where: \.isTorn) ? "a write was torn" : nil,
      changes.contains(where: \.leavesZeros) ? "the file contains zeros instead of the data" : nil,
    ]
    return (causes.uniqued() + results.compactMap(\.self)).joined(separator: "; ")
  }

  /// All of it on a line.
  package var line: String { "\(file.asFileName): \(what), \(when); \(why)" }
}

extension LostChange {
  /// Whether it changes a directory.
  var isOfName: Bool { kind == .creation || kind == .renaming || kind == .removal }

  /// Whether its bytes look like lines for people: text with a time of day or with words, in a file that is named as a log.
  fileprivate var isLogLine: Bool {
    guard [".log", ".out", ".err", "LOG"].contains(where: file.hasSuffix), bytes.isText else { return false }
    let start: String = String(decoding: bytes.prefix(400), as: UTF8.self)
    return start.withoutIdentifiers.contains("#:#:#")
      || start.split(separator: " ").count { $0.count > 1 && $0.allSatisfy(\.isLetter) } >= 3
  }
}

extension NodeDisk {
  /// Lines on what may keep the node from working: its last losses of changes, a failed sync, a full disk.
  func troubles(_ output: OutputHints) -> [String] {
    var found: [(time: Instant, lines: [String])] = []
    let taking = losses.filter { $0.count > 0 }
    // A file may have been damaged by an earlier loss than the last.
    for loss in taking.suffix(2) {
      let files = FileLoss.all(of: loss, output)
      let limit = loss.time == taking.last?.time ? 4 : 2
      let rest = files.count > limit ? ["and changes to \((files.count - limit).counted("more file"))"] : []
      let lines = (files.prefix(limit).map(\.line) + rest).map { "  \($0)" }
      found.append(
        (
          loss.time,
          ["On \(name), \(loss.phrase), and its disk lost \(loss.count.counted("change")):"] + lines
        )
      )
    }
    if let loss = losses.last, loss.count == 0 {
      found.append((loss.time, ["On \(name), \(loss.phrase), with no unsynced changes."]))
    }
    if let sync = syncs.last(where: { $0.outcome == .failed }) {
      found.append(
        (sync.end, ["On \(name), an fsync of \(sync.quotedObject) failed at \(sync.end.seconds)."]))
    }
    if let full = fullPeriods.last {
      let period = "from \(full.lowerBound.seconds) to \(full.upperBound.seconds)"
      found.append((full.lowerBound, ["The disk of \(name) was full \(period)."]))
    }
    return found.indices.sorted { (found[$0].time, $0) < (found[$1].time, $1) }.flatMap { found[$0].lines }
  }
}

extension DiskRecord {
  /// Lines on what has happened to the disk of the first of some nodes that had trouble with it; nil if none had.
  package func troubles(of suspects: [String], among nodes: [String], _ output: OutputHints = OutputHints())
    -> String?
  {
    let disks = NodeDisk.all(in: self, of: nodes)
    return suspects.lazy.compactMap { name in disks.first { $0.name == name }?.troubles(output) }
      .first { !$0.isEmpty }?.joined(separator: "\n")
  }
}
