import EddyHistory
import EddyNetwork
import EddyTiming

/// The events of a run on lanes, in an order that is consistent with happens-before.
///
/// An event happens before another if it is earlier on the same lane, or if it sends a message that the other
/// receives, or through a chain of such steps (Lamport, "Time, Clocks, and the Ordering of Events in a
/// Distributed System", 1978). At one instant a lane receives before it sends, because a send usually is the
/// response to a receipt, unless the order of the messages shows that the receipt came later.
struct Trace {
  /// A process with totally ordered events: a node, a client thread, a service, or all clients of setup.
  struct Lane {
    enum Role: Hashable { case node, client, setup, service }

    var role: Role
    var name: String
    /// The node itself, or the node of a client; nil for other roles.
    var node: String?
  }

  struct Event {
    enum Kind: Int {
      case receive, drop, log, complete, invoke, send

      /// The order of events at one instant and depth of a lane. A client's entries keep the order of the history: an
      /// operation that sends nothing may end at the instant at which it begins.
      fileprivate var rank: Int { (self == .invoke ? .complete : self).rawValue }
    }

    var time: Instant
    /// The number of message steps between the beginning of the instant and the event.
    var depth: Int
    var kind: Kind
    var lane: Int
    /// The index of the message, of the entry in the history, or of the mark, depending on the kind.
    var subject: Int
  }

  var lanes: [Lane] = []
  /// The events, in an order consistent with happens-before.
  var events: [Event] = []
  /// By message: the index of its `send` event.
  var sends: [Int] = []
  /// By message: the indices of its `receive` and `drop` events.
  private(set) var arrivals = Groups()
  /// The entries of the history that have events.
  let entries: EntrySelection
  /// By index in the history: the event of a client's entry.
  var eventOfEntry: [Int: Int] = [:]
  /// By message: the lanes of sender and receiver.
  var links: [(from: Int, to: Int)] = []

  let recording: Recording
  private var laneOfName: [String: Int] = [:]
  private var laneOfThread: [Int: Int] = [:]
  /// By lane and time: the greatest depth of a receipt so far.
  private var receiveDepth: [LaneTime: Int] = [:]

  /// When a client sends or receives a message.
  private struct MessageEvent {
    var time: Instant
    var depth: Int
  }

  private struct LaneTime: Hashable {
    var lane: Int
    var time: Instant
  }

  /// - Parameter focus: The entries of the history that matter most, for a page, which does not draw all of a long
  ///   history; nil for all entries.
  /// - Complexity: O(n log n) in the number of events.
  init(_ recording: Recording, around focus: [Int]? = nil) {
    self.recording = recording
    entries = EntrySelection(recording.history, around: focus)
    openLanes()
    placeMessages()
    placeOperations()
    placeLogs()
    order()
  }
}

// MARK: - Lanes

extension Trace {
  private mutating func openLanes() {
    for name in recording.nodes {
      laneOfName[name] = lanes.count
      lanes.append(Lane(role: .node, name: name, node: name))
    }
    // A client has few labels but many operations.
    var isKnown = recording.history.entryLabels.map { _ in false }
    let history = recording.history
    for index in history.indices {
      let outline = history.outline(of: index)
      guard outline.isClient, outline.kind == .invoke, !isKnown[outline.label] else { continue }
      let operation = history[index]
      isKnown[outline.label] = operation.client != nil
      guard case .client(let process) = operation.process else { continue }
      let thread = process % recording.concurrency
      let name = operation.client ?? "process \(thread)"
      let lane = laneOfThread[thread] ?? open(Lane(role: .client, name: name, node: operation.node))
      laneOfThread[thread] = lane
      laneOfName[name] = lane
    }
  }

  private mutating func open(_ lane: Lane) -> Int {
    lanes.append(lane)
    return lanes.count - 1
  }

