package import EddyHistory
package import EddyTiming
import EddyVerdicts
import EddyWire

/// A line of the merged log: a log line of a node, or something that happened between the lines.
package struct LogEntry {
  package enum Kind: String {
    case log, fault, disk, command, service, assertion, event, failure
  }

  package let time: Instant
  /// Nil for a fault, which can concern several nodes.
  package let node: Int?
  package let kind: Kind
  package let text: String
  package var isFailure = false
  /// The nodes that a fault concerns. Empty if it concerns all nodes.
  package var affected: [String] = []
  /// The number of the fault that starts or ends.
  package var fault: Int?
}

extension Recording {
  /// The logs of all nodes in the order of time, with the faults, test commands, assertions and events between the lines.
  ///
  /// At one instant, faults and starts come before log lines, and assertions and exits come after log lines.
  /// Calls of `eddy-ctl` come before the faults, and after the start of their command.
  ///
  /// - Complexity: O(n log n).
  package func mergedLog(failure: FailurePoint?) -> [LogEntry] {
    let records = recordMarks
    let lines = marks.map { LogEntry(time: $0.time, node: $0.node, kind: .log, text: $0.text) }
    let starts: [LogEntry] = records.filter { $0.style == .start }.map(entry)
    let actions: [LogEntry] = records.filter { isAction($0) }.map(entry)
    let actionTimes = Set<Instant>(actions.map { $0.time })
    var entries: [LogEntry] = starts.filter { actionTimes.contains($0.time) }
    entries += actions
    entries += faultEntries
    entries += starts.filter { !actionTimes.contains($0.time) }
    entries += lines
    entries += records.filter { $0.style != .start && !isAction($0) }.map(entry)
    if let failure, failure.kind == .raftState || !records.contains(where: { $0.style == .failed }) {
      let text = failure.isExit ? failure.label : "the anomaly shows in \(failure.label)"
      entries.append(
        LogEntry(time: failure.time, node: failure.node, kind: .failure, text: text, isFailure: true))
    }
    // The sort is stable.
    return entries.sorted { $0.time < $1.time }
  }

  /// The number of log lines whose time is not known.
  package var untimedLineCount: Int { max(0, logs.reduce(0) { $0 + $1.count } - marks.count) }

  /// Such as `partition a | b` or `kill db`.
  package func label(of fault: FaultInterval) -> String {
    let name = fault.fault.effect == .links ? fault.fault.rawValue : fault.record.title
    let source: String = fault.record.isByTest ? " (eddy-ctl)" : ""
    return "\(name) \(fault.record.scope(among: nodes))\(source)"
  }

  private func isAction(_ mark: RecordMark) -> Bool {
    guard case .observation(let index) = mark.entry else { return false }
    return testRecord.observations[index].action != nil
  }

  private var faultEntries: [LogEntry] {
    var entries: [LogEntry] = []
    for (fault, number) in zip(history.faults, faultNumbers) {
      let affected = fault.record.marks(among: nodes).map(\.node)
      for (time, verb) in [(fault.start, "starts"), (fault.end, "ends")] {
        guard let time else { continue }
        let text = "fault \(number) \(verb): \(label(of: fault))"
        entries.append(
          LogEntry(time: time, node: nil, kind: .fault, text: text, affected: affected, fault: number))
      }
    }
    for disk in NodeDisk.all(in: disks, of: nodes) {
      func add(_ text: String, at time: Instant) {
        entries.append(LogEntry(time: time, node: disk.node, kind: .disk, text: text))
      }
      for loss in disk.losses {
        let files = FileLoss.all(of: loss).map(\.file.asFileName)
        add(loss.label + (files.isEmpty ? "" : ": \(files.enumerated(limit: 4))"), at: loss.time)
      }
      for sync in disk.syncs where sync.outcome == .failed {
        add("an fsync of \(sync.object) failed", at: sync.end)
      }
      for period in disk.fullPeriods {
        add("the disk is full until \(period.upperBound.seconds)", at: period.lowerBound)
      }
    }
    return entries
  }

  private func entry(of mark: RecordMark) -> LogEntry {
    let kind: LogEntry.Kind
    var text = mark.label
    switch mark.entry {
    case .command: (kind, text) = (.command, mark.isOfSpan ? "test command \(text)" : text)
    case .endedService: kind = .service
    case .observation(let index):
      switch testRecord.observations[index].kind {
      case .event(Observation.actionName, _): kind = .event
      case .event(_, let value):
        (kind, text) = (.event, "event \(text) \(value.description.visible(limit: 300))")
      case .assertion(let assertion):
        let place =
          " (\(assertion.kind.rawValue)\(assertion.file.isEmpty ? "" : ", \(assertion.file):\(assertion.line)"))"
        let details = assertion.details.map(\.description).flatMap {
          ["null", "{}"].contains($0) ? nil : " \($0)"
        }
        (kind, text) = (.assertion, "assertion \(text)\((place + (details ?? "")).visible(limit: 400))")
      }
    }
    return LogEntry(
      time: mark.time, node: mark.node, kind: kind, text: text, isFailure: mark.style == .failed)
  }
}
