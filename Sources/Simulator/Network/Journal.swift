import EddyRecords
package import EddyTiming
package import EddyWire

/// A record of every message and what happened to it: the source of diagrams and of `messages.jsonl`.
///
/// The journal keeps the first and the last messages of a run, within a `Budget`, so that nodes that send
/// without end fill neither memory nor disk. It counts the messages in between by sender, receiver and type.
/// ``NetworkStatistics`` is exact in any case.
///
/// The first messages stay in memory or are streamed. A streamed message is returned by
/// `writeRecords` once it is complete, and then forgotten. The last messages always stay in memory,
/// because only the end of the run shows which they are.
package struct Journal: Sendable {
  /// Why a message was not delivered.
  package enum DropReason: String, Sendable, CaseIterable {
    /// A partition separates the receiver from the sender.
    case partition
    /// The message was lost at random.
    case loss
    /// The receiver was down.
    case down
    /// The run was told to drop this message; see `MessageChanges`.
    case request

    /// The reason for the parentheses in a sentence such as "The message was lost (packet loss)".
    package var words: String {
      switch self {
      case .partition: "partition"
      case .loss: "packet loss"
      case .down: "the node was down"
      case .request: "requested with --drop"
      }
    }
  }

  /// A kind of event.
  package enum Kind: Sendable, Hashable {
    /// The message was sent.
    case sent
    /// A copy was delivered.
    case received
    /// A copy was dropped.
    case dropped(DropReason)
  }

  /// An event in the life cycle of a message.
  package struct Event: Sendable {
    /// The time of the event.
    package var time: Instant
    /// The kind of event.
    package var kind: Kind
    /// Index into ``Journal/messages``.
    package var message: Int
  }

  /// A limit on the messages that a journal keeps.
  package struct Budget: Sendable {
    /// The largest number of messages between nodes and services. One from or to a client counts as four, because the
    /// history has it too.
    package var messages: Int
    /// The largest total length of the messages, in bytes.
    package var bytes: Int

    /// Creates a budget. Few runs exceed the default; one that does takes a few hundred MB of memory.
    package init(messages: Int = 400_000, bytes: Int = 256 << 20) {
      self.messages = messages
      self.bytes = bytes
    }

    /// What a message counts for in ``messages``.
    static func cost(ofMessageInvolvingClient involvesClient: Bool) -> Int { involvesClient ? 4 : 1 }

    /// A share of it.
    func divided(by divisor: Int) -> Budget {
      Budget(messages: max(1, messages / divisor), bytes: max(1, bytes / divisor))
    }
  }

  /// What consecutive messages take of the budget.
  private struct Size: Sendable {
    var (messages, cost, bytes) = (0, 0, 0)

    mutating func add(_ envelope: Network.Envelope) {
      messages += 1
      cost += Budget.cost(ofMessageInvolvingClient: envelope.involvesClient)
      bytes += envelope.line.count
    }

    func fills(_ budget: Budget) -> Bool { cost >= budget.messages || bytes >= budget.bytes }
  }

  let budget: Budget
  /// The first messages, up to half of the budget; empty if they are streamed.
  private var head: [Entry] = []
  /// The first messages if they are streamed, nil otherwise.
  private var stream: RecordStream?
  private var headSize = Size()
  /// The last messages. When the newest of them fill a quarter of the budget, the others are discarded.
  private var tail: [Entry] = []
  private var newest = Size()
  private var eventCount = 0
  /// The events since the last ``takeRecentEvents()``; nil if the caller does not ask for them.
  private var recent: [(event: Event, line: [UInt8])]?
  /// The number of messages sent so far.
  package private(set) var messageCount = 0
  /// A count of the messages that are left out.
  package private(set) var omitted = MessageTally()
  /// The number of messages sent by each node, by index. Shorter than the cluster if the last nodes have sent
  /// none.
  private(set) var nodeSendCounts: [Int] = []
  private var sharing = TextSharing()

  /// Creates an empty journal.
  ///
  /// - Parameters:
  ///   - budget: The limit on the messages kept.
  ///   - isStreamed: Whether `writeRecords` writes the first messages as they complete.
  ///   - keepsRecentEvents: Whether events are kept for ``takeRecentEvents()``, which the caller must then
  ///     call regularly.
  package init(budget: Budget = Budget(), isStreamed: Bool = false, keepsRecentEvents: Bool = false) {
    self.budget = budget
    stream = isStreamed ? RecordStream() : nil
    recent = keepsRecentEvents ? [] : nil
  }

  /// The number of the first message of ``tail``.
  private var tailStart: Int { headSize.messages + omitted.count }
}

// MARK: - Kept messages

extension Journal {
  /// The messages in memory, in the order of sending.
  package var messages: [Entry] { tail.isEmpty ? head : head + tail }

