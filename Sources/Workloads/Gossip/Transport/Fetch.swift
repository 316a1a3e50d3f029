import EddyTiming

/// The receiver's side of a backlog: which pieces of a ``Transfer`` have arrived.
struct Fetch {
  let name: TransferName
  /// The incarnation of the peer that has the backlog.
  let sender: Int
  /// What the peer had offered and this node lacked at the start.
  let wanted: [GossipMessage.Acknowledgement]
  /// Runs of forgotten entries, and the runs of their origins behind them. They count only when all pieces have arrived,
  /// because what supersedes them may be in any piece.
  var held: [GossipLog.Run] = []

  /// The number of all pieces; nil before the first has arrived.
  private var count: Int?
  /// The number of pieces that the peer is known to have sent.
  private var end = 0
  /// The number of pieces that have arrived without a gap.
  private var next = 0
  /// The pieces behind a gap.
  private var early: [Int: [GossipLog.Run]] = [:]

  /// The time of the latest request.
  private(set) var askedAt: Instant
  /// The time of the latest request or new piece.
  private(set) var lastActive: Instant

  init(_ name: TransferName, sender: Int, wanted: [GossipMessage.Acknowledgement], at now: Instant) {
    (self.name, self.sender, self.wanted) = (name, sender, wanted)
    (askedAt, lastActive) = (now, now)
  }

  /// Whether all pieces have arrived.
  var isComplete: Bool { next == count }

  /// Whether all pieces have arrived that the peer is known to have sent.
  var isBurstComplete: Bool { next >= end }

  /// Takes a piece. Returns the runs that now follow those before them without a gap; nil if the piece is not new.
  mutating func take(_ piece: BacklogPiece, at now: Instant) -> [GossipLog.Run]? {
    guard piece.count == count ?? piece.count, piece.index >= next, early[piece.index] == nil else {
      return nil
    }
    (count, end, lastActive) = (piece.count, max(end, piece.end), now)
    early[piece.index] = piece.entries
    var runs: [GossipLog.Run] = []
    while let entries = early.removeValue(forKey: next) {
      runs += entries
      next += 1
    }
    return runs
  }

  /// The request for the missing pieces and the next ones.
  ///
  /// - Parameter known: All that this node has.
  mutating func request(
    known: @autoclosure () -> [GossipMessage.Acknowledgement], at now: Instant
  ) -> FetchRequest {
    (askedAt, lastActive) = (now, now)
    let missing = (next..<end).lazy.filter { [early] in early[$0] == nil }.prefix(Transfer.burst.pieces)
    return FetchRequest(
      name: name, receiver: sender, next: end, missing: Array(missing), known: count == nil ? known() : nil)
  }
}
