/// Decides which protocol reads a segment, or the calls of one connection.
package struct ProtocolReader {
  /// The first bytes of HTTP, Redis and NATS.
  private static let beginnings = Array("*$:+-".utf8) + (UInt8(ascii: "A")...UInt8(ascii: "Z"))

  private var postgreSQL: PostgreSQL?
  private var mySQL: MySQL?
  private var isEncrypted = false

  /// The name of the first message in a segment; nil for an unknown protocol and for the rest of a message.
  ///
  /// A single segment does not show how its connection began, so binary protocols are recognized by their ports.
  package static func label(of data: [UInt8], from source: UInt16, to destination: UInt16) -> String? {
    let bytes: ArraySlice<UInt8> = data.prefix(400)
    // Most segments of a binary protocol fail this test, before any string is made.
    if let start = bytes.first, beginnings.contains(start), bytes.contains(0x0A) {
      let lines: [String] = bytes.split(maxSplits: 4, omittingEmptySubsequences: false) { $0 == 0x0A }
        .map { String(decoding: $0.last == 0x0D ? $0.dropLast() : $0, as: UTF8.self) }
      let words: [Substring] = lines[0].split(separator: " ")
      if let label = HTTP.label(of: words) ?? Redis.label(of: lines) ?? NATS.label(of: words) { return label }
    }
    switch (source, destination) {
    case (2380, _), (_, 2380): return Etcd.label(of: Array(bytes))
    case (2888, _), (_, 2888): return ZooKeeper.label(of: Array(bytes))
    case (5432, _), (_, 5432): return PostgreSQL.label(of: Array(bytes), isReply: source == 5432)
    default: return nil
    }
  }

  /// Whether a healthy server may leave a request unanswered: a blocking command of Redis, or a message to NATS.
  package static func needsNoAnswer(_ request: [UInt8]) -> Bool {
    let names: String =
      "BLMOVE BLMPOP BLPOP BRPOP BRPOPLPUSH BZMPOP BZPOPMAX BZPOPMIN XREAD XREADGROUP REPLCONF "
      + "HPUB PONG PUB SUB UNSUB"
    let text: String =
      label(of: request, from: 0, to: 0) ?? String(decoding: request.prefix(20), as: UTF8.self)
    return names.split(separator: " ").contains(text.uppercased().prefix(while: \.isLetter))
  }

  /// Whether a connection that begins with these bytes has a protocol whose messages say where they end. HTTP/1 promises
  /// that only for requests.
  static func isFramed(_ opening: [UInt8]) -> Bool {
    var call: TCPCall = TCPCall(
      caller: "", callee: "", port: 0, connection: 0, start: 0, requestBytes: opening)
    var reader: ProtocolReader = ProtocolReader()
    reader.read(&call)
    return call.wire != .opaque || opening.starts(with: "PRI * HTTP/2.0".utf8)
  }

  /// Finds out what the connection's next call means. It recognizes protocols by their bytes, on any port.
  mutating func read(_ call: inout TCPCall) {
    // A message of another protocol may begin like a handshake record, so the first must have a ClientHello.
    let isHello: Bool =
      call.requestBytes.starts(with: [0x16, 3])
      && (isEncrypted || mySQL == nil && call.requestBytes.dropFirst(5).starts(with: [1, 0]))
    if isHello { isEncrypted = true }
    if postgreSQL == nil { postgreSQL = PostgreSQL(startup: call.requestBytes) }
    var rest: ArraySlice<UInt8> = call.requestBytes.prefix(8_000)
    let words: [Substring] = (rest.popLine() ?? "").split(separator: " ")
    if postgreSQL != nil, !isEncrypted {
      postgreSQL?.read(&call)
    } else if mySQL == nil, HTTP.isRequest(words) {
      HTTP.read(&call, method: words[0], target: words[1])
    } else if mySQL == nil, call.requestBytes.starts(with: "*".utf8), rest.starts(with: "$".utf8) {
      Redis.read(&call)
    } else {
      if isEncrypted { call.label = isHello ? "handshake" : "TLS" }
      call.effect = isHello || (call.answerBytes.isEmpty && isEncrypted) ? .setup : .change
      if mySQL == nil { mySQL = MySQL(handshake: call.requestBytes) }
      mySQL?.name(&call)
    }
    if call.wire != .opaque, call.error == nil, let last = call.writes.last { call.end = last.time }
  }
}
