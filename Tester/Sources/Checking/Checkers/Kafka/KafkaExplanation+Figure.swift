import EddyHistory
import EddyVerdicts
import EddyWire

extension KafkaExplanation {
  /// The number of offsets shown on each side of those concerned.
  private static let margin = 3
  /// The maximum number of offsets.
  private static let offsetLimit = 16

  /// The key's log around a finding: which records are at which offsets, and what each operation that proves the
  /// finding sent there or saw there. Nil if no offset is known.
  var figure: Figure? {
    let own = finding.kind == .unseen || finding.kind == .lostWrite ? [finding.records[0]] : finding.records
    let concerned = Set(finding.offsets.isEmpty ? own.compactMap(log.onlyOffset) : finding.offsets)
    // Far apart, the offsets in question are shown without those between.
    let anchors = (finding.ends + concerned.sorted().prefix(Self.offsetLimit)).compactMap(log.index)
    let distances = (-Self.margin...Self.margin).sorted { abs($0) < abs($1) }
    let near = distances.flatMap { distance in anchors.map { $0 + distance } }.filter(
      log.entries.indices.contains)
    let shown = near.uniqued().prefix(Self.offsetLimit).sorted().map { log.entries[$0] }
    guard !shown.isEmpty else { return nil }
    var rows = [logRow(shown, concerned)]
    for index in cited.sorted() {
      if let row = row(of: index, finding.key, shown) { rows.append(row) }
    }
    return .matrix(
      Matrix(
        title: "The log of key \(key) by offset: \(finding.kind.rawValue)", columnName: "offset",
        columns: shown.map { "\($0.offset)" }, rows: rows,
        legend: [(.plain, "a record"), (.bad, "anomaly"), (.late, "skipped by this operation")]))
  }

  /// The records that all operations together saw at each offset. Several records at one offset are wrong.
  private func logRow(_ entries: [KafkaLog.Entry], _ concerned: Set<Int>) -> Matrix.Row {
    Matrix.Row(
      name: "in the log",
      cells: entries.map { entry in
        let records = entry.observations.map { excerpt($0.record) }
        return Matrix.Cell(
          records.joined(separator: " | "),
          records.count > 1 || concerned.contains(entry.offset) ? .bad : .plain)
      })
  }

  /// The records of the key that one operation sent or polled. A poll has skipped the offsets between them.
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
}
