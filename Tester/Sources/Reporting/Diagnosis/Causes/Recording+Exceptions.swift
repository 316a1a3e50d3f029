import EddyHistory
import EddyTiming
import EddyVerdicts

extension Recording {
  typealias ExceptionReport = (sentence: String, isUncaught: Bool, isBeforeRestart: Bool)

  private struct Occurrence {
    let exception: LoggedException
    let node: Int
    let time: Instant?
    let isBeforeRestart: Bool

    var rank: (Int, Int, Instant) { (exception.isUncaught ? 0 : 1, isBeforeRestart ? 1 : 0, time ?? .zero) }
  }

  /// The earliest exception in the nodes' logs, with a sentence; nil if there is none. Those that ended a thread come first,
  /// and those whose node restarted before the failure come last.
  var exception: ExceptionReport? { exception(ignoring: []) }

  /// Like ``exception``, but without the handled exceptions that first occurred before the operations began.
  var exceptionAfterStartup: ExceptionReport? {
    exception(ignoring: Set(marks.lazy.filter { $0.time < .zero }.map(\.text)))
  }

  /// The last time that a node lost its memory and was started again.
  func lastRestart(of node: Int, before failure: Instant?) -> Instant? {
    var ends: [Instant] = history.faults.filter {
      $0.fault.endsNodes && $0.record.victims.contains(nodes[node])
    }
    .compactMap(\.end)
    for run in testRecord.endedServices where run.node == node {
      // The last lines of a process have the time of its exit.
      if case .restarted = run.ending { ends.append(run.end + .nanoseconds(1)) }
    }
    return ends.filter { $0 <= failure ?? $0 }.max()
  }

  private func occurrence(on node: Int, ignoring ignored: Set<String>) -> Occurrence? {
    let log: [String] = logs[node]
    let exceptions: [LoggedException] = LoggedException.all(in: log).filter {
      $0.isUncaught || $0.isSuspect && !ignored.contains(log[$0.line])
    }
    guard !exceptions.isEmpty else { return nil }
    let times: [Instant] = marks.filter { $0.node == node }.map(\.time)
    let restart: Instant? = lastRestart(of: node, before: recordMarks.first { $0.style == .failed }?.time)
    return exceptions.map { exception -> Occurrence in
      let time: Instant? = times.count == log.count ? times[exception.line] : nil
      let isBeforeRestart: Bool = if let time, let restart { time < restart } else { false }
      return Occurrence(exception: exception, node: node, time: time, isBeforeRestart: isBeforeRestart)
    }.min { $0.rank < $1.rank }
  }

  private func exception(ignoring ignored: Set<String>) -> ExceptionReport? {
    let found: [Occurrence] = logs.indices.prefix(nodes.count).compactMap {
      occurrence(on: $0, ignoring: ignored)
    }
    guard let first = found.min(by: { $0.rank < $1.rank }) else { return nil }
    let (exception, name) = (first.exception, nodes[first.node])
    let others: [String] = found.filter { $0.node != first.node && $0.exception.stack == exception.stack }
      .map { nodes[$0.node] }
    let subject = exception.isUncaught ? "A thread of \(name) died from an uncaught" : "\(name) logged an"
    let when: String = first.time.map { " at \($0.seconds)" } ?? ""
    let restart: String =
      first.isBeforeRestart ? " \(name) restarted later." : ""
    let also =
      others.isEmpty ? "" : " An exception with the same stack occurred on \(others.enumerated(limit: 4))."
    let summary = """
      \(subject) exception\(when), in \(exception.stack).\(restart)\(also) See line \(exception.line + 1) of \
      node-logs/\(name).log in the run's directory:
      """
    return (summary.quoting([exception.text]), exception.isUncaught, first.isBeforeRestart)
  }
}
