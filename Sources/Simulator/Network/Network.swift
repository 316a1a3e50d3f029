package import EddyRecords
package import EddyTiming
package import EddyWire

/// The network between nodes, services and clients: unordered, with latency and faults.
///
/// It follows Maelstrom's `src/maelstrom/net.clj`. A message between two nodes, or between a node and a
/// service, takes a latency that is drawn when it is sent; a message from or to a client takes none. A
/// partition drops a message at its receiver: when it is due, or with blocking delivery when the receiver
/// takes it (see `DeliveryOrder`). For nodes that are killed and started see `NodeAdmission`.
package struct Network {
  /// The latency of messages sent from now on.
  package var latency: Latency
  /// The current partition.
  package var partition: Partition
  /// The probability that a message between nodes is lost.
  package var loss = 0.0
  /// The probability that a message between nodes is delivered twice.
  package var duplication = 0.0
  /// The same two probabilities on the links that faults name.
  package var (linkLoss, linkDuplication) = (LinkShares(), LinkShares())
  /// The active `late` faults.
  package var lateness: [Lateness] = []
  /// The nodes whose messages from other nodes are kept until ``release(_:at:)``.
  package var heldNodes: Set<Int> = []
  package var heldLinks: [Partition] = []
  /// The changes to the delivery of single messages.
  package var changes = MessageChanges()
  /// The nodes whose messages, in both directions, never have a fate.
  package var spared: [MessageFate: Set<Int>] = [:]

  /// The queue that limits the network's capacity; nil for no limit.
  package var queue: SharedQueue?
  /// The queues that limit the bandwidth of each link; nil for no limit.
  package var links: LinkQueues?
  /// Nil except in a rerun with another timing.
  package var jitter: Jitter?

  /// Called when a fault may have affected a message.
  package var noteEffect: (NetworkEffect, Instant) -> Void = { _, _ in }
  /// Whether a loss or a duplication must hit the next message that it can, whatever its probability.
  package var isOwed: (NetworkEffect) -> Bool = { _ in false }
  /// The counts of messages so far.
  package private(set) var statistics = NetworkStatistics()
  /// The messages sent so far, with their events.
  package var journal = Journal()

  /// A factor on the latency of each link, `[sender][receiver]`; empty if all are 1.
  private var linkFactors: [[Double]] = []
  /// Which nodes are down or starting.
  private var admission = NodeAdmission()

  private var random: SeededGenerator
  private let deliveryOrder: DeliveryOrder
  /// Messages that will be delivered when they are due, independently of others.
  private var inFlight = TimerQueue<Envelope>()
  /// Messages that wait for a busy receiver, with blocking delivery.
  private var inboxes = Inboxes()
  /// By receiver, in the order of their arrival.
  private var held: [Int: [Envelope]] = [:]
  /// Messages that ``changes`` or a fault have delayed, ordered by the new time of their delivery.
  private var delayed = TimerQueue<Envelope>()
  /// Segments without an acknowledgement, on their way back to their senders.
  private var returned = TimerQueue<Envelope>()
  package private(set) var nextID = 0
  /// The number of ``SocketTransmission``s sent.
  package private(set) var transmissionCount = 0
  /// The amount of all messages in flight.
  package private(set) var load = NetworkLoad()

  /// Creates a network for `nodes` nodes, without faults.
  package init(
    nodes: Int, latency: Latency, deliveryOrder: DeliveryOrder = .independent, random: SeededGenerator
  ) {
    self.latency = latency
    self.deliveryOrder = deliveryOrder
    self.random = random
    partition = Partition(nodes: nodes)
  }

  /// The time of the next delivery; nil if no message is in flight. O(1).
  package var nextDeadline: Instant? {
    .earliest(
      .earliest(inFlight.nextDeadline, delayed.nextDeadline),
      .earliest(returned.nextDeadline, links?.waiting.nextDeadline))
  }

  /// Sends a message. O(log n) in the number of messages in flight.
  ///
  /// - Parameters:
  ///   - line: A valid message, without its newline.
  ///   - message: The parsed line, if the caller has it.
  ///   - source: The actual sender.
  ///   - destination: The receiver.
  ///   - isFromOldState: Whether it is a service's reply from an older state; see ``MessageRecord/isFromOldState``.
  ///   - now: The time on the driver's clock.
  package mutating func send(
    _ line: [UInt8], parsed message: Message? = nil, from source: Endpoint, to destination: Endpoint,
    isFromOldState: Bool = false, at now: Instant
  ) {
    // Nodes read the line. The parsed form is many times larger, so it is not kept for them.
    let envelope = Envelope(
      line: line, source: source, destination: destination,
      parsed: destination.isNode ? nil : message, isFromOldState: isFromOldState)
    send(envelope, message, message.map { MessageTally.Kind($0) }, at: now)
  }

  /// Sends a message whose kind the caller knows.
  package mutating func send(
    _ line: [UInt8], parsed message: Message? = nil, kind: MessageTally.Kind, from source: Endpoint,
    to destination: Endpoint, at now: Instant
  ) {
    let parsed = destination.isNode ? nil : message
    send(
      Envelope(line: line, source: source, destination: destination, parsed: parsed), message, kind, at: now)
  }

  private mutating func send(
    _ envelope: consuming Envelope, _ message: Message? = nil, _ kind: MessageTally.Kind? = nil,
    at now: Instant
  ) {
    envelope.id = nextID
    nextID += 1
    if !envelope.isSegment, case .node(let sender) = envelope.source, admission.isStarting(sender) {
      admission.noteRequest((message ?? envelope.message).id, by: sender)
    }
    statistics.sent(involvingClient: envelope.involvesClient)
    if envelope.source.isClient, case .node(let node) = envelope.destination {
      noteEffect(.request(to: node), now)
    }
    let departure: Instant = envelope.involvesClient ? now : links?.reserve(for: envelope, at: now) ?? now
    let (first, second) = drawDues(of: envelope, leaving: departure, at: now)
    journal.sent(envelope, kind: kind, copies: second == nil ? 1 : 2, at: now)
    guard let first else {
      noteEffect(.fate(.lost, on: envelope.link), now)
      journal.dropped(envelope, at: now, because: .loss)
      return returnToSender(envelope, at: now)
    }
    guard let second else { return carry(envelope, leaving: departure, due: first, at: now) }
    noteEffect(.fate(.duplicated, on: envelope.link), now)
    // Only one of two copies comes back.
    var duplicate = copy envelope
    duplicate.isLossy = true
    carry(envelope, leaving: departure, due: first, at: now)
    carry(duplicate, leaving: departure, due: second, at: now)
  }

  /// Draws the delivery time of a message, nil if it is lost, and of its duplicate, nil if there is none.
  private mutating func drawDues(of envelope: Envelope, leaving earliest: Instant, at now: Instant) -> (
    first: Instant?, second: Instant?
  ) {
    if envelope.involvesClient { return (now, nil) }
    let dequeued: Instant = max(queue?.enqueue(at: now) ?? now, earliest)
    let departure: Instant =
      jitter?.departure(from: envelope.source, at: dequeued, latency: latency) ?? dequeued
    let loss: Double = share(of: .lost, loss, linkLoss, for: envelope)
    if loss > 0, random.chance(loss) || isOwed(.fate(.lost, on: envelope.link)),
      !changes.deliveries.contains(envelope.id)
    {
      return (nil, nil)
    }
    let first = departure + drawLatency(envelope.source, envelope.destination)
    let duplication: Double = share(of: .duplicated, duplication, linkDuplication, for: envelope)
    let isDuplicated =
      duplication > 0 && (random.chance(duplication) || isOwed(.fate(.duplicated, on: envelope.link)))
    return (first, isDuplicated ? departure + drawLatency(envelope.source, envelope.destination) : nil)
  }

  /// A fault that names a link hits it even if its nodes are spared.
  private func share(of fate: MessageFate, _ all: Double, _ shares: LinkShares, for envelope: Envelope)
    -> Double
  {
    let general: Double = all > 0 && !isSpared(envelope, fate) ? all : 0
    guard shares.namesLinks, let link = envelope.link else { return general }
    return max(general, shares.named(link))
  }

  private func isSpared(_ envelope: Envelope, _ fate: MessageFate) -> Bool {
    spared[fate]?.contains { envelope.source == .node($0) || envelope.destination == .node($0) } ?? false
  }

  private mutating func carry(
    _ envelope: consuming Envelope, leaving departure: Instant, due: Instant, at now: Instant
  ) {
    load.add(envelope.line)
    // With blocking delivery, a receiver must not wait for a message that is still in the queue of one of its links.
    guard departure > now else { return launch(envelope, due: due, at: now) }
    links?.waiting.insert((envelope, due), at: departure)
  }

  private mutating func launch(_ envelope: consuming Envelope, due: Instant, at now: Instant) {
    if !lateness.isEmpty, let delay = drawLateness(of: envelope, at: now) {
      delayed.insert(envelope, at: due + delay)
      return
    }
    if deliveryOrder == .independent || envelope.isSegment {
      inFlight.insert(envelope, at: due)
      return
    }
    if admission.isDown(envelope.destination) {
      // The node's queue was discarded when it was killed.
      return drop(envelope, at: now, because: .down)
    }
    let inbox = inboxes.place(of: envelope.destination)
    if inboxes.all[inbox].isIdle && !isCut(envelope) {
      inboxes.all[inbox].taken = inFlight.insert(envelope, at: due)
    } else {
      inboxes.all[inbox].waiting.insert(envelope, at: due)
      takeNext(ofInbox: inbox, at: now)
    }
  }

  /// Assigns the first due message of an inbox to its receiver if that is free. Drops what a partition cuts off.
  private mutating func takeNext(ofInbox inbox: Int, at now: Instant) {
    while let (envelope, due) = inboxes.all[inbox].next() {
      if isCut(envelope) {
        drop(envelope, at: now, because: .partition)
      } else {
        inboxes.all[inbox].taken = inFlight.insert(envelope, at: max(due, now))
      }
    }
  }

  /// Drops a message in flight.
  private mutating func drop(_ envelope: Envelope, at now: Instant, because reason: Journal.DropReason) {
    if reason == .partition, case .node(let sender) = envelope.source,
      case .node(let receiver) = envelope.destination
    {
      noteEffect(.cut(from: sender, to: receiver), now)
    }
    load.remove(envelope.line)
    journal.dropped(envelope, at: now, because: reason)
    returnToSender(envelope, at: now)
  }

  /// A segment is for the node's host, which stays up when the node is only killed.
  private func isReceiverDown(_ envelope: Envelope) -> Bool {
    admission.isDown(envelope.destination)
      && (!envelope.isSegment || admission.isUnpowered(envelope.destination))
  }

  private func isCut(_ envelope: Envelope) -> Bool {
    guard case .node(let sender) = envelope.source, case .node(let receiver) = envelope.destination else {
      return false
    }
    return partition.drops(from: sender, to: receiver) && !changes.deliveries.contains(envelope.id)
  }

  private mutating func drawLatency(_ source: Endpoint, _ destination: Endpoint) -> Duration {
    let drawn = latency.draw(&random)
    guard !linkFactors.isEmpty, case .node(let sender) = source, case .node(let receiver) = destination else {
      return drawn
    }
    return .nanoseconds(Int(Double(drawn.nanoseconds) * linkFactors[sender][receiver]))
  }

  /// Gives each link and direction its own latency: multiplies drawn latencies by a factor between 1 −
  /// `spread` and 1 + `spread`.
  package mutating func spreadLinks(by spread: Double, _ random: inout SeededGenerator) {
    let nodes = partition.nodes
    linkFactors = (0..<nodes).map { _ in (0..<nodes).map { _ in 1 + spread * (2 * random.unit() - 1) } }
  }

  /// Removes and returns the next message that is due and not dropped; nil if there is none. O(log n).
  package mutating func deliver(at now: Instant) -> Envelope? {
    // Half of the calls find nothing in flight.
    if load.messages == 0, returned.isEmpty { return nil }
    while let (envelope, due) = links?.waiting.popDue(at: now)?.element {
      launch(envelope, due: due, at: now)
    }
    while let envelope = admission.takeReleased() ?? takeDelayed(at: now) ?? takeDue(at: now) {
      if !heldNodes.isEmpty || !heldLinks.isEmpty, hold(envelope, at: now) { continue }
      if !envelope.isSegment && admission.hold(envelope) || change(envelope, at: now) { continue }
      load.remove(envelope.line)
      statistics.received(involvingClient: envelope.involvesClient)
      journal.received(envelope, at: now)
      if envelope.isSegment { returnIfAnswerIsCut(envelope, at: now) }
      return envelope
    }
    return returned.popDue(at: now)?.element
  }

  /// Removes and returns the next due message whose receiver is up and not separated by a partition.
  private mutating func takeDue(at now: Instant) -> Envelope? {
    while let due = inFlight.popDue(at: now) {
      let envelope = due.element
      if deliveryOrder == .blocking, !envelope.isSegment {
        let inbox = inboxes.place(of: envelope.destination)
        inboxes.all[inbox].taken = nil
        takeNext(ofInbox: inbox, at: now)
      } else if isCut(envelope) {
        drop(envelope, at: now, because: .partition)
        continue
      }
      if isReceiverDown(envelope) {
        drop(envelope, at: now, because: .down)
        continue
      }
      return envelope
    }
    return nil
  }
}

