package import EddyHistory
import EddyNetwork
package import EddyTiming
package import EddyTraffic
package import EddyVerdicts

/// The events of a run on lanes, in an order that is consistent with happens-before.
///
/// An event happens before another if it is earlier on the same lane, or if it sends a message that the other
/// receives, or through a chain of such steps (Lamport, "Time, Clocks, and the Ordering of Events in a
/// Distributed System", 1978). At one instant a lane receives before it sends, because a send usually is the
/// response to a receipt, unless the order of the messages shows that the receipt came later.
///
/// Only the initializer changes a trace.
package final class Trace {
  /// A process with totally ordered events: a node, a client, a service, or all clients of setup.
  package struct Lane {
    package enum Role: Hashable { case node, client, setup, service }

    package var role: Role
    package var name: String
    /// The node itself, or the node of a client; nil for other roles.
    package var node: String?
    /// The thread that runs a client. A new client takes the place of one whose operation had an unknown outcome.
    package var thread: Int?
  }

  package struct Event {
    package enum Kind: Int {
      case receive, drop, log, complete, invoke, send

      /// The order of events at one instant and depth of a lane. A client's entries keep the order of the history: an
      /// operation that sends nothing may end at the instant at which it begins.
      fileprivate var rank: Int { (self == .invoke ? .complete : self).rawValue }
    }

    package var time: Instant
    /// The number of message steps between the beginning of the instant and the event.
    package var depth: Int
    package var kind: Kind
    package var lane: Int
    /// The index of the message, of the entry in the history, or of the mark, depending on the kind.
    package var subject: Int
  }

  @exclusivity(unchecked) package internal(set) var lanes: [Lane] = []
  /// The events, in an order consistent with happens-before.
  @exclusivity(unchecked) package internal(set) var events: [Event] = []
  /// By message: the index of its `send` event.
  @exclusivity(unchecked) package internal(set) var sends: [Int] = []
  /// By message: the indices of its `receive` and `drop` events.
  package private(set) var arrivals = Groups()
  /// The entries of the history that have events.
  package let entries: EntrySelection
  /// By index in the history: the event of a client's entry.
  package internal(set) var eventOfEntry: [Int: Int] = [:]
  /// By message: the lanes of sender and receiver.
  @exclusivity(unchecked) package internal(set) var links: [(from: Int, to: Int)] = []
  /// By index of an invocation in the history: the requests of its operation.
  package internal(set) var requests = Groups()
  package let calls: CallIndex
  /// By mark: whether it is one of so many plain log lines of its node that pictures leave them out.
  package private(set) var chatter: [Bool] = []

  /// With the marks of its record after the log lines.
  package let recording: Recording
  package let recordMarks: [RecordMark]
  package let legalAnswers: LegalAnswers
  @exclusivity(unchecked) private var laneOfName: [String: Int] = [:]
  /// By label of the history's entries: the lane of its client; nil if it names none.
  private var laneOfLabel: [Int?] = []
  /// By lane and time: the greatest depth of a receipt so far.
  @exclusivity(unchecked) private var receiveDepth: [LaneTime: Int] = [:]

  private struct LaneTime: Hashable {
    var lane: Int
    var time: Instant
  }

  /// - Parameter focus: The entries of the history that matter most, for a page, which does not draw all of a long
  ///   history; nil for all entries.
  /// - Complexity: O(n log n) in the number of events.
  package init(_ recording: Recording, around focus: [Int]? = nil) {
    var marked = recording
    recordMarks = recording.recordMarks
    if !recordMarks.isEmpty {
      marked.marks += recordMarks.map { LogLine(time: $0.time, node: $0.node, text: $0.label) }
    }
    self.recording = marked
    entries = EntrySelection(recording.history, around: focus)
    legalAnswers = LegalAnswers(recording.history)
    calls = CallIndex(recording.messages)
    openLanes()
    placeMessages()
    chatter = recording.chatter(links) + recordMarks.map { _ in false }
    placeOperations()
    placeLogs()
    order()
  }
}

// MARK: - Lanes

extension Trace {
  private func openLanes() {
    for name in recording.nodes {
      laneOfName[name] = lanes.count
      lanes.append(Lane(role: .node, name: name, node: name))
    }
    // A client has few labels but many operations.
    let history = recording.history
    laneOfLabel = history.entryLabels.map { _ in nil }
    var seen = ByteTable()
    for index in history.indices {
      let outline = history.outline(of: index)
      guard outline.isClient, laneOfLabel[outline.label] == nil,
        case .client(let process) = history.process(of: index), case let count = seen.count,
        history.entryLabels[outline.label].client != nil || seen.number(of: process, process >> 32) == count
      else { continue }
      let label = history.entryLabels[outline.label]
      let name = label.client ?? Self.name(of: process)
      let lane =
        laneOfName[name]
        ?? open(Lane(role: .client, name: name, node: label.node, thread: process % recording.concurrency))
      laneOfName[name] = lane
      if label.client != nil { laneOfLabel[outline.label] = lane }
    }
    if laneOfName.contains(where: { $0.key.hasPrefix("process ") }) { packThreads() }
  }

