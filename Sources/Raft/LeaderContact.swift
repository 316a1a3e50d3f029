import EddyTiming

/// A node's knowledge of its leader's presence. It outlives roles.
struct LeaderContact {
  /// The leader of the current term, if it has been heard.
  var leader: Int?
  /// The latest term in which this node may have followed a leader, and that leader, unless it has forgotten it.
  private(set) var latest: (leader: Int?, term: Int)?
  /// The start of the promise not to vote for another: the last append, or the start of a node that cannot know
  /// when that was.
  private var promisedSince: Instant?
  private var lastHeard: Instant?
  /// Whether the leader has said that it falls silent.
  var isQuiet = false
  /// The time at which this node suspects the leader; nil while it has no reason to.
  var suspicion: Instant?
  /// The longest time between two appends lately. It shrinks by 1/32 with each append, so that it is still known when
  /// a slow network falls silent again. A gap longer than ``patience(_:)`` counts as that: it may come from a fault,
  /// such as a pause of either node.
  private var longestGap = Duration.zero
  /// The number of campaigns of this node that have failed since it last heard a leader.
  var failedCampaigns = 0
  /// The round trip between a leader and its followers, or between a candidate and its voters.
  var roundTrip = NetworkRoundTrip()
  /// Requests for a vote that are answered when this node, too, suspects the leader.
  var heldRequests: [HeldRequest] = []

  /// The candidate that this node waits for, and the end of the wait. Until then it answers only better candidates.
  var support: (request: HeldRequest, end: Instant)?
  /// The candidates that this node has waited for since it last heard a leader. It waits for each once.
  var supported: Set<Int> = []

  /// The nodes that hardly hear the leader of the term, as far as this one knows.
  var doubters: Set<Int> = []

  /// This node's latest vote, whether it was for itself, and when it was given; nil once an answer to it has arrived.
  var ballot: (term: Int, isOwn: Bool, since: Instant)?
  /// The first and the latest time at which this learner asked for the leader, since it last heard one.
  var search: (first: Instant, latest: Instant)?
  /// The last time at which a learner, or a candidate with a shorter log, asked this node for the leader.
  var lastSearchHeard: Instant?

  struct HeldRequest {
    var candidate: Int
    var term: Int
    var request: RaftMessage.VoteRequest
    var arrival: Instant
  }

  init(start: Instant) { suspicion = start }

  /// The number of longest gaps that an append may be missing before the leader is suspected.
  private static let gapFactor = 2
  /// The longest time without an append before the leader is suspected.
  private static let longestPatience = Duration.seconds(4)

  /// Notes that a process before this one may have followed a leader up to `term`.
  mutating func forgetLeader(term: Int) { latest = (nil, term) }

  /// Makes the node keep the promise of a process before it.
  mutating func inheritPromise(at start: Instant) { promisedSince = start }

  /// The time until which this node votes for nobody else.
  func promise(_ options: RaftOptions) -> Instant {
    promisedSince.map { $0 + options.electionLease } ?? .zero
  }

  /// The time that an append may be missing before the leader is suspected.
  func patience(_ options: RaftOptions) -> Duration {
    max(options.electionLease, min(longestGap * Self.gapFactor, Self.longestPatience))
  }

  /// Notes that this node itself leads.
  mutating func lead(_ node: Int, term: Int) {
    leader = node
    latest = (node, term)
    failedCampaigns = 0
    endSupport()
  }

  /// Notes an append or a piece of a snapshot.
  mutating func hear(_ leader: Int, term: Int, at now: Instant, _ options: RaftOptions) {
    if let lastHeard, !isQuiet, latest?.term == term {
      longestGap = max(min(now - lastHeard, patience(options)), longestGap * 31 / 32)
    }
    self.leader = leader
    latest = (leader, term)
    lastHeard = now
    search = nil
    promisedSince = now
    isQuiet = false
    failedCampaigns = 0
    suspicion = now + patience(options)
    endSupport()
  }

  private mutating func endSupport() {
    heldRequests = []
    support = nil
    supported = []
    doubters = []
  }
}