extension Network.Envelope {
  /// Nil unless it is between two nodes.
  fileprivate var link: NodeLink? {
    guard case .node(let sender) = source, case .node(let receiver) = destination else { return nil }
    return NodeLink(from: sender, to: receiver)
  }
}

// MARK: - Segments

extension Network {
  /// - Parameter isLost: Whether it is dropped, without a retransmission.
  package mutating func transmit(_ transmission: SocketTransmission, isLost: Bool = false, at now: Instant) {
    // The count is part of a digest, which released versions computed without these.
    if !transmission.isDiscarded { transmissionCount += 1 }
    var envelope = Envelope(
      line: transmission.line, source: .node(transmission.source),
      destination: .node(transmission.destination))
    envelope.isSegment = true
    envelope.isLossy = transmission.isLossy
    envelope.packetLength = transmission.packetLength.map(Int32.init(clamping:))
    guard isLost else { return send(envelope, at: now) }
    envelope.id = nextID
    nextID += 1
    statistics.sent(involvingClient: false)
    journal.sent(envelope, at: now)
    journal.dropped(envelope, at: now, because: .loss)
  }

  private mutating func returnToSender(_ envelope: Envelope, at now: Instant) {
    guard envelope.isSegment, !envelope.isLossy else { return }
    var back = envelope
    back.destination = envelope.source
    returned.insert(back, at: now)
  }

