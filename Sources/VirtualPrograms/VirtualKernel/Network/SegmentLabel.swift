import EddyWire

extension Segment {
  /// A short description, which similar segments share. Diagrams first hide those that begin with `tcp `,
  /// except resets.
  var label: String {
    switch content {
    case .syn: "tcp connect"
    case .synAck: "tcp accept"
    case .fin: "tcp end"
    case .rst: "tcp reset"
    case .windowUpdate: "tcp window"
    case .keepAliveProbe, .keepAliveAck: "tcp keep-alive"
    case .datagram: "udp"
    case .data(let bytes):
      Self.label(of: bytes.prefix(400)) ?? BinaryProtocol.label(
        of: bytes.prefix(400), ports: [from.port, to.port])
        ?? "tcp"
    }
  }

  private static let methods = ["GET", "POST", "PUT", "DELETE", "HEAD", "PATCH", "OPTIONS", "CONNECT"]

  /// The first bytes of HTTP, Redis and NATS.
  private static let beginnings = Array("*$:+-".utf8) + (UInt8(ascii: "A")...UInt8(ascii: "Z"))

  /// The first words of protocols whose beginning is text; nil for others.
  private static func label(of bytes: ArraySlice<UInt8>) -> String? {
    // Most segments of a binary protocol end here, before any string is made.
    guard let start = bytes.first, beginnings.contains(start), bytes.contains(0x0A) else { return nil }
    let lines = bytes.split(maxSplits: 4, omittingEmptySubsequences: false) { $0 == 0x0A }
      .map { String(decoding: $0.last == 0x0D ? $0.dropLast() : $0, as: UTF8.self) }
    guard let first = lines.first, lines.count > 1 else { return nil }
    let words = first.split(separator: " ")
    if words.count == 3, methods.contains(String(words[0])), words[2].hasPrefix("HTTP/1") {
      return "\(words[0]) \(path(words[1]))"
    }
    if words.count > 1, words[0].hasPrefix("HTTP/1") { return "HTTP \(words[1])" }
    if first == "PRI * HTTP/2.0" { return "HTTP/2" }
    return redis(lines) ?? nats(words)
  }

  /// A path without its query, and with "…" for parts that are ids, which no other request has.
  private static func path(_ text: Substring) -> String {
    let parts = text.prefix { $0 != "?" }.split(separator: "/", omittingEmptySubsequences: false)
    return parts.map { $0.count >= 8 && $0.allSatisfy(\.isHexDigit) ? "…" : String($0) }.joined(
      separator: "/")
  }

  /// A command of Redis is an array of strings, each after its length.
  private static func redis(_ lines: [String]) -> String? {
    let isText = lines[0].unicodeScalars.allSatisfy { (" "..."~").contains($0) }
    guard isText, let mark = lines[0].first, lines[0].dropFirst().allSatisfy({ $0.isNumber || mark != "*" })
    else { return nil }
    switch mark {
    case "*" where lines.count > 2 && lines[1].hasPrefix("$"): return lines[2].uppercased()
    case "$", ":", "+": return "reply"
    case "-": return "error"
    default: return nil
    }
  }

  private static let verbs: Set<String> = [
    "INFO", "CONNECT", "PING", "PONG", "SUB", "UNSUB", "PUB", "HPUB", "MSG", "HMSG", "RMSG", "RS+", "RS-",
    "+OK", "-ERR",
  ]

  private static func nats(_ words: [Substring]) -> String? {
    words.first.flatMap { verbs.contains(String($0)) ? String($0) : nil }
  }
}