  /// Gives clients that are not numbered by threads, as the processes of scripts are not, the first thread that is free.
  private func packThreads() {
    var lives: [Int: Range<Int>] = [:]
    for index in recording.history.indices {
      guard let lane = lane(ofEntry: index), lanes[lane].role == .client else { continue }
      lives[lane] = (lives[lane]?.lowerBound ?? index)..<index + 1
    }
    let ordered = lives.sorted { $0.value.lowerBound < $1.value.lowerBound }
    var ends: [Int?: Int] = [:]
    let areApart = ordered.allSatisfy { lane, life in
      ends.updateValue(life.upperBound, forKey: lanes[lane].thread) ?? 0 <= life.lowerBound
    }
    guard !areApart else { return }
    var threads: [Int] = []
    for (lane, life) in ordered {
      let thread = threads.firstIndex { $0 <= life.lowerBound } ?? threads.count
      if thread == threads.count { threads.append(0) }
      (threads[thread], lanes[lane].thread) = (life.upperBound, thread)
    }
  }

  /// The name of a client that the history does not name.
  private static func name(of process: Int) -> String { "process \(process)" }

  private func open(_ lane: Lane) -> Int {
    lanes.append(lane)
    return lanes.count - 1
  }

  private func lane(of name: String, type: String) -> Int {
    if let lane = laneOfName[name] {
      // The client of a unit test sends `init` too.
      guard lanes[lane].role == .client, type == "init" || type == "init_ok" else { return lane }
      return self.lane(named: "setup", .setup)
    }
    // Clients without operations, which send `init` and the workload's setup, share a lane.
    let isClient = name.utf8.first == UInt8(ascii: "c") && Int(name.dropFirst()) != nil
    let lane = isClient ? self.lane(named: "setup", .setup) : self.lane(named: name, .service)
    laneOfName[name] = lane
    return lane
  }

  private func lane(named name: String, _ role: Lane.Role) -> Int {
    let lane = laneOfName[name] ?? open(Lane(role: role, name: name))
    laneOfName[name] = lane
    return lane
  }

  /// Whether a lane is one of clients, which have operations or send setup.
  package func isClient(_ lane: Int) -> Bool { lanes[lane].role == .client || lanes[lane].role == .setup }

  /// The lane of an entry of the history; nil for the nemesis.
  package func lane(ofEntry index: Int) -> Int? {
    let history = recording.history
    guard case .client(let process) = history.process(of: index) else { return nil }
    return laneOfLabel[history.outline(of: history.invocationIndex(of: index)).label]
      ?? laneOfName[Self.name(of: process)]
  }
}

// MARK: - Events

extension Trace {
  private func placeMessages() {
    events.reserveCapacity(recording.messages.count * 2 + entries.count)
    for (index, message) in recording.messages.enumerated() {
      let from = lane(of: message.source, type: message.type)
      let to = lane(of: message.destination, type: message.type)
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

  private func placeLogs() {
    for (index, line) in recording.marks.enumerated() {
      let depth = receiveDepth[LaneTime(lane: line.node, time: line.time)] ?? 0
      events.append(Event(time: line.time, depth: depth, kind: .log, lane: line.node, subject: index))
    }
  }

  private func order() {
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
  package enum Direction { case past, future }

  /// By event: whether it is in the causal past or future of one of `origins`, or is one of them.
  ///
  /// A single sweep: an event is in the past if the next event on its lane is, or if it sends a message that
  /// an event in the past receives; the future is symmetric. The setup lane combines several clients, so its
  /// order implies no causality. Drops are not observed by a process and are never inside.
  ///
  /// - Complexity: O(events).
  package func cone(_ direction: Direction, of origins: [Int]) -> [Bool] {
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
    // The late reply to an operation that timed out may arrive during the next one.
    return events[operation].lastIndex {
      $0.lane == client && $0.kind == .receive && sends[$0.subject] > operation.lowerBound
    }
    .map { sends[events[$0].subject] }
  }

  /// The events of the operation that has an entry of the history; nil if the trace has no such operation.
  package func events(ofOperation entry: Int) -> (invocation: Int, completion: Int?)? {
    let history = recording.history
    guard history.indices.contains(entry) else { return nil }
    let invocation = history.invocationIndex(of: entry)
    return eventOfEntry[invocation].map { ($0, history.partner(of: invocation).flatMap { eventOfEntry[$0] }) }
  }

  /// When the run was aborted, and a few words on why; nil if it was not.
  package var abort: (time: Instant, label: String)? {
    guard let reason = recording.abortReason else { return nil }
    let time = [recording.abortTime, events.last?.time].compactMap(\.self).max() ?? .zero
    return (time, "aborted: " + reason.firstUnquotedLine.shortened(to: 90))
  }

  /// The events of a message: its sending, then the arrivals and losses of its copies.
  package func events(of message: Int) -> [Int] { [sends[message]] + arrivals[message].map { Int($0) } }

  /// The event at which a message first arrived; nil if it did not.
  func arrival(of message: Int) -> Int? {
    arrivals[message].first { events[Int($0)].kind == .receive }.map { Int($0) }
  }
}