  /// A segment that has arrived gets no acknowledgment if a partition lets nothing go the opposite way.
  private mutating func returnIfAnswerIsCut(_ envelope: Envelope, at now: Instant) {
    guard case .node(let sender) = envelope.source, case .node(let receiver) = envelope.destination,
      partition.drops(from: receiver, to: sender), !envelope.isLossy
    else { return }
    noteEffect(.cut(from: receiver, to: sender), now)
    returnToSender(envelope, at: now)
  }
}

// MARK: - Changes

extension Network {
  /// Drops or delays a message that would be delivered now, if ``changes`` say so. Returns whether they do.
  private mutating func change(_ envelope: Envelope, at now: Instant) -> Bool {
    if changes.drops.isEmpty && changes.delays.isEmpty { return false }
    if changes.drops.contains(envelope.id) {
      drop(envelope, at: now, because: .request)
      return true
    }
    guard !envelope.isDelayed, let delay = changes.delays[envelope.id] else { return false }
    var later = envelope
    later.isDelayed = true
    delayed.insert(later, at: now + delay)
    return true
  }

  /// Removes and returns the next delayed message that is due and that its receiver can receive.
  private mutating func takeDelayed(at now: Instant) -> Envelope? {
    while let envelope = delayed.popDue(at: now)?.element {
      if isCut(envelope) {
        drop(envelope, at: now, because: .partition)
      } else if isReceiverDown(envelope) {
        drop(envelope, at: now, because: .down)
      } else {
        return envelope
      }
    }
    return nil
  }

