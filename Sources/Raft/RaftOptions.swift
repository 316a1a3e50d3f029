/// Options of the protocol. All nodes of a cluster have the same ones: the leader's lease relies on it.
public struct RaftOptions: Sendable {
  /// The least time between two rounds of a leader, unless all known clients wait. A longer window saves
  /// messages, and commands wait longer. With zero, commands wait only while a round has just left.
  public var window = Duration.milliseconds(200)
  /// The time for which a node that has heard the leader does not vote for another. With a longer lease, a
  /// leader survives more lost messages, and a dead leader is replaced later.
  public var electionLease = Duration.milliseconds(500)
  /// The maximum difference in speed between the clocks of two nodes, in thousandths. The leader's lease is safe as
  /// long as clocks differ by less.
  public var clockDrift = 10
  /// The time after the last command or read for which the leader renews its lease. Then the cluster is silent.
  /// For the same time a node that has sent commands is expected to send more, so that a round waits for them.
  public var activityMemory = Duration.seconds(2)
  /// The time for which a leader that hears no majority remains one (thesis, section 6.2). It is longer on a slow network.
  public var quorumTimeout = Duration.seconds(2)
  /// The time between the candidacies of two nodes, so that they do not split the votes.
  public var candidateSlot = Duration.milliseconds(150)
  /// The time before its suspicion of the leader at which a node asks the others whether they would vote for it.
  public var campaignLead = Duration.milliseconds(100)
  /// The interval of messages to a follower that does not answer. It is longer on a slow network, and grows up to tenfold
  /// while the follower stays silent.
  public var probeInterval = Duration.milliseconds(400)
  /// The most bytes of commands in one message, and of a piece of a snapshot. A command counts 1 byte more than it has,
  /// and an entry 16 more.
  ///
  /// A longer command is not cut: it has a message of its own. A host whose messages have a maximum length must not
  /// propose a command that exceeds it.
  public var messageLimit = 1 << 18
  /// The most bytes of commands that a node keeps waiting.
  public var queueLimit = 1 << 26
  /// The least number of bytes that the log grows by before a snapshot is taken. If the last snapshot is longer, the log
  /// grows by its length, so that a command costs the same however large the state is.
  public var compactionThreshold = 1 << 22

  /// Whether an idle leader stops sending messages; see ``activityMemory``.
  package var fallsSilent = true

  /// Whether a learner gets its vote back when that is safe. The host must remember `hasLostItsVote` until the next `rewrite`.
  package var readmitsLearners = false
  /// The time between two rounds without commands; nil for the longest time that keeps the leader's lease alive.
  package var fixedHeartbeat: Duration?

  public init() {}

  var heartbeat: Duration { fixedHeartbeat ?? max(window, electionLease * 2 / 5) }

  /// Whether so many bytes of commands are a good part of a message: too many to send again without need.
  func isLong(_ byteCount: Int) -> Bool { byteCount > messageLimit / 4 }

  /// The minimum length of `duration` by another clock. The holder of a lease relies on it.
  func shortened(_ duration: Duration) -> Duration { duration * (1000 - clockDrift) / 1000 }
}
