/// What one end of a TCP connection has seen of how its messages end.
///
/// If only the end of the stream ends a message, no receiver can notice an early FIN, so a fault must use RST instead.
package struct StreamFraming: Sendable {
  private static let headLimit: Int = 8_192
  private static let startOfResponse: [UInt8] = Array("HTTP/1.".utf8)
  private static let endOfHeaders: [UInt8] = Array("\r\n\r\n".utf8)

  /// The number of times that either end has begun to write after the other.
  package private(set) var turns: Int = 0
  /// Whether the last data was the server's.
  package private(set) var isReplying: Bool = false
  /// The first bytes of the connection.
  private var opening: [UInt8] = []
  /// The first bytes of the last HTTP response, and the offsets of the segments in which this end has sent them.
  private var head: [UInt8] = []
  private var offsets: [Int: Int] = [:]

  package init() {}

  /// - Parameter segment: The number of a segment that this end sends.
  package mutating func note(_ data: [UInt8], isReply: Bool, sentAs segment: Int? = nil) {
    if turns == 0 { opening = Array(data.prefix(Self.headLimit)) }
    if turns == 0 || isReply != isReplying { turns += 1 }
    isReplying = isReply
    guard isReply else { return }
    if data.starts(with: Self.startOfResponse) {
      (head, offsets) = ([], [:])
    } else if head.isEmpty || head.count == Self.headLimit {
      return
    }
    if let segment { offsets[segment] = head.count }
    head += data.prefix(Self.headLimit - head.count)
  }

  /// Whether both ends would notice that they get only `count` bytes of a segment; nil for an unknown protocol.
  package func showsLoss(in segment: Int, after count: Int) -> Bool? {
    guard !head.isEmpty else { return ProtocolReader.isFramed(opening) ? true : nil }
    let position: Int = (offsets[segment] ?? Self.headLimit) + count
    if position == 0 { return true }
    // Half of the headers look like a response without a length.
    guard let end = startOfBody, position >= end else { return false }
    let headers: String = String(decoding: head[..<end], as: UTF8.self).lowercased()
    return ["101", "204", "304"].contains(headers.dropFirst(9).prefix(3))
      || headers.contains("\r\ncontent-length:") || headers.contains("\r\ntransfer-encoding: chunked")
  }

  /// The numbers of bytes after which a segment of a reply may be cut. For HTTP, they are in the body.
  package func cuts(in segment: Int, ofLength length: Int) -> Range<Int> {
    let first: Int = offsets[segment].map { (startOfBody ?? .max) - $0 } ?? 1
    return min(max(1, first), length)..<length
  }

  private var startOfBody: Int? { head.firstRange(of: Self.endOfHeaders)?.upperBound }
}
