package import EddyNetwork
package import EddyRecords
package import EddyTiming

/// The events of a run on lanes, in an order that is consistent with happens-before.
///
/// An event happens before another if it is earlier on the same lane, or if it sends a message that the other
/// receives, or through a chain of such steps (Lamport, "Time, Clocks, and the Ordering of Events in a
/// Distributed System", 1978). At one instant a lane receives before it sends, because a send usually is the
/// response to a receipt, unless the order of the messages shows that the receipt came later.
///
/// Only the initializer changes a timeline.
package final class Timeline {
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
  /// By mark: whether it is one of so many plain log lines of its node that pictures leave them out.
  package private(set) var chatter: [Bool] = []

  /// The names of the nodes, whose lanes come first.
  package let nodes: [String]
  package let history: History
  package let legalAnswers: LegalAnswers
  /// In the order of their sends.
  package let messages: [MessageRecord]
  /// The log lines, and after them the labels of the entries that a ``DiagramLayer`` draws.
  package let marks: [LogLine]
  package let logLineCount: Int
  @exclusivity(unchecked) private var laneOfName: [String: Int] = [:]
  /// By label of the history's entries: the lane of its client; nil if it names none.
  private var laneOfLabel: [Int?] = []
  /// By lane and time: the greatest depth of a receipt so far.
  @exclusivity(unchecked) private var receiveDepth: [LaneTime: Int] = [:]

  private struct LaneTime: Hashable {
    var lane: Int
    var time: Instant
  }

  /// - Parameters:
  ///   - concurrency: The number of client threads. Thread `p % concurrency` runs process `p`.
  ///   - labels: Events other than log lines, such as failed assertions.
  ///   - focus: The entries of the history that matter most, for a report, which does not draw all of a long history;
  ///     nil for all entries.
  /// - Complexity: O(n log n) in the number of events.
  package init(
    nodes: [String], concurrency: Int = 1, history: History, messages: [MessageRecord], log: [LogLine],
    labels: [LogLine] = [], around focus: [Int]? = nil
  ) {
    self.nodes = nodes
    self.history = history
    self.messages = messages
    marks = labels.isEmpty ? log : log + labels
    logLineCount = log.count
    entries = EntrySelection(history, around: focus)
    legalAnswers = LegalAnswers(history)
    openLanes(concurrency: concurrency)
    placeMessages()
    chatter = findChatter(in: log) + labels.map { _ in false }
    placeOperations()
    placeLogs()
    order()
  }
}

// MARK: - Lanes

extension Timeline {
  private func openLanes(concurrency: Int) {
    for name in nodes {
      laneOfName[name] = lanes.count
      lanes.append(Lane(role: .node, name: name, node: name))
    }
    // A client has few labels but many operations.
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
        ?? open(Lane(role: .client, name: name, node: label.node, thread: process % concurrency))
      laneOfName[name] = lane
      if label.client != nil { laneOfLabel[outline.label] = lane }
    }
    if laneOfName.contains(where: { $0.key.hasPrefix("process ") }) { packThreads() }
  }

  /// Gives clients that are not numbered by threads, as the processes of scripts are not, the first thread that is free.
  private func packThreads() {
    var lives: [Int: Range<Int>] = [:]
    for index in history.indices {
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
    guard case .client(let process) = history.process(of: index) else { return nil }
    return laneOfLabel[history.outline(of: history.invocationIndex(of: index)).label]
      ?? laneOfName[Self.name(of: process)]
  }
}

// MARK: - Events

extension Timeline {
  private func placeMessages() {
    events.reserveCapacity(messages.count * 2 + entries.count)
    for (index, message) in messages.enumerated() {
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
    for (index, line) in marks.enumerated() {
      let depth = receiveDepth[LaneTime(lane: line.node, time: line.time)] ?? 0
      events.append(Event(time: line.time, depth: depth, kind: .log, lane: line.node, subject: index))
    }
  }

  private func order() {
    receiveDepth = [:]
    events.sort { a, b in
      (a.time, a.depth, a.kind.rank, a.lane, a.subject) < (b.time, b.depth, b.kind.rank, b.lane, b.subject)
    }
    sends = Array(repeating: 0, count: messages.count)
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
    arrivals = Groups(count: messages.count, arrived)
  }
}

extension Timeline {
  /// The events of a message: its sending, then the arrivals and losses of its copies.
  package func events(of message: Int) -> [Int] { [sends[message]] + arrivals[message].map { Int($0) } }

  /// Whether an event is one of the labels, and no log line.
  package func isLabel(_ event: Int) -> Bool {
    events[event].kind == .log && events[event].subject >= logLineCount
  }

  /// Whether a message belongs to the setup, which in virtual time may end at the instant when operations begin.
  package func isSetup(_ message: Int) -> Bool {
    messages[message].sent <= .zero && !history.isEmpty
      && (lanes[links[message].from].role == .setup || lanes[links[message].to].role == .setup)
  }
}
