import EddyHistory
import EddyTiming

extension Recording {
  /// The most calls that are listed before a crash, and after the call whose change was lost.
  private static let callLimit: (last: Int, afterCulprit: Int) = (6, 2)

  /// Sentences on where a program was when a fault crashed it; nil unless the fault started at a call.
  ///
  /// - Parameters:
  ///   - disk: What the crash has discarded.
  ///   - namesFiles: Whether to add the files that a power loss has damaged.
  func lastCalls(before fault: FaultInterval, _ disk: DiskCause?, namesFiles: Bool) -> String? {
    guard fault.record.call != nil, let node = fault.record.victims.first.flatMap(nodes.firstIndex) else {
      return nil
    }
    var (calls, lost): (LastCalls?, [LostChange]) = (nil, [])
    for event in disks.events where event.node == node && event.time == fault.start {
      if case .crash(let found) = event.kind { calls = found }
      if case .loss(let changes, _) = event.kind { lost = changes }
    }
    guard let calls, !calls.made.isEmpty else { return nil }
    func quoted(_ call: String) -> String { "`\(call.visible(limit: 160))`" }
    let start: String = "The last \(calls.made.count == 1 ? "call" : "calls") of \(nodes[node])"
    let table: [String] = Self.table(of: calls.steps, lost: lost, culprit: disk?.decidingChange?.number)
    let list: String = calls.made.map(quoted).enumerated(limit: .max)
    let files: [String] = lost.map(\.file.quotedFileName).uniqued()
    let sentences: [String?] = [
      table.isEmpty ? "\(start) \(calls.made.count == 1 ? "was" : "were") \(list)." : nil,
      calls.next.map { "\(table.isEmpty ? "It" : nodes[node]) crashed before \(quoted($0))." },
      namesFiles && !files.isEmpty ? "It had not yet synced \(files.enumerated(limit: 3))." : nil,
      calls.isInSetup ? "This was its first start, so no data was at stake yet." : nil,
      Self.adviceToFlush(calls.steps, disk?.decidingChange),
      table.isEmpty ? nil : "\(start):".quoting(table),
    ]
    return sentences.compactMap(\.self).joined(separator: " ")
  }

  /// Nil unless the lost write directly follows an fsync of its file, which has just been opened or is about to be
  /// renamed. The program then meant that fsync to cover the write.
  private static func adviceToFlush(_ steps: [LastCalls.Step], _ change: LostChange?) -> String? {
    guard let change, let index = steps.lastIndex(where: { $0.lastChange < change.number }),
      index > 0, case let file = steps[index].call.trimmingPrefix("write of "),
      steps[index - 1].call == "fsync of \(file)"
    else { return nil }
    let isRenamed: Bool = steps[index...].contains { $0.call.hasPrefix("rename of \(file) to ") }
    guard isRenamed || index > 1 && steps[index - 2].call == "open of \(file)" else { return nil }
    return "The write came after the fsync, so flush the program's buffer first."
  }

  /// The last calls, and those around the deciding one. Empty if none of the calls has made a lost change.
  private static func table(of steps: [LastCalls.Step], lost: [LostChange], culprit: Int?) -> [String] {
    func step(of number: Int) -> Int? { steps.lastIndex { $0.lastChange < number } }
    var marks: [Int: String] = [:]
    // A write to a mapped file belongs to no call.
    for change in lost where change.kind != .mappedWrite {
      guard let index = step(of: change.number), marks[index] != "torn" else { continue }
      marks[index] = change.isTorn ? "torn" : "lost"
    }
    guard let anchor = culprit.flatMap(step) ?? marks.keys.min(), !marks.isEmpty else { return [] }
    let shown: [Int] = steps.indices.filter {
      $0 >= steps.count - callLimit.last || (anchor - 1...anchor + callLimit.afterCulprit).contains($0)
    }
    return shown.flatMap { (index: Int) -> [String] in
      let isAfterGap: Bool = index > shown[0] && !shown.contains(index - 1)
      return (isAfterGap ? ["      …"] : []) + [
        "\(marks[index] ?? "    ")  \(steps[index].call.visible(limit: 160))"
      ]
    }
  }
}
