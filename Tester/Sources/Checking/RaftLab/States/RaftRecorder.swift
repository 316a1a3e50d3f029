package import EddyHistory
package import EddyTiming

/// Turns the nodes' log lines into a ``RaftTrace`` while a run lasts, and knows which node leads.
package struct RaftRecorder {
  private struct Process {
    /// The other words that all of its lines with a role have had, such as the name of a thread.
    var prefixWords: Set<String>
    var fields = LoggedFields()
    var state = RaftState()
    var mainFields: Set<StateLine.Field> = []
    /// The term of its last line that was not doubtful.
    var certainTerm = 0
    /// The index of its last change.
    var lastChange: Int?
    var lastMessage: Instant?
  }

  package var trace: RaftTrace
  /// How often a node has become the leader.
  package private(set) var leaderCount = 0

  /// By node; nil until its current process has logged a role and a term.
  private var processes: [Process?]
  /// The nodes whose last role is `leader`, in the order of their last lines. Programs other than Raft log no term.
  private var claims: [(node: Int, term: Int?)] = []
  /// By term: the entries before that term in the log of its leader. Only for nodes that log `last` instead of `log`.
  private var prefixes: [Int: [LogPosition]] = [0: []]
  private var style = StateLineStyle()
  /// Whether the trace's ignored change has a role. Such a line is the most likely to be meant as a state line.
  private var hasIgnoredRole = false
  private var down: Set<Int> = []
  private var linkCounts: [Int: Int] = [:]
  /// What the trace may still take, in spans of logs. A state counts as ``stateWeight`` spans.
  private var room: Int

  private static let stateWeight = 8
  /// Later changes do not keep their text, which would take more memory than their states.
  private static let quotableChanges = 200_000
  /// A line and a message that are this close come from one handler.
  private static let handlerTime = Duration.microseconds(200)

  package init(nodes: [String], stateLimit: Int = 2_000_000) {
    trace = RaftTrace(nodes: nodes)
    processes = Array(repeating: nil, count: nodes.count)
    room = stateLimit * Self.stateWeight
  }

  /// The node that claims to lead the highest term. Of several such nodes, the last to say so.
  package var leader: Int? {
    let highest = claims.map { $0.term ?? 0 }.max()
    return claims.last { $0.term ?? 0 == highest }?.node
  }

  /// Takes a line of a node's log. Returns the events that it shows.
  package mutating func take(_ bytes: UnsafeRawBufferPointer, from node: Int, at time: Instant)
    -> [RaftTrigger]
  {
    guard let line = StateLine(bytes) else {
      noteOmission(in: bytes, of: node)
      return []
    }
    let old = processes[node]?.state
    let new = read(line, from: node, at: time) {
      String(decoding: bytes.prefix(1000), as: UTF8.self).visible(limit: 200)
    }
    let isUnreadable = trace.gap != nil && !line.isAmbiguous
    if new != nil || line[.role] != nil && (old == nil || isUnreadable) {
      noteRole(
        of: node, isLeader: new?.role ?? line.role == .leader,
        term: (new ?? old)?.term ?? line[.term].flatMap { Int($0) })
    }
    guard let state = new, state != old else { return [] }
    let text = trace.changes.count < Self.quotableChanges ? StateLine.text(of: bytes) : nil
    append(.state(state), of: node, at: time, line: text)
    // The line was printed before the node was killed.
    guard !down.contains(node) else {
      noteStop(of: node, at: time)
      return []
    }
    return RaftTrigger.allCases.filter { $0.occurs(from: old, to: state, on: node) }
  }

  /// Returns the node's state after a line; nil if the line is not a readable state line.
  private mutating func read(_ line: StateLine, from node: Int, at time: Instant, text: () -> String)
    -> RaftState?
  {
    guard processes[node] != nil || line.canStartState else { return nil }
    let words = line.otherWords
    let isFirst = processes[node] == nil
    var process = processes[node] ?? Process(prefixWords: words)
    let name = trace.nodes[node]
    let fields = line.mainFields
    let form = StateLineStyle.Form(
      fields: fields.union(process.mainFields), isComplete: fields.isSuperset(of: process.mainFields),
      words: words.subtracting(process.prefixWords).subtracting([name.lowercased()]))
    let old = process.fields
    var unreadable: LoggedFields.Unreadable?
    do {
      try process.fields.update(with: line, at: trace.isOrdered ? time : nil, nodes: trace.nodes)
    } catch {
      unreadable = error
    }
    let new: LoggedFields? = unreadable == nil ? process.fields : nil
    guard !line.isAmbiguous, line[.role] != nil || form.words.isEmpty,
      !describesPeer(process.fields.state, form, insteadOf: old.state),
      isFirst || !style.isDebugging(line, form, from: old, to: new)
    else {
      // Debug output often quotes a term, but seldom the other fields.
      guard !fields.isSubset(of: [.term]) else { return nil }
      trace.ignoredLine = trace.ignoredLine ?? text()
      let hasRole = line.role != nil
      if new?.state != old.state, trace.ignoredChange == nil || hasRole && !hasIgnoredRole {
        trace.ignoredChange = text()
        hasIgnoredRole = hasRole
      }
      return nil
    }
    if let unreadable {
      stop(
        because: "\(name) logged `\(text())`, but \(unreadable.field)= must be \(unreadable.expected)",
        cause: "\(name) \(unreadable.field) \(text().withoutQuantities)")
      return nil
    }
    if !isFirst { style.learn(line, form, from: old, to: process.fields) }
    if !form.isDoubtful, line[.role] != nil {
      process.prefixWords.formIntersection(words)
      process.mainFields = form.fields
    }
    if !form.isDoubtful, line[.term] != nil {
      let term = process.fields.state.term
      if term < old.state.term, term >= process.certainTerm { retractTerms(above: term, of: node) }
      process.certainTerm = term
    }
    if process.fields.hasSkippedState { trace.hasSkippedChecksums = true }
    process.state = process.fields.state
    if process.state.log == nil, let log = inferLog(from: process.fields, after: old.last) {
      process.state.log = log
      trace.hasInferredLogs = true
    }
    processes[node] = process
    return process.state
  }

  /// Whether a line names another node and has that node's role, as in `heartbeat from n1 role=leader term=3`.
  private func describesPeer(_ state: RaftState, _ form: StateLineStyle.Form, insteadOf old: RaftState)
    -> Bool
  {
    guard form.isDoubtful, state.role != .follower, state.role != old.role else { return false }
    return trace.nodes.indices.contains { peer in
      guard let other = processes[peer]?.state, form.words.contains(trace.nodes[peer].lowercased()) else {
        return false
      }
      return other.role == state.role && other.term == state.term
    }
  }

  /// Undoes the terms of a node's last, doubtful lines. They have turned out to quote messages, such as pre-votes.
  private mutating func retractTerms(above term: Int, of node: Int) {
    for index in trace.changes.indices.reversed() where trace.changes[index].node == node {
      guard var state = trace.changes[index].state, state.term > term else { return }
      state.term = term
      state.role = .follower
      state.vote = nil
      trace.changes[index].kind = .state(state)
    }
  }

  package mutating func noteStop(of node: Int, at time: Instant) {
    claims.removeAll { $0.node == node }
    down.insert(node)
    if !trace.changes.isEmpty { append(.stopped, of: node, at: time) }
  }

  package mutating func noteStart(of node: Int, at time: Instant) {
    guard down.remove(node) != nil || processes[node] != nil else { return }
    claims.removeAll { $0.node == node }
    processes[node] = nil
    if !trace.changes.isEmpty { append(.restarted, of: node, at: time) }
  }

  package mutating func noteMessage(from sender: Int, to receiver: Int, length: Int, at time: Instant) {
    processes[sender]?.lastMessage = time
    if let index = processes[sender]?.lastChange {
      if time - trace.changes[index].time <= Self.handlerTime {
        trace.changes[index].hasMessage = true
      } else if trace.changes[index].nextMessage == nil {
        trace.changes[index].nextMessage = time
      }
    }
    let link = sender * trace.nodes.count + receiver
    linkCounts[link, default: 0] += 1
    trace.usage.messages += 1
    trace.usage.bytes += length
    trace.usage.busiestLink = max(trace.usage.busiestLink, linkCounts[link, default: 0])
  }

  private mutating func noteRole(of node: Int, isLeader: Bool, term: Int?) {
    let wasLeader = leader == node
    claims.removeAll { $0.node == node || isLeader && $0.term == nil }
    guard isLeader, !down.contains(node) else { return }
    claims.append((node, term))
    if !wasLeader, leader == node { leaderCount += 1 }
  }

  /// Stops at the note that replaces the lines of a node that logs too much.
  private mutating func noteOmission(in line: UnsafeRawBufferPointer, of node: Int) {
    if processes[node] != nil, line.elementsEqual(LogLine.overflowNote.utf8) {
      stop(because: "\(trace.nodes[node]) logged so much at one time that Eddy dropped some lines")
    }
  }

  /// By Raft's Log Matching Property, a log that ends in some term is a prefix of the log of that term's leader.
  private mutating func inferLog(from fields: LoggedFields, after previous: LogPosition?) -> LogOutline? {
    guard let last = fields.last else { return nil }
    if fields.state.leads(last.term), prefixes[last.term] == nil, let previous {
      prefixes[last.term] = prefixes[previous.term].map { $0 + [previous] }
    }
    let log = prefixes[last.term].map { LogOutline(snapshot: fields.snapshot, ends: $0 + [last]) }
    return log?.last == last ? log : nil
  }

  private mutating func append(
    _ kind: RaftTrace.Change.Kind, of node: Int, at time: Instant, line: String? = nil
  ) {
    guard trace.gap == nil else { return }
    var change = RaftTrace.Change(time: time, node: node, kind: kind, line: line)
    room -= Self.stateWeight + (change.state?.log?.spans.count ?? 0)
    guard room >= 0 else {
      return stop(
        because: "the nodes logged more than \(trace.changes.count.counted("state"))", cause: "full")
    }
    if change.state != nil {
      let index = trace.changes.count
      processes[node]?.lastChange = index
      if let sent = processes[node]?.lastMessage { change.hasMessage = time - sent <= Self.handlerTime }
    }
    trace.changes.append(change)
  }

  /// Records no more states: with a state missing, the later states could seem to break a rule.
  package mutating func stop(because reason: String, cause: String? = nil) {
    guard trace.gap == nil else { return }
    trace.gap = reason
    trace.gapCause = cause
  }
}