  private mutating func lane(of name: String) -> Int {
    if let lane = laneOfName[name] { return lane }
    // Clients without operations, which send `init` and the workload's setup, share a lane.
    let isClient = name.utf8.first == UInt8(ascii: "c") && Int(name.dropFirst()) != nil
    let key = isClient ? "setup" : name
    let lane = laneOfName[key] ?? open(Lane(role: isClient ? .setup : .service, name: key))
    laneOfName[key] = lane
    laneOfName[name] = lane
    return lane
  }

  /// Whether a lane is one of clients, which have operations or send setup.
  func isClient(_ lane: Int) -> Bool { lanes[lane].role == .client || lanes[lane].role == .setup }

  /// The lane of an entry of the history; nil for the nemesis.
  func lane(of entry: Operation) -> Int? { lane(of: entry.process) }

  /// The lane of a client; nil for the nemesis.
  func lane(of process: Operation.Process) -> Int? {
    guard case .client(let process) = process else { return nil }
    return laneOfThread[process % recording.concurrency]
  }
}

// MARK: - Events

extension Trace {
  private mutating func placeMessages() {
    events.reserveCapacity(recording.messages.count * 2 + entries.count)
    for (index, message) in recording.messages.enumerated() {
      let (from, to) = (lane(of: message.source), lane(of: message.destination))
      links.append((from, to))
      let depth = receiveDepth[LaneTime(lane: from, time: message.sent)].map { $0 + 1 } ?? 0
      events.append(Event(time: message.sent, depth: depth, kind: .send, lane: from, subject: index))
      for time in message.received {
        let depth = time == message.sent ? depth + 1 : 0
        let laneTime = LaneTime(lane: to, time: time)
        receiveDepth[laneTime] = max(depth, receiveDepth[laneTime] ?? 0)
        events.append(Event(time: time, depth: depth, kind: .receive, lane: to, subject: index))
      }
      for drop in message.dropped {
        let depth = drop.time == message.sent ? depth + 1 : 0
        events.append(Event(time: drop.time, depth: depth, kind: .drop, lane: to, subject: index))
      }
    }
  }

  /// Gives an invocation the depth of its request and a completion that of its reply, because several
  /// operations may follow one another at one instant of virtual time.
  private mutating func placeOperations() {
    // By lane, in the order of time and depth.
    var (sends, receipts) = (lanes.map { _ in [MessageEvent]() }, lanes.map { _ in [MessageEvent]() })
    for event in events where lanes[event.lane].role == .client {
      let place = MessageEvent(time: event.time, depth: event.depth)
      if event.kind == .send { sends[event.lane].append(place) }
      if event.kind == .receive { receipts[event.lane].append(place) }
    }
    for lane in lanes.indices {
      sends[lane].sort { ($0.time, $0.depth) < ($1.time, $1.depth) }
      receipts[lane].sort { ($0.time, $0.depth) < ($1.time, $1.depth) }
    }
    var last: [Int: (time: Instant, depth: Int)] = [:]
    for index in entries {
      let entry = recording.history.outline(of: index)
      guard entry.isClient, let lane = lane(of: recording.history.process(of: index)) else { continue }
      let reached = last[lane].flatMap { $0.time == entry.time ? $0.depth : nil } ?? 0
      let beside = entry.kind == .invoke ? sends[lane] : receipts[lane]
      let next = beside.partitioningIndex { ($0.time, $0.depth) >= (entry.time, reached) }
      let depth = next < beside.count && beside[next].time == entry.time ? beside[next].depth : reached
      last[lane] = (entry.time, depth)
      events.append(
        Event(
          time: entry.time, depth: depth, kind: entry.kind == .invoke ? .invoke : .complete, lane: lane,
          subject: index))
    }
  }

  private mutating func placeLogs() {
    for (index, line) in recording.marks.enumerated() {
      let depth = receiveDepth[LaneTime(lane: line.node, time: line.time)] ?? 0
      events.append(Event(time: line.time, depth: depth, kind: .log, lane: line.node, subject: index))
    }
  }

