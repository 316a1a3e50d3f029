public import EddyHistory
public import EddyNetwork
public import EddyReport
public import EddyRun
import EddyTiming

extension Recording {
  /// Creates the recording of a run of real processes.
  ///
  /// - Parameters:
  ///   - run: The run.
  ///   - messages: The records that were streamed during the run.
  ///   - logs: The log lines of each node, in the order of the nodes.
  /// - Complexity: O(messages + log lines).
  public init(_ run: TestRun, messages: [MessageRecord], logs: [[String]]) {
    self.init(run, messages: messages, logs: logs, marks: LogText.marks(of: logs, origin: run.origin))
  }

  /// Creates the recording of a simulated run.
  ///
  /// - Parameters:
  ///   - run: The run.
  ///   - log: The nodes' log lines, in order.
  ///   - states: The nodes' states after each step that changed them.
  /// - Complexity: O(messages + log lines + states).
  public init(_ run: TestRun, log: [LogLine], states: RecordedStates = RecordedStates()) {
    let marks = log.map { line in
      LogLine(
        time: Instant(nanoseconds: (line.time - run.origin).nanoseconds), node: line.node, text: line.text)
    }
    self.init(
      run, messages: Array(run.network.journal.records(since: run.origin)),
      logs: log.byNode(of: run.options.nodes.count), marks: marks)
    self.states = states.records(since: run.origin)
    notes += states.omissions(since: run.origin)
  }

  private init(_ run: TestRun, messages: [MessageRecord], logs: [[String]], marks: [LogLine]) {
    self.init(
      nodes: run.options.nodes, concurrency: run.options.concurrency, history: run.history,
      messages: messages, logs: logs, marks: marks)
    let omission = run.network.journal.omission(nodes: run.options.nodes, operations: run.progress.invoked)
    notes = omission.map { [$0] } ?? []
    skippedFaults = run.options.skippedFaults
    injectedNumbers = run.faultNumbers
    evidence = run.recordedEvidence
    abortTime = run.abortTime
    abortCause = run.abortCause
    abortKind = run.failure?.cause.abortKind
    raft = run.raftTrace
    disks = run.disks.since(run.origin)
    testRecord = run.testRecord.since(run.origin)
  }
}

extension TestRun {
  /// When a failure ended the run, on the history's clock; nil if none did.
  var abortTime: Instant? {
    if case .failed = phase { Instant.zero + (now - origin) } else { nil }
  }

  var abortCause: AbortCause? {
    guard case .failed(let failure) = phase else { return nil }
    return AbortCause(
      node: failure.node, code: failure.termination?.code, signal: failure.termination?.signalNumber)
  }
}

extension RunFailure.Cause {
  fileprivate var abortKind: AbortKind {
    switch self {
    case .crashed, .ended, .closed, .noAnswer, .setupFailed: .nodeDown
    case .malformedLine, .additionalKey, .overlongLine, .unknownDestination, .unknownSource: .protocolError
    case .notStarted, .endlessExchange, .endlessTimers, .processes, .memory, .unreadInput, .messagesInFlight,
      .messageStorm, .log:
      .resource
    }
  }
}
