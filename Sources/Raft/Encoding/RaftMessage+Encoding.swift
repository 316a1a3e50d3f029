extension RaftMessage {
  /// The message as bytes that later versions read, too; see <doc:TheEncoding>. O(length).
  ///
  /// They have no checksum and do not name the sender. Both are the transport's matter, as is their length.
  public var encoded: [UInt8] {
    var writer = ByteWriter(kind)
    switch body {
    case .append(let append): writer.append(append)
    case .report(let report): writer.report(report)
    case .voteRequest(let request): writer.voteRequest(request)
    case .vote(let vote): writer.vote(vote)
    case .snapshot(let piece): writer.piece(piece)
    case .transfer, .doubt: break
    }
    writer.number(term)
    writer.flag(route != nil)
    if let route {
      writer.number(route.origin)
      writer.number(route.destination)
    }
    writer.flag(hearing != nil)
    switch hearing {
    case .nothing: writer.optional(nil)
    case .through(let relay): writer.optional(relay)
    case nil: break
    }
    return writer.bytes
  }

  /// Reads the bytes of ``encoded``. Throws if they are not exactly one message. O(length).
  ///
  /// The engine ignores a message that names a node which its cluster does not have.
  public init(decoding bytes: some Sequence<UInt8>) throws(RaftDecodingError) {
    var reader = ByteReader(bytes)
    let body: Body
    switch try reader.kind() {
    case .append: body = .append(try reader.append())
    case .report: body = .report(try reader.report())
    case .voteRequest: body = .voteRequest(try reader.voteRequest())
    case .vote: body = .vote(try reader.vote())
    case .snapshotPiece: body = .snapshot(try reader.piece())
    case .transfer: body = .transfer
    case .doubt: body = .doubt
    default: throw reader.error("the bytes are a record, not a message")
    }
    self.init(term: try reader.number(), body)
    if try reader.flag() { route = Route(origin: try reader.number(), destination: try reader.number()) }
    if try reader.flag() { hearing = try reader.optional().map(Hearing.through) ?? .nothing }
    try reader.finish()
  }

  private var kind: ByteWriter.Kind {
    switch body {
    case .append: .append
    case .report: .report
    case .voteRequest: .voteRequest
    case .vote: .vote
    case .snapshot: .snapshotPiece
    case .transfer: .transfer
    case .doubt: .doubt
    }
  }
}

extension ByteWriter {
  fileprivate mutating func append(_ append: RaftMessage.Append) {
    position(append.previous)
    entries(append.entries)
    number(append.commit)
    number(append.stamp)
    optional(append.reserved)
    optional(append.confirmedRead)
    number((append.isQuiet ? 1 : 0) + (append.hasLostLog ? 2 : 0))
  }

  fileprivate mutating func report(_ report: RaftMessage.Report) {
    switch report.outcome {
    case .none: number(0)
    case .matches(let index): for each in [1, index] { number(each) }
    case .differs(let index, let hint): for each in [2, index, hint.term, hint.index] { number(each) }
    case .snapshot(let index, let received): for each in [3, index, received] { number(each) }
    }
    number(report.echo)
    number(report.stamp)
    batch(report.batch)
    flag(report.isComplete)
    number(report.read)
    flag(report.isActive)
    flag(report.isLearner)
    flag(report.hasMoreCommands)
  }

  fileprivate mutating func voteRequest(_ request: RaftMessage.VoteRequest) {
    position(request.last)
    flag(request.isPreliminary)
    flag(request.isTransfer)
  }

  fileprivate mutating func vote(_ vote: RaftMessage.Vote) {
    position(vote.last)
    flag(vote.isPreliminary)
    flag(vote.isGranted)
    optional(vote.leader)
    number(vote.leaderTerm)
  }

  fileprivate mutating func piece(_ piece: RaftMessage.SnapshotPiece) {
    position(piece.position)
    numbers(piece.sessions)
    number(piece.offset)
    number(piece.total)
    data(piece.bytes)
    number(piece.stamp)
  }
}

extension ByteReader {
  fileprivate mutating func append() throws(RaftDecodingError) -> RaftMessage.Append {
    var append = try RaftMessage.Append(
      previous: position(), entries: entries(), commit: number(), stamp: number(),
      confirmedRead: nil, isQuiet: false)
    append.reserved = try optional()
    append.confirmedRead = try optional()
    let flags = try choice(of: 4)
    (append.isQuiet, append.hasLostLog) = (flags & 1 != 0, flags & 2 != 0)
    return append
  }

  fileprivate mutating func report() throws(RaftDecodingError) -> RaftMessage.Report {
    let outcome: RaftMessage.Report.Outcome
    switch try choice(of: 4) {
    case 0: outcome = .none
    case 1: outcome = .matches(try number())
    case 2: outcome = .differs(at: try number(), hint: try position())
    default: outcome = .snapshot(try number(), received: try number())
    }
    var report = try RaftMessage.Report(
      outcome: outcome, echo: number(), stamp: number(), batch: batch(), isComplete: flag(), read: number(),
      isActive: flag(), isLearner: flag())
    report.hasMoreCommands = try flag()
    return report
  }

  fileprivate mutating func voteRequest() throws(RaftDecodingError) -> RaftMessage.VoteRequest {
    try RaftMessage.VoteRequest(last: position(), isPreliminary: flag(), isTransfer: flag())
  }

  fileprivate mutating func vote() throws(RaftDecodingError) -> RaftMessage.Vote {
    try RaftMessage.Vote(
      last: position(), isPreliminary: flag(), isGranted: flag(), leader: optional(), leaderTerm: number())
  }

  fileprivate mutating func piece() throws(RaftDecodingError) -> RaftMessage.SnapshotPiece {
    try RaftMessage.SnapshotPiece(
      position: position(), sessions: numbers(), offset: number(), total: number(), bytes: data(),
      stamp: number())
  }
}
