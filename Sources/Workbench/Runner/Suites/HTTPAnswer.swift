/// A response of HTTP/1, whatever its segments and chunks were.
struct HTTPAnswer {
  /// The endings of the names of headers that differ between equal answers.
  private static let varying: [String] = [
    "date", "etag", "expires", "-modified", "-length", "-id", "time", "timing", "connection", "keep-alive",
  ]

  let code: Int
  /// The other headers, in lowercase.
  private(set) var headers: [UInt8] = []
  private(set) var body: [UInt8] = []
  private(set) var isComplete = true

  /// The bytes after a `100 Continue` or `103 Early Hints`.
  static func withoutInterim(_ bytes: [UInt8]) -> ArraySlice<UInt8> {
    var rest: ArraySlice<UInt8> = bytes[...]
    while rest.starts(with: "HTTP/1.1 10".utf8), !rest.starts(with: "HTTP/1.1 101".utf8) {
      while let line = rest.popLine(), !line.isEmpty {}
    }
    return rest
  }

  init?(_ bytes: [UInt8], isForHead: Bool) {
    var rest: ArraySlice<UInt8> = Self.withoutInterim(bytes)
    guard let first = rest.popLine(), let code = Int(first.dropFirst(9).prefix(3)) else { return nil }
    self.code = code
    var length = 0
    var isChunked = false
    while let line = rest.popLine()?.lowercased(), !line.isEmpty {
      let name: Substring = line.prefix { $0 != ":" }
      if name == "content-length" { length = Int(line.drop(while: { !$0.isNumber })) ?? 0 }
      if name == "transfer-encoding" { isChunked = line.hasSuffix("chunked") }
      if !Self.varying.contains(where: { name.hasSuffix($0) }) { headers += "\(line)\n".utf8 }
    }
    if isForHead || code == 204 || code == 304 { return }
    guard isChunked else {
      body = Array(rest)
      isComplete = rest.count >= length
      return
    }
    while let line = rest.popLine(), let size = Int(line.prefix(while: \.isHexDigit), radix: 16) {
      if size == 0 { return }
      body += rest.prefix(size)
      rest = rest.dropFirst(min(size, rest.count) + 2)
    }
    isComplete = false
  }
}

extension ArraySlice<UInt8> {
  /// Removes a line, and returns it without its ending. Nil if no bytes are left.
  mutating func popLine() -> String? {
    guard !isEmpty else { return nil }
    let line: ArraySlice<UInt8> = prefix(while: { $0 != 0x0A })
    self = dropFirst(line.count + 1)
    let text: ArraySlice<UInt8> = line.last == 0x0D ? line.dropLast() : line
    return String(decoding: text, as: UTF8.self)
  }
}
