package import EddyNetwork
package import EddyWire

extension [MessageRecord] {
  /// The same messages, but a segment that continues an HTTP request or response has the label of its first segment.
  ///
  /// Many libraries send the headers and the body separately, and a body alone has only the label `tcp`.
  ///
  /// - Complexity: O(messages), and O(their length) in a run with HTTP.
  package func labellingHTTPBodies() -> [MessageRecord] {
    guard contains(where: { $0.type == "tcp" }), contains(where: \.startsHTTPMessage) else { return self }
    var messages = self
    // By the addresses of the sender and the receiver.
    var openLabels: [[String]: String] = [:]
    for (index, record) in enumerated() where record.isSegment {
      guard case ("data", let from, let to)? = record.parsed.segmentHeader else { continue }
      if record.type == "tcp" {
        if let label = openLabels[[from, to]] { messages[index].type = label + " body" }
      } else if !record.type.hasSuffix(" body") {
        // After status 101, the connection has another protocol.
        openLabels[[from, to]] = record.startsHTTPMessage && record.type != "HTTP 101" ? record.type : nil
        openLabels[[to, from]] = nil
      }
    }
    return messages
  }
}

extension MessageRecord {
  /// Whether the label is like `HTTP 200` or `POST /orders`.
  package var startsHTTPMessage: Bool {
    type.hasPrefix("HTTP ") || type.utf8.contains(UInt8(ascii: "/")) && type.contains(" /")
  }
}

extension Message {
  /// The kind of a segment, such as `data`, and the addresses of its sockets; nil for a Maelstrom message.
  var segmentHeader: (kind: String, from: String, to: String)? {
    try? (string("tcp"), string("from"), string("to"))
  }

  /// The data of a segment; nil if it has none.
  package var payload: [UInt8]? {
    if let text = try? optionalString("text") { return Array(text.utf8) }
    return try? [UInt8](base64: string("bytes"))
  }
}
