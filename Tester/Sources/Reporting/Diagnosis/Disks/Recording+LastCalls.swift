import EddyHistory
import EddyTiming

extension Recording {
  /// Sentences on where a program was when a fault crashed it; nil unless the fault started at a call.
  ///
  /// - Parameter namesFiles: Whether to add the files that a power loss has damaged.
  func lastCalls(before fault: FaultInterval, namesFiles: Bool) -> String? {
    guard fault.record.call != nil, let node = fault.record.victims.first.flatMap(nodes.firstIndex) else {
      return nil
    }
    var (calls, files): (LastCalls?, [String]) = (nil, [])
    for event in disks.events where event.node == node && event.time == fault.start {
      if case .crash(let found) = event.kind { calls = found }
      if case .loss(let changes, _) = event.kind { files = changes.map(\.file).uniqued() }
    }
    guard let calls, !calls.made.isEmpty else { return nil }
    func quoted(_ call: String) -> String { "`\(call.visible(limit: 160))`" }
    let list: String = calls.made.map(quoted).enumerated(limit: .max)
    let sentences: [String?] = [
      "The last \(calls.made.count == 1 ? "call" : "calls") of \(nodes[node]) \(calls.made.count == 1 ? "was" : "were") \(list).",
      calls.next.map { "It crashed before \(quoted($0))." },
      namesFiles && !files.isEmpty
        ? "It had not yet synced \(files.map(\.quotedFileName).enumerated(limit: 3))." : nil,
      calls.isInSetup ? "This was its first start, so no data was at stake yet." : nil,
    ]
    return sentences.compactMap(\.self).joined(separator: " ")
  }
}