  /// Drops the delayed messages of a receiver that is killed. O(n log n) in the number of delayed messages.
  private mutating func dropDelayed(for receiver: Endpoint, at now: Instant) {
    var others = TimerQueue<Envelope>()
    while let due = delayed.nextDeadline, let envelope = delayed.popDue(at: due)?.element {
      if envelope.destination == receiver, !envelope.isSegment {
        drop(envelope, at: now, because: .down)
      } else {
        others.insert(envelope, at: due)
      }
    }
    delayed = others
  }
}

// MARK: - Late and held messages

extension Network {
  /// The additional latency of a message; nil if it is not late.
  private mutating func drawLateness(of envelope: Envelope, at now: Instant) -> Duration? {
    guard !envelope.involvesClient else { return nil }
    var total: Duration?
    for fault in lateness {
      let applies: Bool =
        fault.links.map { envelope.link.map($0.contains) ?? false } ?? !isSpared(envelope, .late)
      guard applies, random.chance(fault.share) else { continue }
      total = (total ?? .zero) + fault.delay.randomValue(&random)
      noteEffect(.late(fault), now)
    }
    return total
  }

  /// Keeps a message that would be delivered now, if its receiver is held. Returns whether it does.
  private mutating func hold(_ envelope: Envelope, at now: Instant) -> Bool {
    guard !envelope.wasHeld, let link = envelope.link, isHeld(link) else { return false }
    held[link.receiver, default: []].append(envelope)
    noteEffect(.held(link), now)
    return true
  }

