import EddyTiming

/// Schedules rounds down the tree, batches up the tree, and the parent's answer, with one timer each.
///
/// It contains times only. The caller knows which peers lack entries and how long messages take. The three
/// are one schedule because each is planned from the times of the others.
struct RoundSchedule {
  /// The action that is due for a round or a batch.
  enum Action: Equatable {
    /// Nothing: a timer is already set, or an awaited answer comes first.
    case none
    /// Send it now.
    case send
    /// Set the timer.
    case wait(until: Instant)
  }

  /// A round's announcement of the next one.
  struct Announcement: Equatable {
    /// The time until the next round.
    var next: Duration
    /// Whether the next round comes with or without entries: a keepalive.
    var isKeepalivePromised: Bool
    /// Whether this round was due; false for an early one.
    var isDue = true
  }

  /// The parent's answer that this node awaits.
  struct Answer: Equatable {
    var deadline: AnswerDeadline
    /// The stamp of the message that asked for an immediate answer; nil if there was none.
    var askedAt: Timestamp?
  }

  /// The time between two rounds on an overloaded network, at most.
  private static let longestInterval = Duration.seconds(2)

  private let options: Gossip.Options

  // Down, at a root.
  /// The send time of the latest round that was due; early rounds do not count.
  private(set) var lastRound: Instant?
  /// The send time of the latest round of any kind.
  private var lastSent: Instant?
  /// The time from that due round to the next: the window, or longer on an overloaded network.
  private var interval = Duration.zero
  private(set) var roundDue: Instant?

  // Down, at a child.
  /// The time at which the parent's next round is due.
  private(set) var nextFromParent: Instant?
  /// The time before that round at which a batch must arrive at the parent, which passes it up in turn.
  private(set) var batchOffset = Duration.zero
  /// The time at which to send the children the entries that arrived outside of rounds; nil if there are none.
  private var passDownDue: Instant?
  /// Whether this node's latest round promised another one.
  private(set) var isKeepalivePromised = false

  // Up.
  private(set) var batchDue: Instant?
  private(set) var answer: Answer?
  /// Whether this node has entries that are late, because a node has lost its parent or found a new one.
  var hasUrgentEntries = false

  init(_ options: Gossip.Options) { self.options = options }
}

// MARK: - Rounds of a root

extension RoundSchedule {
  /// Plans a round because there is something to send: at once, or a window after the latest round. Urgent
  /// entries leave earlier.
  mutating func planRound(at now: Instant) -> Action {
    var due = nextRound ?? now
    if hasUrgentEntries { due = min(due, urgentDue(after: lastSent, at: now)) }
    if let roundDue, roundDue <= due { return .none }
    guard due > now else {
      roundDue = nil
      return .send
    }
    roundDue = due
    return .wait(until: due)
  }

  /// The time at which the round after the latest is due; nil if there was none.
  var nextRound: Instant? { lastRound.map { $0 + interval } }

  /// The time at which to send urgent entries, after the `latest` message that could have carried them. Others
  /// that become urgent at the same moment go with them, and there is at most one such message per tick.
  func urgentDue(after latest: Instant?, at now: Instant) -> Instant {
    max(now + options.gatheringDelay, (latest ?? .zero) + options.tick)
  }

  /// Notes that the round's timer has fired.
  mutating func takeRoundTimer() { roundDue = nil }

  /// A root's announcement in the round that it sends now. An early round does not postpone the next one, for
  /// which batches are in transit.
  ///
  /// - Parameters:
  ///   - isSettled: Whether all nodes have all entries. The first round in that state ends the series.
  ///   - congestion: The delay in the queue of an overloaded network, or zero. Rarer rounds let its queue drain.
  ///   - pause: The time by which the next round is postponed.
  mutating func announceRound(
    at now: Instant, isSettled: Bool, congestion: Duration = .zero, pause: Duration = .zero
  ) -> Announcement {
    hasUrgentEntries = false
    let isPromised = options.areRoundsRare && !isSettled
    let next = nextRound ?? now
    guard next <= now else {
      return Announcement(next: next - now, isKeepalivePromised: isPromised, isDue: false)
    }
    return Announcement(next: window(under: congestion) + pause, isKeepalivePromised: isPromised)
  }

  /// The time between two rounds, or two batches, if messages wait so long in the network's queue.
  func window(under congestion: Duration) -> Duration {
    max(options.window, min(congestion, Self.longestInterval))
  }

  /// Notes that a round was sent to at least one child.
  mutating func noteRoundSent(_ announcement: Announcement, at now: Instant) {
    lastSent = now
    if announcement.isDue { (lastRound, interval) = (now, announcement.next) }
  }

