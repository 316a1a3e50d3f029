/// A message between two nodes. Each carries its sender's term.
public struct RaftMessage: Hashable, Sendable {
  public var term: Int
  public var body: Body
  /// The origin and the destination if another node passes the message on; nil if it goes directly.
  public var route: Route?
  /// The way in which the sender hears the receiver; nil if it hears it directly, or does not know.
  public var hearing: Hearing?

  public init(term: Int, _ body: Body) {
    self.term = term
    self.body = body
  }

  /// The origin and the destination of a message that a third node passes on.
  public struct Route: Hashable, Sendable {
    public var origin: Int
    public var destination: Int

    public init(origin: Int, destination: Int) {
      self.origin = origin
      self.destination = destination
    }
  }

  /// The way in which a node hears another that it does not hear directly.
  public enum Hearing: Hashable, Sendable {
    /// Not at all.
    case nothing
    /// By way of this node.
    case through(Int)
  }

  public enum Body: Hashable, Sendable {
    /// A leader's round: entries, what is committed, confirmed reads.
    case append(Append)
    /// A follower's answer to an append or a piece of a snapshot, or commands that it forwards of its own accord.
    case report(Report)
    /// A candidate asks for a vote, or whether it would get one.
    case voteRequest(VoteRequest)
    /// The answer to a request for a vote.
    case vote(Vote)
    /// A piece of a snapshot for a follower that lacks entries which the leader no longer has. One without bytes asks
    /// how many have arrived.
    case snapshot(SnapshotPiece)
    /// The leader asks a follower to be elected at once (thesis, section 3.10).
    case transfer
    /// The sender has almost stopped believing that it hears the leader.
    case doubt
  }

  /// Instants are microseconds of the clock of the node that is named; no other node interprets them.
  public struct Append: Hashable, Sendable {
    /// The place before the first of `entries`.
    public var previous: Position
    public var entries: [Entry]
    /// The leader's commit index.
    public var commit: Int
    /// The send time by the leader's clock, in microseconds.
    public var stamp: Int
    /// Read requests of the receiver up to this number may be served once `commit` is applied.
    public var confirmedRead: Int?
    /// Whether the leader falls silent now, as there is nothing to do.
    public var isQuiet: Bool
    /// Whether the receiver has lost entries that it had reported as stored, so that it must become a learner.
    public var hasLostLog = false
    /// The ``Report/rejoin`` of a learner that may vote again.
    package var readmits: Int?
    /// A number in the binary encoding that the engine never sets or reads. Version 0.3.0 takes it for a read lease.
    var reserved: Int?

    public init(
      previous: Position, entries: [Entry], commit: Int, stamp: Int, confirmedRead: Int?,
      isQuiet: Bool
    ) {
      self.previous = previous
      self.entries = entries
      self.commit = commit
      self.stamp = stamp
      self.confirmedRead = confirmedRead
      self.isQuiet = isQuiet
    }
  }

  public struct Report: Hashable, Sendable {
    /// The result of the append, or of the piece of a snapshot, that the report answers.
    public enum Outcome: Hashable, Sendable {
      /// It answers none.
      case none
      /// The log agrees with the leader's up to this index, durably.
      case matches(Int)
      /// The log does not agree at the index `previous` of the append. It may agree at this place, or before.
      case differs(at: Int, hint: Position)
      /// So many bytes of the snapshot at this index have arrived.
      case snapshot(Int, received: Int)
    }

    public var outcome: Outcome
    /// The stamp of the append that it answers, or of the latest one of this term; 0 if there is none.
    public var echo: Int
    /// The send time by the follower's clock, in microseconds.
    public var stamp: Int
    /// Commands of the follower's clients that are not in its log.
    public var batch: Batch?
    /// Whether the follower has more commands than `batch` holds. It sends them once those are in its log.
    public var hasMoreCommands = false
    /// Whether all clients of the follower that were heard of lately wait for commands or reads.
    public var isComplete: Bool
    /// The number of the follower's latest read request; 0 if none waits.
    public var read: Int
    /// Whether the follower has served clients since its last report.
    public var isActive: Bool
    /// Whether the follower has lost its vote, so that its answers do not count for a majority.
    public var isLearner: Bool
    /// Identifies the process of a learner that wants its vote back.
    package var rejoin: Int?

    public init(
      outcome: Outcome, echo: Int, stamp: Int, batch: Batch?, isComplete: Bool, read: Int, isActive: Bool,
      isLearner: Bool
    ) {
      self.outcome = outcome
      self.echo = echo
      self.stamp = stamp
      self.batch = batch
      self.isComplete = isComplete
      self.read = read
      self.isActive = isActive
      self.isLearner = isLearner
    }
  }

  public struct VoteRequest: Hashable, Sendable {
    /// The place of the candidate's last entry.
    public var last: Position
    /// Whether the candidate asks beforehand. Then the message's term is the one it would have.
    public var isPreliminary: Bool
    /// Whether the leader has asked for this election, so that no promise to it stands against it.
    public var isTransfer: Bool

    public init(last: Position, isPreliminary: Bool, isTransfer: Bool) {
      self.last = last
      self.isPreliminary = isPreliminary
      self.isTransfer = isTransfer
    }
  }

  public struct Vote: Hashable, Sendable {
    /// The request's `last`: an answer to an earlier request does not count.
    public var last: Position
    public var isPreliminary: Bool
    public var isGranted: Bool
    /// The latest leader that the voter has followed, and its term; nil if there is none.
    public var leader: Int?
    public var leaderTerm: Int

    public init(last: Position, isPreliminary: Bool, isGranted: Bool, leader: Int?, leaderTerm: Int) {
      self.last = last
      self.isPreliminary = isPreliminary
      self.isGranted = isGranted
      self.leader = leader
      self.leaderTerm = leaderTerm
    }
  }

  public struct SnapshotPiece: Hashable, Sendable {
    public var position: Position
    public var sessions: [Int]
    /// The offset of `bytes` in the snapshot's data, and the length of all data, in bytes.
    public var offset: Int
    public var total: Int
    public var bytes: [UInt8]
    /// The send time by the leader's clock, in microseconds.
    public var stamp: Int

    public init(
      position: Position, sessions: [Int], offset: Int, total: Int, bytes: [UInt8], stamp: Int
    ) {
      self.position = position
      self.sessions = sessions
      self.offset = offset
      self.total = total
      self.bytes = bytes
      self.stamp = stamp
    }
  }
}