  private func isHeld(_ link: NodeLink) -> Bool {
    heldNodes.contains(link.receiver) || heldLinks.contains { $0.contains(link) }
  }

  /// Delivers the messages that were kept for a node, except for those that another fault still holds.
  package mutating func release(_ node: Int, at now: Instant) {
    for var envelope in held.removeValue(forKey: node) ?? [] {
      if let link = envelope.link, isHeld(link) {
        held[node, default: []].append(envelope)
        continue
      }
      envelope.wasHeld = true
      delayed.insert(envelope, at: now)
    }
  }
}

// MARK: - Messages in flight

extension Network {
  /// Counts the messages in flight by sender, receiver and type. O(n) in their number.
  package func countInFlight() -> MessageTally {
    var tally = MessageTally()
    for envelope in inFlight.elementsInAnyOrder { tally.add(envelope.message) }
    for inbox in inboxes.all {
      for envelope in inbox.waiting.elementsInAnyOrder { tally.add(envelope.message) }
    }
    for envelope in delayed.elementsInAnyOrder { tally.add(envelope.message) }
    if let links {
      for (envelope, _) in links.waiting.elementsInAnyOrder { tally.add(envelope.message) }
    }
    for envelope in admission.waiting { tally.add(envelope.message) }
    return tally
  }
}

// MARK: - Nodes that are killed and started

extension Network {
  /// Marks a node as down and drops the messages that wait for it. O(n log n) in their number.
  package mutating func kill(_ node: Int, at now: Instant) {
    for envelope in admission.kill(node) { drop(envelope, at: now, because: .down) }
    guard deliveryOrder == .blocking else { return }
    let inbox = inboxes.place(of: .node(node))
    if let taken = inboxes.all[inbox].taken.take(), let envelope = inFlight.remove(taken) {
      drop(envelope, at: now, because: .down)
    }
    while let (envelope, _) = inboxes.all[inbox].first() {
      drop(envelope, at: now, because: .down)
    }
    dropDelayed(for: .node(node), at: now)
  }

  package func isDown(_ node: Int) -> Bool { admission.isDown(.node(node)) }

  /// Drops the segments for a node's host until the node is started.
  package mutating func cutPower(of node: Int) { admission.cutPower(of: node) }

  /// Marks a node as starting. Until it is admitted it receives only its `init` and the replies to its own
  /// requests; other messages are held.
  package mutating func start(_ node: Int) { admission.start(node) }

  /// Marks a node as initialized: it receives the messages held for it, and all later ones.
  package mutating func admit(_ node: Int) { admission.admit(node) }
}
