import EddyTraffic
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
    var data: [UInt8] = message.payload ?? []
    // The data is the last field.
    let key: String = message.contains("text") ? ",\"text\":" : ",\"bytes\":"
    guard data.starts(with: "HTTP/1.".utf8), !data.starts(with: "HTTP/1.1 1".utf8),
      let statusEnd = data.firstIndex(of: 0x0A), let field = line.firstRange(of: Array(key.utf8))
    else { return line }
    data.insert(contentsOf: "Connection: close\r\n".utf8, at: statusEnd + 1)
    var changed: [UInt8] = Array(line[..<field.lowerBound])
    changed.append(contentsOf: ",\"bytes\":\"\(data.base64)\"}}".utf8)
    return changed
  }
}
