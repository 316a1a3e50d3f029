package import EddyHistory
import EddyTiming
package import EddyVerdicts

/// Requires that a majority serves requests while it is cut off from the other nodes. A fixed leader is linearizable too.
package enum MajorityRule {
  /// Enough for several failed elections with the timeouts of Maelstrom's guide, which are 2 to 4 s.
  private static let patience: Duration = .seconds(25)

  /// O(faults · (faults + length of the history)).
  package static func anomalies(in history: History, nodes: [String], unchecked: inout [UncheckedRule])
    -> [Anomaly]
  {
    let faults = history.faults
    var examples: [Anomaly.Example] = []
    for fault in faults {
      guard let end = fault.end, end - fault.start >= patience,
        let members = majority(of: nodes, despite: fault.record.links)
      else { continue }
      let begun = faults.filter { $0.start < end }
      guard begun.count(where: { ($0.end ?? end) > fault.start }) == 1 else { continue }
      var attempts: [Operation] = []
      for entry in history.clientEntries where entry.kind != .invoke && entry.time <= end {
        let start = history.outline(of: history.invocationIndex(of: entry.index)).time
        if start > fault.start, members.contains(entry.node ?? "") { attempts.append(entry) }
      }
      // Followers may reject requests, so clients must have tried each node.
      let writes: [Operation] = attempts.filter { $0.function == "write" }
      let tried = Set(writes.compactMap(\.node))
      if attempts.contains(where: { $0.kind == .ok && $0.function != "read" }) { continue }
      guard tried.count == members.count, writes.count >= 10, let last = writes.last else {
        let reason = "too few writes reached the majority from \(fault.start.seconds) to \(end.seconds)"
        unchecked.append(UncheckedRule(name: "stuck-majority", reason: reason))
        continue
      }
      let others: [String] = nodes.filter { !members.contains($0) }
      let text = """
        From \(fault.start.seconds) to \(end.seconds), \(members.enumerated(limit: 4)) were a connected majority, but \
        none of their \(writes.count.grouped) writes succeeded. They must make progress without \
        \(others.enumerated(limit: 4)).
        """
      examples.append(Anomaly.Example(text, operations: [last.index]))
    }
    return Anomaly.group(
      "stuck-majority", .unavailable, examples,
      "During \(examples.count.grouped) partitions, the majority made no progress.", explain: { $0 })
  }

  /// A majority whose nodes hear each other and nobody else, so that no outsider can disturb its elections.
  private static func majority(of nodes: [String], despite links: CutLinks) -> [String]? {
    for isolation in links.isolated {
      let members: [String] = nodes.filter { !isolation.unheard.contains($0) }
      let alike: [String] = links.isolated.filter { $0.unheard == isolation.unheard }.map(\.node)
      if members.count * 2 > nodes.count, Set(alike) == Set(members) { return members }
    }
    return nil
  }
}
