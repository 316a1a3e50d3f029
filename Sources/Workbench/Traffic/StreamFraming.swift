/// What one end of a TCP connection has shown about how its messages end.
///
/// If only the end of the stream ends a message, no receiver can notice an early FIN, so a fault must use RST instead.
package struct StreamFraming: Sendable {
  /// Enough for the headers of most HTTP responses.
  private static let headLimit: Int = 4_096
  private static let endOfHeaders: [UInt8] = Array("\r\n\r\n".utf8)

  /// The number of times that either end has begun to write after the other.
  package private(set) var turns: Int = 0
  /// Whether the last data was this end's.
  package private(set) var isSending: Bool = false
  /// The segment with which the last turn began.
  package private(set) var firstSegment: Int = 0
  /// The first bytes of the connection, and of this end's last turn.
  private var opening: [UInt8] = []
  private var head: [UInt8] = []

  package init() {}

  /// - Parameter segment: The number of a segment that this end sends; nil for one that it receives.
  package mutating func note(_ data: [UInt8], sentAs segment: Int? = nil) {
    if turns == 0 { opening = Array(data.prefix(Self.headLimit)) }
    if turns == 0 || isSending != (segment != nil) {
      turns += 1
      (isSending, firstSegment) = (segment != nil, segment ?? 0)
      head.removeAll(keepingCapacity: true)
    }
    if isSending { head += data.prefix(Self.headLimit - head.count) }
  }

  /// Whether the message that this end is sending has a length or a terminator; nil for an unknown protocol.
  package var isFramed: Bool? {
    let message: ArraySlice<UInt8> = HTTP.withoutInterim(head)
    guard message.starts(with: "HTTP/1.".utf8) else { return ProtocolReader.isFramed(opening) ? true : nil }
    guard let end = message.firstRange(of: Self.endOfHeaders) else { return false }
    let headers: String = String(decoding: message[..<end.lowerBound], as: UTF8.self).lowercased()
    return headers.contains("\r\ncontent-length:") || headers.contains("\r\ntransfer-encoding: chunked")
  }

  /// The numbers of bytes after which a segment of a reply may be cut.
  ///
  /// HTTP is cut only in its body, because half of the headers look like a response without a length.
  package static func cuts(inReply data: [UInt8]) -> Range<Int> {
    guard data.starts(with: "HTTP/1.".utf8) else { return 1..<max(1, data.count) }
    return (HTTP.withoutInterim(data).firstRange(of: endOfHeaders)?.upperBound ?? data.count)..<data.count
  }
}
