package import EddyNetwork
import EddyWire

/// Sorts segments into connections, after a run or while it goes on.
package final class TCPReader {
  private var all: [ConnectionReader] = []
  private var byAddresses: [[String]: ConnectionReader] = [:]

  /// - Parameter records: In the order of sending.
  package init(_ records: some Sequence<MessageRecord>) {
    for record in records { _ = add(record) }
  }

  /// Adds the next segment. Returns its call so far, if the segment begins the request or the reply.
  package func follow(_ record: MessageRecord) -> (call: TCPCall, isRequest: Bool)? {
    guard let connection = add(record), let isRequest = connection.beganRequest else { return nil }
    return (connection.current, isRequest)
  }

  /// Ends all connections, and returns their calls in the order of their starts.
  func finish() -> [TCPCall] { all.flatMap { $0.finish() }.sorted { $0.start < $1.start } }

  /// Returns the connection of the segment; nil for any other message.
  func add(_ record: MessageRecord) -> ConnectionReader? {
    let segment: Message = record.parsed
    guard let (kind, from, to) = segment.segmentHeader else { return nil }
    if kind == "connect", (try? segment.integer("repetition")) == nil {
      all.append(ConnectionReader(record, to: to))
      byAddresses[[from, to]] = all.last
    }
    let connection: ConnectionReader? = byAddresses[[from, to]] ?? byAddresses[[to, from]]
    connection?.add(record, segment, kind: kind)
    return connection
  }
}
