import EddyTiming

/// A leader's knowledge of one follower.
struct Progress {
  enum State: Equatable {
    /// Appends are sent one after the other, before the last is answered.
    case replicating
    /// The leader looks for the place where the logs agree: one append at a time, without entries.
    case probing
    /// A snapshot is being sent. There may be a later one meanwhile.
    case snapshot(OutgoingSnapshot)
  }

  var state = State.replicating
  /// The last index at which the follower's durable log is known to agree.
  var match = 0
  /// The stamps of the report that last raised ``match``, and the leader's stamp when it arrived.
  var matchedBy: (stamp: Int, echo: Int, arrival: Int)?
  /// The index of the next entry to send.
  var next: Int
  /// The last index of each append that is not answered.
  var inFlight: [Int] = []
  /// The commit index that the follower was last told.
  var toldCommit = 0
  var lastSent: Instant?
  var lastReport: Instant
  /// The latest stamp of this leader's that the follower has echoed; nil before the first.
  var echo: Int?
  /// The latest stamp of the follower's.
  var stamp = 0
  /// The time that this follower takes to answer an append.
  var roundTrip = NetworkRoundTrip()
  /// The number of a read request that is confirmed, to be told with the next append.
  var confirmedRead: Int?
  /// The stamp of the append that has told the last confirmation.
  var confirmationStamp = 0
  /// The number of the latest read request that was noted. Those of a new process can be lower.
  var notedRead = 0
  var isLearner = false
  var rejoining: Rejoining?
  /// Whether the follower has lost its log and does not know that yet.
  var hasLostLog = false
  /// Whether all clients of the follower wait for what it has asked for.
  var isComplete = false
  /// The time of its last commands, and the index of the last entry that they made.
  var lastProposal: Instant?
  var lastBatchIndex = 0

  /// The maximum number of unanswered appends with entries.
  static let inFlightLimit = 8

  init(next: Int, at now: Instant) {
    self.next = next
    lastReport = now
  }

  /// Whether another append with entries may be sent.
  var hasRoom: Bool { state == .replicating && inFlight.count < Self.inFlightLimit }

  /// Whether the follower has not answered for so long that it is only probed.
  func isUnresponsive(at now: Instant, probeInterval: Duration) -> Bool {
    guard let lastSent, lastSent > lastReport else { return false }
    return now - lastReport > probeInterval * 2
  }

  /// Whether a snapshot is being sent, and the follower answers.
  func takesSnapshot(at now: Instant, probeInterval: Duration) -> Bool {
    if case .snapshot = state { !isUnresponsive(at: now, probeInterval: probeInterval) } else { false }
  }

  /// Whether the follower's clients may be expected to ask for something.
  func isSource(at now: Instant, _ options: RaftOptions) -> Bool {
    lastProposal.map { now - $0 <= options.activityMemory } ?? false
  }

  /// Whether the indices agree with each other and with a log that ends at `end`.
  func isInOrder(upTo end: Int) -> Bool {
    0 <= match && match < next && next <= end + 1 && toldCommit < next
      && inFlight.allSatisfy { match < $0 && $0 < next } && inFlight == inFlight.sorted()
  }

  /// The index after which the follower will need entries.
  var keptIndex: Int {
    if case .snapshot(let outgoing) = state { outgoing.snapshot.position.index } else { match }
  }

  /// Notes that the logs agree up to `index`.
  mutating func noteMatch(_ index: Int) {
    match = max(match, index)
    inFlight.removeAll { $0 <= index }
    if state != .replicating {
      state = .replicating
      next = match + 1
      inFlight = []
      toldCommit = min(toldCommit, match)
    }
    next = max(next, match + 1)
  }

  /// Begins to look for the place where the logs agree, at `index` at most.
  mutating func probe(at index: Int) {
    state = .probing
    next = max(match + 1, index)
    inFlight = []
    toldCommit = min(toldCommit, match)
  }
}
