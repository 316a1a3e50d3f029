import EddyHistory
package import EddyNetwork
import EddyText
import EddyTiming
import EddyWire

extension [MessageRecord] {
  /// The messages without the secrets in their connections. A secret may span several segments.
  ///
  /// A mask has the length of its secret, so that the protocols can still be read.
  ///
  /// - Complexity: O(length of the segments).
  package func maskingConnections() -> [MessageRecord] {
    guard contains(where: { $0.type == "tcp connect" || $0.type == "tcp" || $0.type == "udp" }) else {
      return self
    }
    var streams: [SegmentStream] = []
    var numbers: [[String]: Int] = [:]
    for (index, record) in enumerated() where record.isSegment {
      let message: Message = record.parsed
      guard let (kind, from, to) = message.segmentHeader else { continue }
      // A port may be used again.
      if kind == "connect" || kind == "accept" || kind == "datagram" { numbers[[from, to]] = nil }
      guard let payload = message.payload ?? message.packetPayload else { continue }
      if numbers[[from, to]] == nil {
        numbers[[from, to]] = streams.count
        streams.append(SegmentStream())
      }
      let number: Int = (try? message.integer("number")) ?? 0
      streams[numbers[[from, to]] ?? 0].add(payload, number: number, ofMessage: index)
    }
    var messages: [MessageRecord] = self
    for stream in streams {
      for (index, payload) in stream.maskedSegments() { messages[index].replacePayload(with: payload) }
    }
    return messages
  }
}

extension Journal {
  /// The lines of ``messages``, without the secrets in their connections.
  package var maskedLines: [[UInt8]] { Array(records(since: .zero)).maskingConnections().map(\.line) }
}

/// The data of one direction of a connection.
private struct SegmentStream {
  private var bytes: [UInt8] = []
  private var segments: [(message: Int, range: Range<Int>)] = []
  private var rangesByNumber: [Int: Range<Int>] = [:]

  mutating func add(_ payload: [UInt8], number: Int, ofMessage index: Int) {
    if let earlier = rangesByNumber[number], bytes[earlier].elementsEqual(payload) {
      return segments.append((index, earlier))
    }
    let range: Range<Int> = bytes.count..<(bytes.count + payload.count)
    rangesByNumber[number] = range
    segments.append((index, range))
    bytes += payload
  }

  /// The new data of the messages that have a part of a secret.
  func maskedSegments() -> [(message: Int, payload: [UInt8])] {
    let fields: [Range<Int>] =
      Redis.credentials(in: bytes) + PostgreSQL.credentials(in: bytes) + MySQL.credentials(in: bytes)
    let matches: [Secrets.Match] = bytes.withUnsafeBytes { Secrets.known.matches(in: $0, .traffic) }
    guard !matches.isEmpty || !fields.isEmpty else { return [] }
    var masked: [UInt8] = bytes
    for match in Secrets.merged(matches + fields.map { Secrets.Match($0) }) {
      let name: [UInt8] =
        match.mask.utf8.count <= match.range.count ? Array(match.mask.utf8) : []
      masked[match.range] =
        (name + repeatElement(UInt8(ascii: "*"), count: match.range.count - name.count))[...]
    }
    return segments.filter { masked[$0.range] != bytes[$0.range] }.map {
      ($0.message, Array(masked[$0.range]))
    }
  }
}

extension Message {
  /// The data of a real TCP segment or UDP datagram, without the headers of its IPv4 packet.
  fileprivate var packetPayload: [UInt8]? {
    guard let packet = try? [UInt8](base64: string("packet")), packet.count >= 28 else { return nil }
    let body: ArraySlice<UInt8> = packet.dropFirst(Int(packet[0] & 15) * 4)
    let isTCP: Bool = packet[9] == 6 && body.count >= 20
    return Array(body.dropFirst(isTCP ? Int(body[body.startIndex + 12] >> 4) * 4 : 8))
  }
}

extension MessageRecord {
  fileprivate mutating func replacePayload(with payload: [UInt8]) {
    guard case .object(var message)? = try? JSONValue(parsing: String(decoding: line, as: UTF8.self)),
      case .object(var body)? = message["body"]
    else { return }
    let isText: Bool = body["text"] != nil
    body[isText ? "text" : "bytes"] = .string(
      isText ? String(decoding: payload, as: UTF8.self) : payload.base64)
    body["packet"] = nil
    message["body"] = .object(body)
    text = SharedText(Array(JSONValue.object(message).description.utf8))
  }
}
