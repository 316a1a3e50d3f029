package import EddyHistory
package import EddyNetwork
package import EddyTiming
import EddyWire

extension Wait {
  /// The last request on the connection; nil if the messages do not show it. O(their length).
  package func lastRequest(in messages: [MessageRecord], until time: Instant) -> (
    label: String?, message: Int
  )? {
    let earlier: ArraySlice<MessageRecord> = messages.prefix { $0.sent <= time }
    guard !addresses.isEmpty, let last = earlier.last else { return nil }
    // The request may be in the journal's gap, so only the messages after it count.
    let start: Int = earlier.indices.first { last.id - earlier[$0].id == earlier.count - 1 - $0 } ?? 0
    let segments: [MessageRecord] = earlier[start...].filter {
      guard let (_, from, to) = $0.parsed.segmentHeader else { return false }
      return addresses == [from, to] || addresses == [to, from]
    }
    guard let call = TCPReader(segments).finish().last(where: { !$0.requestBytes.isEmpty }) else {
      return nil
    }
    let writes: [Int] = call.writes.filter(\.isRequest).map { $0.messages[0] }
    guard call.wire == .opaque else { return (call.label, writes[0]) }
    guard let record = segments.first(where: { $0.id == writes.last }) else { return nil }
    guard record.type == "tcp" else { return (record.type, record.id) }
    let text: String? = try? record.parsed.optionalString("text")
    return (text?.split(whereSeparator: \.isWhitespace).first.map(String.init), record.id)
  }
}
