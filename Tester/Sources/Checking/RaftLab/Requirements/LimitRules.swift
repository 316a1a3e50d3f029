import EddyHistory
import EddyTiming
import EddyVerdicts
import EddyWire

/// The limits of `--raft` on messages, latency and size.
struct LimitRules {
  private static let messagesPerTimeout = 6.0
  private static let directoryLimit = 32 << 10
  private static let messagesPerOperation = 3.5
  private static let bytesPerOperation = 1000.0
  /// In election timeouts.
  private static let medianLatency = 0.5

  private let trace: RaftTrace
  private let history: History
  private let options: RaftLabOptions
  /// The time from when the first election has settled until the first fault; nil if there is no such time.
  private let settled: Range<Instant>?
  /// The operations that ran within ``settled``.
  private let operations: [OperationSpan]

  init(_ trace: RaftTrace, _ history: History, _ options: RaftLabOptions) {
    self.trace = trace
    self.history = history
    self.options = options
    let start = trace.changes.first { $0.state?.role == .leader }.map { $0.time + options.timeout * 3 }
    let end = history.faults.first?.start ?? trace.end
    let settled = start.flatMap { $0 < end ? $0..<end : nil }
    self.settled = settled
    operations = history.spans.filter { settled?.contains($0.start) == true && $0.end ?? trace.end <= end }
  }

  /// The measured values, for `results.json`.
  var statistics: JSONObject {
    var object = JSONObject()
    object["messages-per-operation"] = perOperation(trace.usage.messages).map { JSONValue($0) }
    object["bytes-per-operation"] = perOperation(trace.usage.bytes).map { JSONValue($0) }
    object["median-latency-ms"] = latency.map { JSONValue($0.milliseconds) }
    object["directory-bytes"] = trace.usage.directorySize.map { JSONValue($0) }
    return object
  }

  /// An item for each required limit that could not be checked.
  var gaps: [Evidence.Item] {
    let needs: [(RaftRequirement, isMet: Bool, String)] = [
      (.quiet, settled != nil, "a leader before the first fault"),
      (.answers, !operations.isEmpty, "a leader and client requests before the first fault"),
      (.efficient, !operations.isEmpty, "a leader and client requests before the first fault"),
      (.logFreeReads, readCount >= Self.fewestReads, "at least \(Self.fewestReads) successful reads"),
      (
        .smallDirectory, trace.usage.directorySize != nil,
        "eddy simulate, --bin, and {dir} among the program's arguments"
      ),
    ]
    return needs.filter { options.requires($0.0) }.map { requirement, isMet, need in
      Evidence.Item(
        .checker, "--raft \(requirement.rawValue)", count: isMet ? 1 : 0, need: .run,
        ifNever: "--raft \(requirement.rawValue) was not checked, because it needs \(need).")
    }
  }

  func check() throws(RaftFinding) {
    if options.requires(.answers) { try checkAnswers() }
    if options.requires(.quiet) { try checkQuiet() }
    if options.requires(.smallDirectory) { try checkDirectory() }
    if options.requires(.logFreeReads) { try checkReads() }
    if options.requires(.efficient) { try checkEfficiency() }
    if options.requires(.elections), trace.isOrdered {
      try TimeoutRule.check(trace, timeout: options.timeout)
    }
  }

  private func checkAnswers() throws(RaftFinding) {
    let legal = LegalAnswers(history)
    for (node, name) in trace.nodes.enumerated() {
      let requests = operations.filter { history[$0.invocation].node == name }
      let unanswered = requests.filter { $0.outcome != .ok && $0.completion.map(legal.contains) != true }
      guard unanswered.count * 100 > requests.count, let first = unanswered.first else { continue }
      let error = first.completion.flatMap(history.error) ?? OperationError(name: "net-timeout")
      let fate =
        error.name == "net-timeout"
        ? "got no reply" : "failed with `\(error.description.visible(limit: 200))`"
      let reply = history[first.completion ?? first.invocation]
      let defect: String = (error.text ?? error.name).visible(limit: 200)
      let mistake =
        "\(name) sent a malformed reply to a `\(reply.function)` at \(reply.time.seconds): \(defect)."
      let example = "The first such request arrived at \(first.start.seconds), and \(fate)."
      throw RaftFinding(
        "requests-unanswered",
        reply.isReplyMalformed ? mistake : nil,
        "\(name) did not complete \(unanswered.count) of its \(requests.count.counted("request")), although a leader had been elected and there was no fault.",
        reply.isReplyMalformed ? nil : example,
        question:
          reply.isReplyMalformed
          ? "Does the reply have exactly the fields of its type, even if a value is 0?"
          : "Does the leader reply when it applies an entry, and does a follower forward both the request and the reply?"
      ).at(first.end ?? first.start, on: node, in: trace).citing([first.completion ?? first.invocation])
    }
  }

