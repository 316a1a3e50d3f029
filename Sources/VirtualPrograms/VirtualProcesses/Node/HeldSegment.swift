import EddyWire

/// A segment that arrives while a suite is held.
///
/// Servers close idle connections during the hold. A client whose clock has stopped does not expect that, and some, such as
/// Node's `http`, would fail their next request.
package enum HeldSegment {
  /// Adds `Connection: close` if the segment begins a final HTTP response, as a proxy may do.
  package static func endingKeepAlive(_ line: [UInt8]) -> [UInt8] {
    guard let message = try? Message(parsing: line), (try? message.string("tcp")) == "data" else {
      return line
    }
    let text: String? = try? message.string("text")
    let encoded: String = (try? message.string("bytes")) ?? ""
    var data: [UInt8] = [UInt8](base64: encoded) ?? []
    if let text { data = Array(text.utf8) }
    // The data is the last field.
    let key: String = text == nil ? ",\"bytes\":" : ",\"text\":"
    guard data.starts(with: "HTTP/1.".utf8), !data.starts(with: "HTTP/1.1 1".utf8),
      let statusEnd = data.firstIndex(of: 0x0A), let field = line.firstRange(of: Array(key.utf8))
    else { return line }
    data.insert(contentsOf: "Connection: close\r\n".utf8, at: statusEnd + 1)
    var changed: [UInt8] = Array(line[..<field.lowerBound])
    changed.append(contentsOf: ",\"bytes\":\"\(data.base64)\"}}".utf8)
    return changed
  }
}