  /// Notes whether the round that is sent now, by a root or a child, promises another.
  mutating func promise(_ isPromised: Bool) { isKeepalivePromised = isPromised }
}

// MARK: - Rounds of a parent

extension RoundSchedule {
  /// The observations at the arrival of a parent's round.
  struct Arrival: Equatable {
    /// The time by which it arrived later than announced; nil if that says nothing about the parent.
    var lateness: Duration?
    /// Whether a batch is still waiting for the slot of this round.
    var hasBatchMissedSlot: Bool
  }

  /// Takes a round of the parent, which announces the next one.
  mutating func takeRound(_ round: GossipMessage.Round, at now: Instant) -> Arrival {
    let next = now + round.due
    let arrival = Arrival(lateness: lateness(at: now), hasBatchMissedSlot: isBatchLate(forRoundBefore: next))
    nextFromParent = next
    batchOffset = round.batchOffset
    batchDue = nil
    passDownDue = nil
    return arrival
  }

  /// Nil if no answer is awaited: the parent may only have been idle.
  private func lateness(at now: Instant) -> Duration? {
    guard answer != nil, let expected = nextFromParent, now - expected < options.halfWindow else {
      return nil
    }
    return now - expected
  }

  /// Whether a batch is still waiting for the slot of the round that has arrived. With a slow clock or late
  /// timers this would happen in every round, and the batch would never leave.
  private func isBatchLate(forRoundBefore next: Instant) -> Bool {
    guard let batchDue, let expected = nextFromParent else { return false }
    return batchDue < expected && next > expected + options.halfWindow
  }

  /// Notes that entries arrived outside of a round that is passed on. With sparse traffic no round may
  /// follow.
  mutating func notePassDown(at now: Instant) {
    passDownDue = passDownDue ?? now + options.acknowledgementDelay
  }

  /// Whether the children must now be sent the entries that no round has carried.
  mutating func takePassDown(at now: Instant) -> Bool {
    guard let due = passDownDue, due <= now else { return false }
    passDownDue = nil
    return true
  }

  /// Forgets the rounds, the batch and the answer of the previous parent.
  mutating func forgetParent() {
    (nextFromParent, batchOffset, batchDue, answer) = (nil, .zero, nil, nil)
  }
}

// MARK: - Batches

extension RoundSchedule {
  /// Plans a batch: just in time for the parent's next round, or at once if none is expected.
  ///
  /// - Parameters:
  ///   - duration: The time before a round at which a batch must leave; nil if the round trip is unknown. Then the
  ///     batch leaves at once.
  ///   - tolerance: The lateness that is tolerated of the parent's rounds.
  mutating func planBatch(at now: Instant, duration: Duration?, tolerance: Duration) -> Action {
    guard batchDue == nil else { return .none }
    guard let duration else { return .send }
    guard let next = nextFromParent, now < next + tolerance else {
      // No round is expected, except for the answer to the last batch.
      return answer == nil ? .send : .none
    }
    let slot = next - duration - batchOffset
    guard now > slot else { return planBatch(by: slot) }
    // The batch would miss that round. It waits for the slot of the next one or, if the expected round does
    // not arrive, until that is overdue.
    return planBatch(by: max(now, min(slot + options.window, next + tolerance)))
  }

  /// Plans a batch for `due`, unless an earlier one is planned.
  mutating func planBatch(by due: Instant) -> Action {
    if let batchDue, batchDue <= due { return .none }
    batchDue = due
    return .wait(until: due)
  }

  /// Notes that the batch's timer has fired. Returns how late it is.
  mutating func takeBatchTimer(at now: Instant) -> Duration {
    defer { batchDue = nil }
    return batchDue.map { now - $0 } ?? .zero
  }
}

// MARK: - The parent's answer

extension RoundSchedule {
  /// Expects the parent's answer by `due`.
  mutating func expectAnswer(by due: Instant, askedAt stamp: Timestamp? = nil) {
    answer = Answer(deadline: AnswerDeadline(due), askedAt: stamp)
  }

  /// Stops waiting for an answer.
  mutating func cancelAnswer() { answer = nil }

  /// The action that is due when the answer's timer fires.
  enum Overdue: Equatable {
    /// Wait again: this node was stalled.
    case wait(until: Instant)
    case overdue(askedAt: Timestamp?)
  }

  /// Notes that the answer's timer has fired at `now`. Returns nil if no answer is awaited.
  mutating func takeAnswerTimer(at now: Instant) -> Overdue? {
    guard let answer else { return nil }
    if let later = answer.deadline.postponed(at: now, options) {
      self.answer?.deadline = later
      return .wait(until: later.due)
    }
    self.answer = nil
    return .overdue(askedAt: answer.askedAt)
  }
}
