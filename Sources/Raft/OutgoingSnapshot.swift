import EddyTiming

/// A snapshot on its way to one follower.
///
/// Its bytes are sent only in answer to a report. A round sends a piece without bytes, which asks how many have
/// arrived. So a follower that is dead costs no more than that.
struct OutgoingSnapshot: Equatable {
  let snapshot: Snapshot
  /// The number of bytes that have arrived, and the end of those that were sent.
  private(set) var received = 0
  private var sent = 0
  /// The time at which bytes were last sent, as a stamp; nil before the first.
  private var lastStamp: Int?

  /// The maximum number of full pieces that are sent and have not arrived.
  static let inFlightLimit = 16

  init(_ snapshot: Snapshot) { self.snapshot = snapshot }

  /// Takes a report that so many bytes have arrived. Returns the pieces to send now.
  ///
  /// - Parameters:
  ///   - count: The number of bytes.
  ///   - echo: The leader's stamp that the report echoes.
  ///   - stamp: The present time as a stamp.
  ///   - options: Those of the cluster.
  mutating func pieces(afterReportOf count: Int, echo: Int, at stamp: Int, _ options: RaftOptions)
    -> [Range<Int>]
  {
    guard count < snapshot.data.count else { return [] }
    // What was sent well before the round that the report answers is lost, on the way or by a restart.
    let isLost = lastStamp.map { echo > $0 + (options.probeInterval / 4).nanoseconds / 1000 } ?? true
    guard isLost || count > received else { return [] }
    (received, sent) = (count, isLost ? count : max(sent, count))
    let limit = max(options.messageLimit, 1)
    var pieces: [Range<Int>] = []
    while sent < snapshot.data.count, (sent - received) / limit < Self.inFlightLimit {
      let end = snapshot.data.endOfPiece(from: sent, limit: limit)
      pieces.append(sent..<end)
      (sent, lastStamp) = (end, stamp)
    }
    return pieces
  }
}

extension [UInt8] {
  /// The end of a piece of at most `limit` bytes, or 4 if that is more. Text in UTF-8 is not cut within a character.
  package func endOfPiece(from start: Int, limit: Int) -> Int {
    let limit = Swift.max(limit, 4)
    guard count - start > limit else { return count }
    var end = start + limit
    while end > start + limit - 3, self[end] & 0xC0 == 0x80 { end -= 1 }
    return end
  }
}
