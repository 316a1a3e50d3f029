import EddyHistory
import EddyVerdicts
import EddyWire

extension KafkaReport {
  /// The number of offsets shown on each side of those concerned.
  private static let margin = 3
  /// The maximum number of offsets.
  private static let offsetLimit = 16

  /// The key's log around a finding: which messages are at which offsets, and what each operation that proves the
  /// finding sent there or saw there. Nil if no offset is known.
  func figure(_ finding: KafkaFinding) -> Figure? {
    let log = analysis.logs[finding.key]
    let concerned = Set(finding.offsets + finding.records.compactMap { log.offset(of: $0) })
    let known = log.entries.map(\.offset)
    guard let first = concerned.min().flatMap({ least in known.firstIndex { $0 >= least } }),
      let last = concerned.max().flatMap({ most in known.lastIndex { $0 <= most } })
    else { return nil }
    let start = max(0, min(first, last) - Self.margin)
    let end = min(known.count, min(max(first, last) + Self.margin + 1, start + Self.offsetLimit))
    let shown = Array(log.entries[start..<end])
    var rows = [logRow(shown, concerned)]
    for index in finding.operations.prefix(6) {
      if let row = row(of: index, finding.key, shown) { rows.append(row) }
    }
    return .matrix(
      Matrix(
        title: "The log of key \(key(finding)) by offset: \(finding.kind.rawValue)", columnName: "offset",
        columns: shown.map { "\($0.offset)" }, rows: rows,
        legend: [(.plain, "a message"), (.bad, "what is wrong"), (.late, "passed over by this operation")]))
  }

  /// The messages that all operations together saw at each offset. Several messages at one offset are wrong.
  private func logRow(_ entries: [KafkaLog.Entry], _ concerned: Set<Int>) -> Matrix.Row {
    Matrix.Row(
      name: "in the log",
      cells: entries.map { entry in
        let messages = entry.observations.map { excerpt($0.record) }
        return Matrix.Cell(
          messages.joined(separator: " | "),
          messages.count > 1 || concerned.contains(entry.offset) ? .bad : .plain)
      })
  }

  /// The messages of the key that one operation sent or polled. A poll has passed over the offsets between them.
  private func row(of index: Int, _ key: Int, _ entries: [KafkaLog.Entry]) -> Matrix.Row? {
    let operation = analysis.history.operations[index]
    let sent = operation.writes.filter { analysis.history.records[$0.record].key == key }
    let polled = operation.reads.filter { $0.key == key }.flatMap(\.sightings)
    var recordAt: [Int: Int] = [:]
    for sighting in sent + polled {
      if let offset = sighting.offset { recordAt[offset] = sighting.record }
    }
    guard let least = recordAt.keys.min(), let most = recordAt.keys.max() else { return nil }
    let entry = history[operation.index]
    let cells = entries.map { each -> Matrix.Cell? in
      if let record = recordAt[each.offset] {
        return Matrix.Cell(excerpt(record), each.observations.count > 1 ? .bad : .plain)
      }
      return !polled.isEmpty && (least...most).contains(each.offset) ? Matrix.Cell("–", .late) : nil
    }
    guard cells.contains(where: { $0 != nil }) else { return nil }
    return Matrix.Row(
      name: "\(entry.function) \(entry.node.map { "on \($0) " } ?? "")(operation \(entry.index))",
      cells: cells)
  }

  private func excerpt(_ record: Int) -> String { analysis.history.records[record].message.excerpt }
}
