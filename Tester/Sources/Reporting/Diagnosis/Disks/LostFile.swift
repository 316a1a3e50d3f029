import EddyHistory
import EddyTiming
import EddyVerdicts

/// What one power loss discarded of one file on one node.
final class LostFile {
  let disk: NodeDisk
  let loss: NodeDisk.Loss
  let file: FileLoss
  /// A discarded change that contains one of the lost values.
  let changeWithValue: LostChange?
  /// The change that reruns have singled out.
  private var decidingChange: LostChange?

  /// The file of a change, in the same power loss as another file.
  convenience init(of change: LostChange, in other: LostFile) {
    let changes: [LostChange] = other.loss.changes.filter { $0.file == change.file }
    self.init(other.disk, other.loss, FileLoss(file: change.file, changes: changes), [])
    decidingChange = change
  }

  private init(_ disk: NodeDisk, _ loss: NodeDisk.Loss, _ file: FileLoss, _ values: [LostValue]) {
    (self.disk, self.loss, self.file) = (disk, loss, file)
    let sought: [LostValue] = values.filter { $0.span.contains(loss.time) }
    let changes: [LostChange] = file.changes.filter { !$0.isOfName } + file.changes.filter(\.isOfName)
    changeWithValue =
      file.isTextLog
      ? nil
      : changes.first { change in
        sought.contains { $0.isIn(change) && !$0.hasEarlierSuspect(than: change, in: loss) }
      }
  }

  /// The order only decides what a rerun tries first: the files with a lost value, and then the first ones of each loss.
  static func all(
    in record: DiskRecord, of nodes: [String], during span: ClosedRange<Instant>, seeking values: [LostValue],
    _ output: OutputHints = OutputHints()
  ) -> [LostFile] {
    var ranked: [(rank: [Int], file: LostFile)] = []
    for disk in NodeDisk.all(in: record, of: nodes) {
      for loss in disk.losses where span.contains(loss.time) {
        // A renamed file stands for its temporary name too.
        let formerNames: Set<String> = Set(loss.changes.compactMap(\.formerName))
        for (place, file) in FileLoss.all(of: loss, output).enumerated()
        where !formerNames.contains(file.file) || file.changes.contains(where: { $0.kind != .creation }) {
          let lost: LostFile = LostFile(disk, loss, file, values)
          let isOrigin: Bool = disk.name == values.first?.origin
          ranked.append(([lost.changeWithValue == nil ? 1 : 0, place, isOrigin ? 0 : 1, ranked.count], lost))
        }
      }
    }
    return ranked.sorted { $0.rank.lexicographicallyPrecedes($1.rank) }.map(\.file)
  }

  /// The change that shows the mistake. A failed fsync leaves a hole that can hide later writes.
  private var change: LostChange {
    let changes: [LostChange] = file.changes
    return decidingChange ?? changeWithValue ?? changes.first { $0.cause == .syncFailed } ?? changes.first {
      $0.cause == .directoryUnsynced
    }
      ?? changes.first { !$0.isOfName } ?? changes[0]
  }

  /// Whether the node had time to make the change durable, and synced nothing else that could hold a copy.
  var isNeglected: Bool {
    let others: [NodeDisk.Sync] = disk.syncs(from: .zero, to: loss.time).filter { $0.file != file.file }
    return change.cause != .syncRunning && change.time + .milliseconds(1) <= loss.time
      && (others.isEmpty || change.cause != .unsynced)
  }

  /// Such as "db did not fsync `/data/log`".
  private var mistake: String {
    let name: String = file.file.quotedFileName
    let object: String = change.isOfName ? "the directory of \(name)" : name
    return switch change.cause {
    case .syncFailed: "\(disk.name) did not rewrite \(object) after a failed fsync"
    case .syncRunning: "\(disk.name) did not finish the fsync of \(object)"
    case .unsynced, .directoryUnsynced: "\(disk.name) did not fsync \(object)"
    }
  }

  /// The mistake and the time of the power loss, without a final period.
  var clause: String {
    // Recovery must often cope with a leftover file, such as a lock, so an fsync need not be the fix.
    if change.kind == .removal {
      return
        "\(disk.name) had deleted \(file.file.quotedFileName), but the power loss at \(loss.time.seconds) restored it"
    }
    let damage: String = file.changes.contains(where: \.isTorn) ? ", which tore a write" : ""
    return "\(mistake) before the power loss at \(loss.time.seconds)\(damage)"
  }

  /// What the file lost, and its last fsync.
  var sentences: [String] {
    let lost: String =
      "On \(disk.name), \(loss.phrase), and \(file.file.quotedFileName) lost \(file.what), made \(file.when) (\(file.why))."
    guard !change.isOfName else { return [lost] }
    // A program that buffers its output may call fsync before the data reaches the file.
    if change.cause == .unsynced,
      let early = disk.syncs.last(where: {
        $0.outcome == .done && $0.end == change.start && !$0.file.hasSuffix("/")
      })
    {
      return [lost, "The lost write came right after an fsync of \(early.quotedObject) had ended."]
    }
    let hasFailed: Bool = change.cause == .syncFailed
    guard let sync = disk.lastSync(of: file.file, hasFailed ? .failed : .done, until: loss.time) else {
      return [lost]
    }
    return [
      lost,
      "\(hasFailed ? "An fsync of the file failed" : "\(disk.name) last fsynced the file") at \(sync.end.seconds).",
    ]
  }
}

extension LostValue {
  /// Whether a change only repeats the value after its acknowledgement, and a change of its own write was lost too.
  fileprivate func hasEarlierSuspect(than change: LostChange, in loss: NodeDisk.Loss) -> Bool {
    guard let written, change.start > written else { return false }
    return loss.changes.contains { $0.time >= span.lowerBound && $0.start <= written }
  }
}
