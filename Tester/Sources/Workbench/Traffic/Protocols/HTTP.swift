import EddyText

/// HTTP/1, and the preface of HTTP/2.
enum HTTP {
  private static let methods = ["GET", "POST", "PUT", "DELETE", "HEAD", "PATCH", "OPTIONS", "CONNECT"]

  /// Whether the words of a line are a method, a target and a version.
  static func isRequest(_ words: [Substring]) -> Bool { words.count == 3 && words[2].hasPrefix("HTTP/1") }

  static func label(of words: [Substring]) -> String? {
    if isRequest(words), methods.contains(String(words[0])) { return "\(words[0]) \(path(words[1]))" }
    if words.count > 1, words[0].hasPrefix("HTTP/1") { return "HTTP \(words[1])" }
    return words == ["PRI", "*", "HTTP/2.0"] ? "HTTP/2" : nil
  }

  /// A path without its query, and with "…" for parts that are ids, which no other request has.
  private static func path(_ text: Substring) -> String {
    let parts = text.prefix { $0 != "?" }.split(separator: "/", omittingEmptySubsequences: false)
    return parts.map { isHexID($0) ? "…" : String($0) }.joined(separator: "/")
  }

  private static func isHexID(_ part: Substring) -> Bool { part.count >= 8 && part.allSatisfy(\.isHexDigit) }

  static func read(_ call: inout TCPCall, method: Substring, target: Substring) {
    call.wire = .http
    call.effect = ["GET", "HEAD", "OPTIONS"].contains(method) ? .read : .change
    call.resource = String(target.prefix { $0 != "?" })
    let parts: [Substring] = call.resource.split(separator: "/").map { (part: Substring) -> Substring in
      let isVersion: Bool = part.count <= 3 && part.hasPrefix("v")
      let isID: Bool = part.contains { $0.isNumber || $0 == "%" || $0 == "@" }
      return isHexID(part) || (isID && !isVersion) ? ":id" : part
    }
    call.label = "\(method) /\(parts.joined(separator: "/"))".visible(limit: 100)
    var rest: ArraySlice<UInt8> = withoutInterim(call.answerBytes)
    guard let first = rest.popLine(), let code = Int(first.dropFirst(9).prefix(3)) else {
      call.error = "no answer"
      return
    }
    call.code = code
    call.status = "HTTP \(code)"
    let hasBody: Bool = method != "HEAD" && code != 204 && code != 304
    if !readContent(&rest, hasBody: hasBody, into: &call) { call.error = "half an answer" }
    if code >= 500 || code == 408 || code == 429 { call.error = call.status }
  }

  /// The bytes after a `100 Continue` or `103 Early Hints`.
  static func withoutInterim(_ bytes: [UInt8]) -> ArraySlice<UInt8> {
    var rest: ArraySlice<UInt8> = bytes[...]
    while rest.starts(with: "HTTP/1.1 10".utf8), !rest.starts(with: "HTTP/1.1 101".utf8) {
      while let line = rest.popLine(), !line.isEmpty {}
    }
    return rest
  }

  /// Reads the headers and the body, whatever its chunks were. Returns whether the body is complete.
  private static func readContent(_ rest: inout ArraySlice<UInt8>, hasBody: Bool, into call: inout TCPCall)
    -> Bool
  {
    var length = 0
    var isChunked = false
    while let line = rest.popLine()?.lowercased(), !line.isEmpty {
      let name: Substring = line.prefix { $0 != ":" }
      if name == "content-length" { length = Int(line.drop(while: { !$0.isNumber })) ?? 0 }
      if name == "transfer-encoding" { isChunked = line.hasSuffix("chunked") }
      call.headers += "\(line)\n".utf8
    }
    guard hasBody else { return true }
    guard isChunked else {
      call.body = Array(rest)
      return rest.count >= length
    }
    while let line = rest.popLine(), let size = Int(line.prefix(while: \.isHexDigit), radix: 16) {
      if size == 0 { return true }
      call.body += rest.prefix(size)
      rest = rest.dropFirst(min(size, rest.count) + 2)
    }
    return false
  }
}
