import EddyHistory
import EddyNetwork
import EddyRaftLab
import EddyTiming
import EddyVerdicts

/// Relates the messages between nodes to the nodes' state changes.
///
/// Nodes choose their own message formats, so only times tell which message belongs to which change.
struct RaftTraffic {
  /// The number of messages that lead up to a moment: about two elections of five nodes.
  private static let leadUpLimit = 24

  private let trace: Trace
  private let handlerTime: Duration
  /// By node: the time of each change, and whether the node leads after the change.
  private var changes: [[(time: Instant, leads: Bool)]]
  /// By message: the message that its sender had just received; nil if a timer sent the message.
  private var prompts: [Int?]

  /// - Complexity: O(changes + events).
  init(_ trace: Trace) {
    self.trace = trace
    handlerTime = trace.recording.handlerTime
    let raft = trace.recording.raft
    changes = raft.nodes.map { _ in [] }
    var states = [RaftState?](repeating: nil, count: raft.nodes.count)
    for change in raft.changes where change.state != states[change.node] {
      states[change.node] = change.state
      changes[change.node].append((change.time, change.state?.role == .leader))
    }
    prompts = trace.sends.map { _ in nil }
    var receipts = [Trace.Event?](repeating: nil, count: trace.lanes.count)
    for event in trace.events {
      if event.kind == .receive { receipts[event.lane] = event }
      if event.kind == .send, let receipt = receipts[event.lane],
        event.time - receipt.time <= handlerTime
      {
        prompts[event.subject] = receipt.subject
      }
    }
  }

  /// By message: whether it is a heartbeat that changes nothing, or the reply to such a heartbeat.
  ///
  /// A heartbeat is a message that a leader's timer sends to another node. The first heartbeat that a link loses is
  /// not included, because it explains the next election.
  var idleHeartbeats: [Bool] {
    var isIdle = prompts.map { _ in false }
    var brokenLinks: Set<[Int]> = []
    for (index, message) in trace.recording.messages.enumerated() {
      let link = trace.links[index]
      let isQuiet = isBetweenNodes(index) && !changesState(index)
      if let prompt = prompts[index] {
        guard isIdle[prompt] else { continue }
        if isQuiet, isReply(index), prompts[prompt] == nil {
          isIdle[index] = true
        } else {
          // The heartbeat had an effect after all.
          isIdle[prompt] = false
          if let heartbeat = prompts[prompt] { isIdle[heartbeat] = false }
        }
      } else if isQuiet, leads(link.from, at: message.sent) {
        if message.dropped.isEmpty { brokenLinks.remove([link.from, link.to]) }
        isIdle[index] = message.dropped.isEmpty || !brokenLinks.insert([link.from, link.to]).inserted
      }
    }
    return isIdle
  }

  /// The last messages before a moment that belong to a state change, or without any the last messages between nodes.
  func messages(leadingTo moment: Anomaly.Moment) -> Set<Int> {
    let telling = lastMessages(until: moment.time) {
      changesState($0) || isReply($0) && prompts[$0].map(changesState) == true
    }
    let chosen = telling.isEmpty ? lastMessages(until: moment.time) { _ in true } : telling
    return chosen.union(chosen.filter(isReply).compactMap { prompts[$0] })
  }

  /// Messages count by their arrival, so that a late message is included. Repeated losses on a link count once.
  private func lastMessages(until time: Instant, where isIncluded: (Int) -> Bool) -> Set<Int> {
    var (chosen, losses): (Set<Int>, Set<[String]>) = ([], [])
    for event in trace.events[..<trace.events.partitioningIndex { $0.time > time }].reversed() {
      guard event.kind == .receive || event.kind == .drop, isBetweenNodes(event.subject),
        isIncluded(event.subject)
      else { continue }
      let message = trace.recording.messages[event.subject]
      if event.kind == .receive
        || losses.insert([message.source, message.destination, message.type]).inserted
      {
        chosen.insert(event.subject)
      }
      if chosen.count == Self.leadUpLimit { break }
    }
    return chosen
  }

  private func isBetweenNodes(_ message: Int) -> Bool {
    max(trace.links[message].from, trace.links[message].to) < changes.count
      && !Recording.isRoutine(trace.recording.messages[message].type)
  }

  private func isReply(_ message: Int) -> Bool {
    prompts[message].map { trace.links[$0].from } == trace.links[message].to
  }

  /// Whether the sender's state changed when it sent the message, or the receiver's when the message arrived.
  private func changesState(_ message: Int) -> Bool {
    trace.events(of: message).contains { index in
      let event = trace.events[index]
      let own = changes[event.lane]
      let next = own.partitioningIndex { $0.time >= event.time - handlerTime }
      return event.kind != .drop && next < own.count && own[next].time <= event.time + handlerTime
    }
  }

  private func leads(_ node: Int, at time: Instant) -> Bool {
    let raft = trace.recording.raft
    if raft.gap != nil, let last = raft.changes.last, time > last.time { return false }
    let count = changes[node].partitioningIndex { $0.time > time }
    return count > 0 && changes[node][count - 1].leads
  }
}

extension Recording {
  /// The longest time between a receipt, a state line and a send that count as the work of one handler.
  ///
  /// A handler may wait for a few fsyncs, such as those of a file and its directory. O(n log n) in the fsyncs.
  var handlerTime: Duration {
    let syncs = NodeDisk.all(in: disks, of: nodes).flatMap(\.syncs).map { $0.end - $0.start }.sorted()
    let work: Duration = raft.isOrdered ? .microseconds(100) : .milliseconds(2)
    return syncs.isEmpty ? work : work + syncs[syncs.count / 2] * 3
  }
}
