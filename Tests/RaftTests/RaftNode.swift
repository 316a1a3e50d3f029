import EddyRaft
import EddyTiming

/// Node 0 of three or more, whose messages go to the test.
struct RaftNode {
  var raft: Raft
  var now = Instant(nanoseconds: 1_000_000_000)
  private var recordCount = 0
  /// The stamp of the last append that was sent.
  private(set) var lastStamp = 0

  init(_ start: Raft.Start, count: Int = 3) {
    raft = Raft(id: 0, count: count, session: 1, start: start, at: now)
    _ = raft.takeDirectives()
  }

  func sent(in directives: [RaftDirective]) -> [RaftMessage] {
    directives.compactMap { if case .send(let message, _) = $0 { message } else { nil } }
  }

  static func records(in directives: [RaftDirective]) -> Int {
    directives.count {
      switch $0 {
      case .persist, .rewrite: true
      default: false
      }
    }
  }

  /// Lets time pass, and whatever becomes due happen in between. All that is written is durable. Returns what was sent,
  /// with the receivers.
  @discardableResult
  mutating func pass(milliseconds: Int) -> [(RaftMessage, Int)] {
    let end = now + .milliseconds(milliseconds)
    var sent = takeSent()
    while let deadline = raft.nextDeadline, deadline <= end {
      now = max(now, deadline)
      raft.advance(to: now)
      sent += takeSent()
    }
    now = end
    return sent
  }

  private mutating func takeSent() -> [(RaftMessage, Int)] {
    var sent: [(RaftMessage, Int)] = []
    raft.noteDurable(recordCount, at: now)
    while case let directives = raft.takeDirectives(), !directives.isEmpty {
      recordCount += Self.records(in: directives)
      raft.noteDurable(recordCount, at: now)
      sent += directives.compactMap {
        if case .send(let message, let receiver) = $0, message.route == nil {
          (message, receiver)
        } else {
          nil
        }
      }
    }
    return sent
  }

  mutating func receive(_ body: RaftMessage.Body, term: Int, from sender: Int) {
    raft.receive(RaftMessage(term: term, body), from: sender, at: now)
  }

  /// Gives the node every vote that it asks for, and makes all that it writes durable.
  mutating func becomeLeader() {
    for _ in 0..<20 where !raft.isLeader {
      if let deadline = raft.nextDeadline { now = max(now, deadline) }
      raft.advance(to: now)
      settle()
    }
  }

  mutating func settle() {
    let directives = raft.takeDirectives()
    if directives.isEmpty { return }
    recordCount += Self.records(in: directives)
    raft.noteDurable(recordCount, at: now)
    for message in sent(in: directives) {
      if case .append(let append) = message.body { lastStamp = append.stamp }
      guard case .voteRequest(let request) = message.body else { continue }
      let vote = RaftMessage.Vote(
        last: request.last, isPreliminary: request.isPreliminary, isGranted: true, leader: nil, leaderTerm: 0)
      raft.receive(RaftMessage(term: message.term, .vote(vote)), from: 1, at: now)
    }
    settle()
  }

  /// Gives the node entries of node 1, the leader of term 1.
  @discardableResult
  mutating func append(
    _ entries: [Entry], after previous: Position, commit: Int, confirmedRead: Int? = nil
  ) -> [RaftDirective] {
    let append = RaftMessage.Append(
      previous: previous, entries: entries, commit: commit, stamp: 1, confirmedRead: confirmedRead,
      isQuiet: false)
    raft.receive(RaftMessage(term: 1, .append(append)), from: 1, at: now)
    let directives = raft.takeDirectives()
    recordCount += Self.records(in: directives)
    return directives
  }

  /// Gives the node a snapshot of node 1, the leader of term 1.
  mutating func snapshot(at position: Position, sessions: [Int]) -> [RaftDirective] {
    let piece = RaftMessage.SnapshotPiece(
      position: position, sessions: sessions, offset: 0, total: 1, bytes: [1], stamp: 1)
    raft.receive(RaftMessage(term: 1, .snapshot(piece)), from: 1, at: now)
    return raft.takeDirectives()
  }

  mutating func report(_ outcome: RaftMessage.Report.Outcome, term: Int, echo: Int = 0) {
    let report = RaftMessage.Report(
      outcome: outcome, echo: echo, stamp: 0, batch: nil, isComplete: false, read: 0, isActive: false,
      isLearner: false)
    raft.receive(RaftMessage(term: term, .report(report)), from: 1, at: now)
  }
}
