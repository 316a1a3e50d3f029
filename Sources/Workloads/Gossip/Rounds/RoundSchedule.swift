import EddyTiming

/// Schedules rounds down the tree and batches up the tree, with one flush timer each.
///
/// It contains times only. The caller knows which peers lack entries and how long messages take.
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
  /// The same, if that round comes even without entries.
  private var promisedRound: Instant?
  /// The time before that round at which a batch must arrive at the parent, which passes it up in turn.
  private(set) var batchOffset = Duration.zero
  /// Whether this node's latest round promised another one.
  private(set) var isKeepalivePromised = false

  // Up.
  private(set) var batchDue: Instant?
  /// Nil unless this node has entries that are late, and should not wait for the next round.
  private(set) var urgency: Gossip.Urgency?

  init(_ options: Gossip.Options) { self.options = options }

  var hasUrgentEntries: Bool { urgency != nil }

  mutating func markUrgent(because reason: Gossip.Urgency) { urgency = reason }

  mutating func clearUrgency() { urgency = nil }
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
  ///   - interval: The time until the next round.
  mutating func announceRound(
    at now: Instant, isSettled: Bool, interval: Duration
  ) -> Announcement {
    clearUrgency()
    let isPromised = options.areRoundsRare && !isSettled
    let next = nextRound ?? now
    guard next <= now else {
      return Announcement(next: next - now, isKeepalivePromised: isPromised, isDue: false)
    }
    return Announcement(next: interval, isKeepalivePromised: isPromised)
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
  /// Takes a round of the parent, which announces the next one. Returns whether a batch was still waiting for this round.
  /// With a slow clock or late timers that would happen in every round, and the batch would never leave.
  mutating func takeRound(_ round: GossipMessage.Round, at now: Instant) -> Bool {
    let next = now + round.due
    let isBatchLate =
      if let batchDue, let expected = nextFromParent {
        batchDue < expected && next > expected + options.halfWindow
      } else { false }
    nextFromParent = next
    promisedRound = round.isKeepalivePromised ? next : nil
    batchOffset = round.batchOffset
    batchDue = nil
    return isBatchLate
  }

  /// Whether the round that the parent has promised is overdue. True once.
  mutating func takeMissingRound(at now: Instant, tolerance: Duration) -> Bool {
    guard let due = promisedRound, now - due >= tolerance else { return false }
    promisedRound = nil
    return true
  }

  /// Forgets the rounds and the batch of the previous parent.
  mutating func forgetParent() {
    nextFromParent = nil
    promisedRound = nil
    batchOffset = .zero
    batchDue = nil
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
  ///   - isAsking: Whether the parent has yet to answer a question.
  mutating func planBatch(at now: Instant, duration: Duration?, tolerance: Duration, isAsking: Bool) -> Action
  {
    guard batchDue == nil else { return .none }
    guard let duration else {
      // The answer that measures the round trip is under way, and a distant round leaves time to wait for it.
      return isAsking && nextFromParent ?? now > now + .seconds(1) ? .none : .send
    }
    guard let next = nextFromParent, now < next + tolerance else {
      // No round is expected, except for the answer to the last batch.
      return isAsking ? .none : .send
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

  mutating func takeBatchTimer() { batchDue = nil }
}
