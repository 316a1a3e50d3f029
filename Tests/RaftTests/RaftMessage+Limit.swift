import EddyRaft

extension RaftMessage {
  /// The way in which the message breaks the promise of ``RaftOptions/messageLimit``; nil if it keeps it.
  func excess(over limit: Int) -> String? {
    func isTooLong(_ batch: Batch?) -> Bool {
      batch.map { $0.commands.count > 1 && weight($0) > limit } ?? false
    }
    func weight(_ batch: Batch?) -> Int { batch?.commands.reduce(0) { $0 + $1.count + 1 } ?? 0 }
    let isExceeded =
      switch body {
      case .append(let append):
        append.entries.count == 1
          ? isTooLong(append.entries[0].batch)
          : append.entries.reduce(0) { $0 + weight($1.batch) + 16 } > limit
      case .report(let report): isTooLong(report.batch)
      case .snapshot(let piece): piece.bytes.count > limit
      default: false
      }
    return isExceeded ? "a message has more than \(limit) bytes: \(line)" : nil
  }
}