  private mutating func order() {
    receiveDepth = [:]
    events.sort { a, b in
      (a.time, a.depth, a.kind.rank, a.lane, a.subject) < (b.time, b.depth, b.kind.rank, b.lane, b.subject)
    }
    sends = Array(repeating: 0, count: recording.messages.count)
    eventOfEntry.reserveCapacity(entries.count)
    var arrived: [(Int, Int)] = []
    for (index, event) in events.enumerated() {
      switch event.kind {
      case .send: sends[event.subject] = index
      case .invoke, .complete: eventOfEntry[event.subject] = index
      case .receive, .drop: arrived.append((event.subject, index))
      case .log: break
      }
    }
    arrivals = Groups(count: recording.messages.count, arrived)
  }
}

extension Trace {
  /// The causal past or the causal future.
  enum Direction { case past, future }

  /// By event: whether it is in the causal past or future of one of `origins`, or is one of them.
  ///
  /// A single sweep: an event is in the past if the next event on its lane is, or if it sends a message that
  /// an event in the past receives; the future is symmetric. The setup lane combines several clients, so its
  /// order implies no causality. Drops are not observed by a process and are never inside.
  ///
  /// - Complexity: O(events).
  func cone(_ direction: Direction, of origins: [Int]) -> [Bool] {
    var isInside = Array(repeating: false, count: events.count)
    for origin in origins { isInside[origin] = true }
    var isLaneInside = Array(repeating: false, count: lanes.count)
    let order = direction == .past ? Array(events.indices.reversed()) : Array(events.indices)
    for index in order {
      let event = events[index]
      if event.kind == .drop { continue }
      let isOrdered = lanes[event.lane].role != .setup
      if isOrdered, isLaneInside[event.lane] { isInside[index] = true }
      switch (direction, event.kind) {
      case (.past, .send):
        if arrivals[event.subject].contains(where: { isInside[Int($0)] && events[Int($0)].kind == .receive })
        {
          isInside[index] = true
        }
      case (.future, .receive):
        if isInside[sends[event.subject]] { isInside[index] = true }
      default: break
      }
      if isInside[index] { isLaneInside[event.lane] = true }
    }
    return isInside
  }
}

extension Trace {
  /// A client's operation as its node saw it.
  struct Exchange {
    var node: String
    /// The event of the invocation.
    var invocation: Int
    /// The event at which the node sends the reply; nil if none arrived.
    var answer: Int?
  }

  /// The exchange of the operation that has an entry of the history; nil if the entry is no client's.
  func exchange(of entry: Int) -> Exchange? {
    let history = recording.history
    guard history.indices.contains(entry), history[entry].isClient else { return nil }
    let entry = history[entry]
    let invocation = entry.kind == .invoke ? entry : history.invocation(of: entry) ?? entry
    guard let node = entry.node, let start = eventOfEntry[invocation.index] else { return nil }
    let completion = history.completion(of: invocation).flatMap { eventOfEntry[$0.index] }
    return Exchange(node: node, invocation: start, answer: completion.flatMap { answer(start..<$0) })
  }

  /// The event at which a node sends the reply to an operation, which lasts for these events; nil without a reply.
  private func answer(_ operation: Range<Int>) -> Int? {
    let client = events[operation.lowerBound].lane
    return events[operation].lastIndex { $0.lane == client && $0.kind == .receive }
      .map { sends[events[$0].subject] }
  }

  /// The events of a message: its sending, then the arrivals and losses of its copies.
  func events(of message: Int) -> [Int] { [sends[message]] + arrivals[message].map { Int($0) } }

  /// The event at which a message first arrived; nil if it did not.
  func arrival(of message: Int) -> Int? {
    arrivals[message].first { events[Int($0)].kind == .receive }.map { Int($0) }
  }
}
