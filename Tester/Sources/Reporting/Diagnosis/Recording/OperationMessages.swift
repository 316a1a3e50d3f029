import EddyHistory
import EddyNetwork
import EddyTiming
import EddyTraffic
import EddyWire

/// The messages of one operation: its requests, what nodes and services sent because of them while it ran, what its
/// answer waited for, and the replies to all of these.
///
/// The causal future of a request would be all that its node does afterwards. So a message counts as caused by a receipt
/// only if it follows at once. If a node receives several messages at one instant, what it then sends belongs to each,
/// unless its values show that it belongs to another.
package struct OperationMessages {
  /// The indices of the messages.
  package private(set) var indices: Set<Int> = []

  /// The longest time from a receipt to a send that it causes, if the node received nothing at the instant of the send.
  fileprivate static let reaction = Duration.milliseconds(5)
  /// The number of messages after which a flood is not followed: no picture could show it.
  private static let floodLimit = 2000
  /// The same for sockets. Real servers talk all the time, so that after a few hops every segment follows from a receipt.
  private static let segmentLimit = 8
  /// The largest number of messages received at one instant whose values are compared.
  private static let batchLimit = 32

  private let trace: Trace
  private let client: Int
  /// The events from the invocation to the end of the completion's instant, or of the run.
  private let events: Range<Int>

  /// Nil if the entry of the history is not one of a client's operation that the trace has.
  ///
  /// - Complexity: O(events during the operation), and that of `CallIndex`.
  package init?(ofEntry entry: Int, in trace: Trace) {
    guard let span = trace.events(ofOperation: entry) else { return nil }
    self.trace = trace
    client = trace.events[span.invocation].lane
    let end = span.completion.map { last in
      trace.events.partitioningIndex { $0.time > trace.events[last].time }
    }
    events = span.invocation..<(end ?? trace.events.count)
    for request in trace.requests[trace.events[span.invocation].subject] { add(Int(request)) }
    followEffects(until: span.completion ?? .max)
    followWaits()
    let segments = indices.filter { trace.recording.messages[$0].isSegment }.sorted()
    let telling = segments.filter { !Recording.isRoutine(trace.recording.messages[$0].type) }
    indices.subtract(Set(segments).subtracting(telling.prefix(Self.segmentLimit)))
  }

  private mutating func add(_ message: Int) {
    indices.insert(message)
    indices.formUnion(trace.calls.replies(to: message))
  }

  // MARK: Effects

  private mutating func followEffects(until completion: Int) {
    var inboxes: [Int: Inbox] = [:]
    var lost: [Int: [(message: Int, content: JSONValue?)]] = [:]
    for index in events where indices.count < Self.floodLimit {
      let event = trace.events[index]
      if event.kind == .receive {
        // What follows a request that came after the operation's end is that request's.
        if index > completion, trace.isClient(trace.links[event.subject].from) { inboxes[event.lane] = nil }
        inboxes[event.lane, default: Inbox()].take(event, isOwn: indices.contains(event.subject))
      }
      guard event.kind == .send, !trace.isClient(event.lane) else { continue }
      let (message, receiver) = (event.subject, trace.links[event.subject].to)
      guard !trace.isClient(receiver) else {
        // What the client is sent without an `in_reply_to` that fits may be meant as the answer.
        if receiver == client, index < completion, trace.calls.request(of: message) == nil { add(message) }
        continue
      }
      let follows = inboxes[event.lane].map { self.follows(event, $0) } ?? false
      guard follows || repeats(message, lost[event.lane] ?? []), trace.calls.request(of: message) == nil
      else { continue }
      add(message)
      if follows, trace.arrival(of: message) == nil {
        lost[event.lane, default: []].append((message, content(of: message)))
      }
    }
  }

  /// What a lane has received.
  private struct Inbox {
    /// The last instant with receipts, and their messages.
    var time: Instant?
    var messages: [Int] = []
    /// The time of the last receipt of one of the operation's messages.
    var ownTime: Instant?

    mutating func take(_ receipt: Trace.Event, isOwn: Bool) {
      if time != receipt.time { messages.removeAll(keepingCapacity: true) }
      time = receipt.time
      messages.append(receipt.subject)
      if isOwn { ownTime = time }
    }
  }

  /// Whether a send follows from the receipt of one of the operation's messages.
  private func follows(_ send: Trace.Event, _ inbox: Inbox) -> Bool {
    guard let own = inbox.ownTime else { return false }
    guard inbox.time == send.time else { return send.time - own <= Self.reaction }
    return own == send.time && !belongsToAnother(send.subject, among: inbox.messages)
  }

  /// Whether a message repeats most of its values from a message that is not the operation's, and from each that is only
  /// a part of those, as a request that is forwarded does.
  private func belongsToAnother(_ message: Int, among received: [Int]) -> Bool {
    guard received.count <= Self.batchLimit, !received.allSatisfy(indices.contains) else { return false }
    let values = values(of: message)
    func shared(with other: Int) -> Set<String> {
      values.intersection(self.values(of: other).union([trace.recording.messages[other].source]))
    }
    let own = received.filter(indices.contains).map(shared)
    return received.lazy.filter { !indices.contains($0) }.map(shared).contains { other in
      other.count >= 2 && 2 * other.count > values.count && own.allSatisfy(other.isStrictSuperset)
    }
  }

  /// The numbers and strings in a message's body, without those of the protocol.
  private func values(of message: Int) -> Set<String> {
    func scalars(_ value: JSONValue) -> [String] {
      switch value {
      case .array(let elements): elements.flatMap(scalars)
      case .object(let members): members.map(\.value).flatMap(scalars)
      default: [value.text ?? value.description]
      }
    }
    guard case .object(var body) = content(of: message) else { return [] }
    for field in ["type", "in_reply_to"] { body[field] = nil }
    return Set(scalars(.object(body)))
  }

  /// Whether a message says again what a lost one said to the same receiver.
  private func repeats(_ message: Int, _ lost: [(message: Int, content: JSONValue?)]) -> Bool {
    let messages = trace.recording.messages
    let alike = lost.filter {
      trace.links[$0.message].to == trace.links[message].to
        && messages[$0.message].type == messages[message].type
    }
    guard !alike.isEmpty, let content = content(of: message) else { return false }
    return alike.contains { $0.content == content }
  }

  /// A message's body without its `msg_id`.
  private func content(of message: Int) -> JSONValue? {
    guard case .object(var body) = trace.recording.messages[message].parsed.body else { return nil }
    body["msg_id"] = nil
    return .object(body)
  }

  // MARK: Waits

  /// Adds the chains of messages that led to replies, such as calls that began with a timer or when a lock was free.
  private mutating func followWaits() {
    var open = indices.sorted().filter {
      trace.calls.request(of: $0) != nil || trace.links[$0].to == client
    }
    while let message = open.popLast(), indices.count < Self.floodLimit {
      guard let cause = cause(of: message) else { continue }
      for found in [cause, trace.calls.request(of: cause)].compactMap(\.self)
      where indices.insert(found).inserted {
        open.append(found)
      }
    }
  }

  /// The message between nodes or services upon whose receipt one was sent while the operation ran; nil if there is
  /// none, or if it may be one that is known.
  private func cause(of message: Int) -> Int? {
    let causes = trace.receipts(leadingTo: message).filter(events.contains).map { trace.events[$0].subject }
    guard events.contains(trace.sends[message]), let last = causes.first,
      !causes.contains(where: indices.contains)
    else { return nil }
    return trace.isClient(trace.links[last].from) ? nil : last
  }
}

extension Trace {
  /// The events of the receipts that a message was sent upon, the last one first: those of the latest instant at which
  /// its sender received any, unless that is too long ago.
  package func receipts(leadingTo message: Int) -> [Int] {
    let send = events[sends[message]]
    var found: [Int] = []
    for index in (0..<sends[message]).reversed() {
      let event = events[index]
      guard send.time - event.time <= OperationMessages.reaction,
        found.first.map({ events[$0].time == event.time }) ?? true
      else { break }
      if event.kind == .receive, event.lane == send.lane { found.append(index) }
    }
    return found
  }
}
