import EddyNode
import EddyTiming

/// The name of one transfer of a backlog. Its receiver chooses it; a later transfer has a greater name.
struct TransferName: Comparable {
  /// The receiver's incarnation.
  var incarnation: Int
  var number: Int

  static func < (a: TransferName, b: TransferName) -> Bool {
    (a.incarnation, a.number) < (b.incarnation, b.number)
  }
}

/// The sender's side of a backlog: the entries that a peer lacked at one instant, cut into pieces.
///
/// The pieces never change, so together they hold all that supersedes their forgotten entries. They share their values
/// with the log.
struct Transfer {
  /// The number of pieces and the bytes that answer one request at most. More would delay other messages.
  static let burst = (pieces: 256, bytes: 4 << 20)
  /// The time for which both sides keep a transfer that makes no progress. A shorter partition costs no piece twice.
  static let lifetime = Duration.seconds(60)

  private struct Piece {
    var runs: [GossipLog.Run] = []
    var length = 0
  }

  let name: TransferName
  /// Empty once the transfer has ended. The name stays, so that a late request does not cut other pieces under it.
  private var pieces: [Piece] = []
  private var lastAsked: Instant

  /// Cuts runs into pieces of at most `room` bytes, or of one entry. O(entries).
  init(_ name: TransferName, runs: [GossipLog.Run], room: Int, at now: Instant) {
    (self.name, lastAsked) = (name, now)
    for run in runs {
      guard case .entries(let values) = run.content else {
        add(run, length: GossipLog.Run.overhead, room: room)
        continue
      }
      var start = 0
      while start < values.count {
        var (end, length) = (start + 1, GossipLog.Run.overhead + values[start].bytes.count)
        while end < values.count, length + 1 + values[end].bytes.count <= room {
          length += 1 + values[end].bytes.count
          end += 1
        }
        let content = GossipLog.Run.Content.entries(Array(values[start..<end]))
        add(.init(origin: run.origin, first: run.first + start, content: content), length: length, room: room)
        start = end
      }
    }
  }

  private mutating func add(_ run: GossipLog.Run, length: Int, room: Int) {
    if pieces.last.map({ $0.length + length > room }) ?? true { pieces.append(Piece()) }
    pieces[pieces.count - 1].runs.append(run)
    pieces[pieces.count - 1].length += length
  }

  /// The pieces that answer a request: the missing ones, then the next ones, up to a burst.
  mutating func answer(_ request: FetchRequest, as incarnation: Int, at now: Instant) -> [BacklogPiece] {
    lastAsked = now
    guard !pieces.isEmpty else { return [BacklogPiece(name: name, incarnation: incarnation)] }
    var end = min(request.next, pieces.count)
    var room = Room(Self.burst.bytes)
    var chosen = request.missing.prefix(Self.burst.pieces).filter {
      (0..<end).contains($0) && room.take(pieces[$0].length)
    }
    while end < pieces.count, chosen.count < Self.burst.pieces, room.take(pieces[end].length) {
      chosen.append(end)
      end += 1
    }
    if chosen.isEmpty { pieces = [] }
    return chosen.map {
      BacklogPiece(
        name: name, incarnation: incarnation, index: $0, end: end, count: pieces.count,
        entries: pieces[$0].runs)
    }
  }

  /// Frees the pieces if nobody has asked for them for ``lifetime``.
  mutating func expire(at now: Instant) { if now - lastAsked > Self.lifetime { pieces = [] } }
}