  private func checkQuiet() throws(RaftFinding) {
    guard let settled else { return }
    let term = ClusterView(trace, at: settled.lowerBound).members.compactMap { $0.state?.term }.max() ?? 0
    if let change = trace.changes.first(where: { settled.contains($0.time) && $0.state?.term ?? 0 > term }) {
      throw RaftFinding(
        .needlessElection,
        "\(trace.nodes[change.node]) started an election at \(change.time.seconds), although a leader had been elected and there was no fault.",
        question:
          "Does the leader send heartbeats several times per election timeout, and does a heartbeat reset the follower's timer?"
      ).at(change.time, on: change.node, in: trace).resting(on: [change.node], at: change.time)
    }
    let rate = Double(trace.usage.busiestLink) / trace.end.inSeconds
    let limit = Self.messagesPerTimeout * 1000 / options.timeout.milliseconds
    guard rate > limit else { return }
    throw RaftFinding(
      .tooManyMessages,
      "A node sent another node \(rate.short(1)) messages per second, and the limit is \(limit.short(1)).",
      question:
        "How often does the leader send heartbeats, and does a reply to a heartbeat cause another message?")
  }

  private func checkDirectory() throws(RaftFinding) {
    guard let size = trace.usage.directorySize, size > Self.directoryLimit else { return }
    throw RaftFinding(
      .directoryTooLarge,
      "A node's directory held \(size.grouped) bytes at the end, and the limit is \(Self.directoryLimit.grouped).",
      question:
        "Does the node take snapshots, and then delete the entries and the older snapshots that it no longer needs?"
    )
  }

  private static let fewestReads = 50

  private var readCount: Int {
    options.requires(.logFreeReads)
      ? history.spans.count { $0.outcome == .ok && history[$0.invocation].isRead } : 0
  }

  private func checkReads() throws(RaftFinding) {
    let writes = history.spans.count { span in
      !history[span.invocation].isRead
        && span.completion.flatMap(history.error)?.name != "temporarily-unavailable"
    }
    let states = trace.changes.lazy.compactMap(\.state)
    let length = states.compactMap { $0.log?.last.index }.max() ?? 0
    let leaders = Set(states.filter { $0.role == .leader }.map(\.term)).count
    // A leader may append an empty entry, and a log may start with a sentinel.
    guard length > writes + trace.usage.retries + 2 * leaders + 1 else { return }
    throw RaftFinding(
      .readsInLog,
      "The log grew to \(length.grouped) entries for \(writes.counted("write")) and \(readCount.counted("read")).",
      question:
        "How can a leader confirm that it still leads, without appending an entry? See section 8 of the Raft paper."
    )
  }

  private func checkEfficiency() throws(RaftFinding) {
    if let messages = perOperation(trace.usage.messages), messages > Self.messagesPerOperation {
      throw RaftFinding(
        .tooManyMessages,
        "The nodes sent each other \(messages.short(2)) messages per operation, and the limit is \(Self.messagesPerOperation.shortest).",
        question: "Can one round of messages carry all requests that arrived since the previous round?")
    }
    if let bytes = perOperation(trace.usage.bytes), bytes > Self.bytesPerOperation {
      throw RaftFinding(
        .tooManyBytes,
        "The nodes sent each other \(bytes.short(0)) bytes per operation, and the limit is \(Self.bytesPerOperation.shortest).",
        question: "Does the leader send entries that a follower already has, or that are still in flight?")
    }
    guard let latency, latency > options.timeout * Self.medianLatency else { return }
    throw RaftFinding(
      .tooSlow,
      "The median latency was \(latency.short), and the limit is \((options.timeout * Self.medianLatency).short).",
      question: "Does a request wait for the next heartbeat, even if no round of messages is under way?")
  }

  private func perOperation(_ amount: Int) -> Double? {
    operations.isEmpty ? nil : Double(amount) / Double(history.invocationCount)
  }

  private var latency: Duration? {
    let latencies = operations.map { ($0.end ?? trace.end) - $0.start }.sorted()
    return latencies.isEmpty ? nil : latencies[latencies.count / 2]
  }
}
