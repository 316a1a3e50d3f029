import EddyHistory
import EddyTiming
import EddyVerdicts

/// Tells a broken rule from state lines that came too late to show that the rule held. The verdict is the same.
struct LateLines {
  /// What some nodes had not logged when a leader relied on it.
  enum Missing {
    case vote(candidate: Int, term: Int)
    case entry(LogPosition)

    fileprivate func isShown(by state: RaftState?) -> Bool {
      guard let state else { return false }
      switch self {
      case .vote(let candidate, let term): return state.term == term && state.vote == .node(candidate)
      case .entry(let entry): return state.log?.contains(entry) == true
      }
    }

    fileprivate var words: String {
      switch self {
      case .vote(_, let term): "its vote of term \(term)"
      case .entry(let entry): "entry \(entry.index)"
      }
    }
  }

  let trace: RaftTrace

  /// A handler prints a few lines, and a buffer of 4 KiB holds dozens.
  private static let linesPerBuffer = 20
  /// Fewer lines show no habit.
  private static let fewestLines = 50
  private static let shortestPeriod = Duration.milliseconds(20)

  /// The finding, with any signs that its lines were late.
  func explaining(_ finding: RaftFinding) -> RaftFinding {
    guard trace.isOrdered, finding.dependsOnTimes, let moment = finding.moment else { return finding }
    var finding = finding
    if let sentence = trace.nodes.indices.lazy.compactMap({ buffering(on: $0) }).first {
      finding.facts = [sentence, "According to these lines, \(finding.facts[0])"]
      finding.question = "Does the node flush standard error after each state line?"
      return finding
    }
    guard let (missing, nodes, needed) = finding.shortfall, let index = moment.change else {
      return explainingIntervals(finding)
    }
    let suspects = nodes.compactMap { suspect($0, missing, after: index) }
    guard suspects.count >= needed, let first = suspects.first(where: { $0.sign != nil }) ?? suspects.first
    else { return explainingIntervals(finding) }
    let next = trace.changes[first.line]
    let name = trace.nodes[next.node]
    let question = "Does a node store and print every change before it replies?"
    finding.lines.append(first.line)
    if let sign = first.sign {
      finding.facts = [
        "A state line of \(name) came late: it logged \(missing.words) only at \(next.time.seconds), \(sign).",
        "According to the lines until then, \(finding.facts[0])",
      ]
      finding.question = question
    } else {
      finding.facts.append(
        "\(name) had sent a message since its last state line, and its next line has \(missing.words), so that line could also be late."
      )
      finding.question = "\(question) \(finding.question)"
    }
    return finding
  }

  /// With lines at intervals, even a follower can log a commit before its leader logs the entry.
  private func explainingIntervals(_ finding: RaftFinding) -> RaftFinding {
    guard finding.name == "committed-without-majority", isPeriodic else { return finding }
    var result = finding
    result.facts = [
      "The nodes print their state lines only at intervals.",
      "According to these lines, \(finding.facts[0])",
    ]
    result.question = "Does a node print every change before it sends its messages?"
    return result
  }

  private func buffering(on node: Int) -> String? {
    let times: [Instant] = trace.changes.filter { $0.node == node && $0.state != nil }.map(\.time)
    guard let first = times.first, times.count >= Set(times).count * Self.linesPerBuffer else { return nil }
    let count = times.prefix { $0 == first }.count
    guard count >= Self.linesPerBuffer else { return nil }
    return
      "The first \(count) state lines of \(trace.nodes[node]) all arrived at \(first.seconds), as with a buffered standard error."
  }

  /// A node's next line, if it has what was missing and the node may have replied before it.
  ///
  /// A leader that counts wrongly leaves the same pattern, so only a further sign puts the blame on the line.
  private func suspect(_ node: Int, _ missing: Missing, after index: Int) -> (line: Int, sign: String?)? {
    let time = trace.changes[index].time
    guard let next = trace.changes[index...].firstIndex(where: { $0.node == node }),
      let last = trace.lastLine(of: node, at: time, among: index)
    else { return nil }
    let nextTime = trace.changes[next].time
    let batch = trace.changes[next...].prefix { $0.time == nextTime }.filter { $0.node == node }
    guard batch.contains(where: { missing.isShown(by: $0.state) }),
      let line = trace.lastLine(of: node, at: nextTime)
    else { return nil }
    let previous = trace.changes[last]
    let hasSent = previous.nextMessage.map { $0 <= time } ?? false
    guard hasSent || previous.hasMessage else { return nil }
    if case .entry = missing {
      if omitsAppends(node) { return (line, "and it never prints a line when only its log has grown") }
      if isPeriodic { return (line, "and it prints only at intervals") }
    }
    guard hasSent else { return nil }
    return (line, trace.changes[line].hasMessage ? nil : "after it had sent its messages")
  }

  private func omitsAppends(_ node: Int) -> Bool {
    // A leader that commits each entry at once gives its followers no such line to print.
    let hasUncommitted = trace.changes.contains { change in
      guard let state = change.state, let log = state.log else { return false }
      return log.last.index > state.committedIndex
    }
    let states: [RaftState] = trace.changes.filter { $0.node == node }.compactMap(\.state)
    guard hasUncommitted, trace.changes.count >= Self.fewestLines else { return false }
    return !zip(states, states.dropFirst()).contains { old, new in
      guard old.role == new.role, old.term == new.term else { return false }
      return old.commit == new.commit && old.log != new.log
    }
  }

  /// Whether no node ever printed two lines in quick succession, as a leader under load would.
  private var isPeriodic: Bool {
    var times: [Int: Instant] = [:]
    for change in trace.changes where change.state != nil {
      if let last = times.updateValue(change.time, forKey: change.node),
        change.time - last < Self.shortestPeriod
      {
        return false
      }
    }
    return trace.changes.count >= Self.fewestLines
  }
}