  /// The events of the messages in memory, in order. An event's `message` is an index into ``messages``. O(n log n).
  package var events: [Event] {
    var events: [(number: Int, event: Event)] = []
    for (index, entry) in messages.enumerated() {
      entry.forEachStamp { events.append(($0.number, Event(time: $0.time, kind: $0.kind, message: index))) }
    }
    return events.sorted { $0.number < $1.number }.map(\.event)
  }

  /// The records of the messages in memory, in the order of sending. Each is made when it is read. Times
  /// count from `origin`.
  package func records(since origin: Instant) -> some Sequence<MessageRecord> {
    let (head, tail) = (stream?.rest ?? head, tail)
    return (0..<head.count + tail.count).lazy.map {
      ($0 < head.count ? head[$0] : tail[$0 - head.count]).record(since: origin)
    }
  }

  /// Releases the messages in memory and their events. All counts stay as they are.
  ///
  /// No message may be sent or delivered afterwards.
  package mutating func releaseMessages() {
    (head, tail) = ([], [])
    if stream != nil { stream = RecordStream() }
  }

  /// The kind of a message; nil if the message is not in memory.
  func kind(of id: Int) -> MessageTally.Kind? {
    if id < headSize.messages { return stream == nil ? head[id].kind : stream?.kind(of: id) }
    return tail.indices.contains(id - tailStart) ? tail[id - tailStart].kind : nil
  }

  /// Removes and returns the events since the last call, in order, each with its message's line.
  package mutating func takeRecentEvents() -> [(event: Event, line: [UInt8])] {
    defer { if recent?.isEmpty == false { recent = [] } }
    return recent ?? []
  }

  /// Removes and returns the records that have completed since the last call. Times count from `origin`.
  package mutating func takeRecords(since origin: Instant) -> [MessageRecord] {
    stream?.takeCompleted(since: origin) ?? []
  }

  /// The same as ``takeRecords(since:)``, but writes the records as lines of `messages.jsonl`.
  package mutating func writeRecords(since origin: Instant, into writer: inout JSONWriter) {
    stream?.writeCompleted(since: origin, into: &writer)
  }
}

// MARK: - The network's side

extension Journal {
  /// Adds a message that is sent.
  ///
  /// - Parameters:
  ///   - kind: The message's kind, if the caller knows it without parsing the message.
  ///   - copies: The number of copies in flight; 1 for a message that is lost at once.
  mutating func sent(
    _ envelope: Network.Envelope, kind: MessageTally.Kind? = nil, copies: Int = 1, at now: Instant
  ) {
    let text = sharing.share(envelope.line) {
      let kind = kind ?? MessageTally.Kind(envelope.message)
      return .init(kind.source, kind.type)
    }
    messageCount += 1
    if case .node(let node) = envelope.source { countSend(of: node) }
    let entry = Entry(
      id: envelope.id, involvesClient: envelope.involvesClient, isFromOldState: envelope.isFromOldState,
      text: text, knownKind: kind, copies: copies, sent: stamp(.sent, of: envelope, at: now))
    guard headSize.fills(budget.divided(by: 2)) else {
      headSize.add(envelope)
      if stream == nil { head.append(entry) } else { stream?.open(entry) }
      return
    }
    if newest.fills(budget.divided(by: 4)) {
      for entry in tail.dropLast(newest.messages) { omitted.add(entry.kind) }
      tail.removeFirst(tail.count - newest.messages)
      newest = Size()
    }
    newest.add(envelope)
    tail.append(entry)
  }

  mutating func received(_ envelope: Network.Envelope, at now: Instant) {
    note(.received, of: envelope, at: now)
  }

  mutating func dropped(_ envelope: Network.Envelope, at now: Instant, because reason: DropReason) {
    note(.dropped(reason), of: envelope, at: now)
  }

  private mutating func countSend(of node: Int) {
    while nodeSendCounts.count <= node { nodeSendCounts.append(0) }
    nodeSendCounts[node] += 1
  }

  private mutating func note(_ kind: Kind, of envelope: Network.Envelope, at now: Instant) {
    let (id, stamp) = (envelope.id, stamp(kind, of: envelope, at: now))
    if id < head.count {
      head[id].note(stamp)
    } else if id < headSize.messages {
      stream?.note(stamp, of: id)
    } else if id >= tailStart {
      tail[id - tailStart].note(stamp)
    }
  }

  private mutating func stamp(_ kind: Kind, of envelope: Network.Envelope, at now: Instant) -> Stamp {
    recent?.append((Event(time: now, kind: kind, message: envelope.id), envelope.line))
    eventCount += 1
    return Stamp(time: now, number: eventCount, kind: kind)
  }
}
