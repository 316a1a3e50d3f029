import EddyText
import EddyVirtualKernel

/// Finds out what the calls of one connection mean. It recognizes protocols by their bytes, on any port.
struct CallReader {
  private static let redisSetup: [Substring] =
    "AUTH CLIENT COMMAND HELLO INFO MULTI PING QUIT SCRIPT SELECT UNWATCH WATCH".split(separator: " ")
  private static let redisReads: [Substring] = """
    DBSIZE EXISTS GET HEXISTS HGET HGETALL HKEYS HLEN HMGET HSCAN HVALS KEYS LINDEX LLEN LRANGE MGET PTTL SCAN \
    SCARD SINTER SISMEMBER SMEMBERS SSCAN STRLEN SUNION TTL TYPE XLEN XRANGE XREVRANGE ZCARD ZCOUNT ZRANGE \
    ZRANGEBYSCORE ZRANK ZREVRANGE ZREVRANGEBYSCORE ZREVRANK ZSCORE
    """.split(separator: " ")
  private static let sqlSetup: [Substring] =
    "BEGIN CLOSE DEALLOCATE DISCARD RELEASE RESET SAVEPOINT SET SHOW START UNLISTEN".split(separator: " ")
  private static let sqlReads: [Substring] = "COMMIT DECLARE END FETCH ROLLBACK SELECT".split(separator: " ")

  private(set) var isInTransaction = false
  private var isPostgreSQL = false
  private var isEncrypted = false
  private var prepared: [String: SQLStatement] = [:]
  private var hasTentativeChange = false
  /// The pattern of the previous call of the transaction.
  private var context = 0

  mutating func read(_ request: [UInt8], _ answer: [UInt8], into call: inout SuiteCall) {
    let isHello: Bool = request.starts(with: [0x16, 3])
    if isHello { isEncrypted = true }
    // A StartupMessage or a request for encryption begins with its length and its version.
    let version: [UInt8] = Array(request.dropFirst(4).prefix(3))
    if request.count >= 8, request[0] == 0, Int(request[3]) == request.count % 256 {
      if version == [0, 3, 0] || version == [4, 0xD2, 0x16] { isPostgreSQL = true }
    }
    var rest: ArraySlice<UInt8> = request.prefix(8_000)
    let words: [Substring] = (rest.popLine() ?? "").split(separator: " ")
    call.request = request.stableHash
    call.answer = answer.stableHash
    if isPostgreSQL, !isEncrypted {
      readPostgreSQL(request, answer, into: &call)
    } else if words.count == 3, words[2].hasPrefix("HTTP/1") {
      Self.readHTTP(method: words[0], target: words[1], answer, into: &call)
    } else if request.starts(with: "*".utf8), rest.starts(with: "$".utf8) {
      readRedis(request, answer, into: &call)
    } else {
      let isControl: Bool = isHello || (answer.isEmpty && isEncrypted)
      if isEncrypted { call.label = isHello ? "handshake" : "TLS" }
      call.effect = isControl ? .setup : .change
      call.request = request.count
      call.shape = answer.count
      call.pattern = "\(request.count) \(answer.count)".utf8.stableHash
      return
    }
    call.shape = (call.status.utf8 + call.headers + call.body).withoutIDs.stableHash
    if call.error == nil, let last = call.writes.last { call.end = last.time }
  }

  private static func readHTTP(
    method: Substring, target: Substring, _ bytes: [UInt8], into call: inout SuiteCall
  ) {
    call.wire = .http
    call.effect = ["GET", "HEAD", "OPTIONS"].contains(method) ? .read : .change
    call.resource = String(target.prefix { $0 != "?" })
    let parts: [Substring] = call.resource.split(separator: "/").map { (part: Substring) -> Substring in
      let isVersion: Bool = part.count <= 3 && part.hasPrefix("v")
      let isHex: Bool = part.count >= 8 && part.allSatisfy(\.isHexDigit)
      let isID: Bool = part.contains { $0.isNumber || $0 == "%" || $0 == "@" }
      return isHex || (isID && !isVersion) ? ":id" : part
    }
    call.label = "\(method) /\(parts.joined(separator: "/"))".visible(limit: 100)
    guard let answer = HTTPAnswer(bytes, isForHead: method == "HEAD") else {
      call.error = "no answer"
      return
    }
    call.status = "HTTP \(answer.code)"
    if !answer.isComplete { call.error = "half an answer" }
    if answer.code >= 500 || answer.code == 408 || answer.code == 429 { call.error = call.status }
    (call.headers, call.body) = (answer.headers, answer.body)
    let content: [UInt8] = answer.headers + answer.body
    call.answer = content.stableHash ^ answer.code
    call.pattern = content.maskedHash ^ answer.code
  }

  private mutating func readRedis(_ request: [UInt8], _ answer: [UInt8], into call: inout SuiteCall) {
    call.wire = .redis
    var rest: ArraySlice<UInt8> = request[...]
    // The first change stands for a pipeline.
    while let header = rest.popLine(), let count = Int(header.dropFirst()) {
      var words: [String] = []
      while words.count < count, let line = rest.popLine(), let size = UInt32(line.dropFirst()) {
        words.append(String(decoding: rest.prefix(min(Int(size), 100)), as: UTF8.self))
        rest = rest.dropFirst(Int(size) + 2)
      }
      guard let name = words.first?.uppercased() else { break }
      if ["MULTI", "EXEC", "DISCARD"].contains(name) { isInTransaction = name == "MULTI" }
      guard call.effect != .change, !Self.redisSetup.contains(name[...]) else { continue }
      if name == "EXEC", call.effect == .read { continue }
      call.label = name
      call.resource = words.count > 1 ? words[1] : ""
      call.effect = Self.redisReads.contains(name[...]) ? .read : .change
    }
    if isInTransaction, call.effect == .change { call.effect = .tentative }
    rest = answer[...]
    while let line = rest.popLine() {
      if call.status.isEmpty { call.status = line.visible(limit: 60) }
      if line.hasPrefix("-") { call.error = String(line.prefix { $0 != " " }) }
      if line.hasPrefix("$"), let size = UInt32(line.dropFirst()) { rest = rest.dropFirst(Int(size) + 2) }
    }
    call.body = Array(answer.drop { $0 != 0x0A }.dropFirst())
    call.pattern = answer.maskedHash ^ request.maskedHash
  }

  /// The values of a DataRow, as `(a, b)`.
  private static func row(_ body: ArraySlice<UInt8>) -> [UInt8] {
    var rest: ArraySlice<UInt8> = body.dropFirst(2)
    var values: [[UInt8]] = []
    while rest.count >= 4 {
      let length: Int = rest.prefix(4).reduce(0) { $0 << 8 | Int($1) }
      let isNull: Bool = length == UInt32.max
      values.append(isNull ? Array("NULL".utf8) : Array(rest.dropFirst(4).prefix(length)))
      rest = rest.dropFirst(isNull ? 4 : 4 + length)
    }
    return Array("(".utf8) + values.joined(separator: ", ".utf8) + ") ".utf8
  }

  private mutating func readPostgreSQL(_ request: [UInt8], _ answer: [UInt8], into call: inout SuiteCall) {
    call.wire = .postgreSQL
    call.label = "handshake"
    var commits = false
    for message in PostgreSQLMessage.all(in: request) {
      // Terminate has no answer.
      if message.letter == "X" { call.error = nil }
      let statement: SQLStatement? = message.letter == "B" ? prepared[message.string(1)] : message.statement
      if message.letter == "P" { prepared[message.string(0)] = statement }
      guard let statement, call.effect != .change else { continue }
      commits = statement.verb == "COMMIT" || statement.verb == "END"
      if call.effect == .setup { call.label = statement.label }
      guard message.letter != "P", !Self.sqlSetup.contains(statement.verb[...]) else { continue }
      call.label = statement.label
      call.resource = statement.table ?? ""
      call.effect = Self.sqlReads.contains(statement.verb[...]) ? .read : .change
    }
    for message in PostgreSQLMessage.all(in: answer) {
      switch message.letter {
      case "C": call.status = message.string(0)
      case "D": call.body += Self.row(message.body)
      case "Z": isInTransaction = message.string(0) != "I"
      case "E":
        let fields: [String] = (0..<3).map { message.string($0) }
        let code: String = fields.first(where: { $0.hasPrefix("C") }) ?? ""
        call.error = "SQLSTATE \(code.dropFirst())"
      default: break
      }
    }
    if commits, hasTentativeChange { call.effect = .change }
    if isInTransaction, !commits, call.effect == .change { call.effect = .tentative }
    hasTentativeChange = isInTransaction && (hasTentativeChange || call.effect == .tentative)
    call.pattern = "\(context) \(call.label) \(call.status)".utf8.stableHash
    context = isInTransaction ? call.pattern : 0
  }
}

extension Sequence<UInt8> {
  /// FNV-1a, which is the same in every process.
  fileprivate var stableHash: Int {
    var hash: UInt64 = 0xCBF2_9CE4_8422_2325
    for byte in self { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01B3 }
    return Int(hash & 0xFFFF_FFFF_FFFF)
  }

  /// Replaces IDs and times, which are eight or more hexadecimal digits or `-T:.` in a row, with `*`.
  var withoutIDs: [UInt8] {
    var masked: [UInt8] = []
    var length: Int = 0
    for byte in self {
      switch Unicode.Scalar(byte) {
      case "0"..."9", "a"..."f", "A"..."F", "-", "T", ":", ".": length += 1
      default: length = 0
      }
      if length == 8 { masked.removeLast(7) }
      if length <= 8 { masked.append(length == 8 ? UInt8(ascii: "*") : byte) }
    }
    return masked
  }

  /// A hash to which all numbers and hexadecimal IDs are equal.
  fileprivate var maskedHash: Int {
    var masked: [UInt8] = []
    var wordStart = 0
    var isInNumber = false
    for byte in self {
      let isDigit: Bool = byte >= 0x30 && byte <= 0x39
      let isHexLetter: Bool = byte >= 0x61 && byte <= 0x66
      if isInNumber, isDigit || isHexLetter { continue }
      if isDigit { masked.removeLast(masked.count - wordStart) }
      masked.append(isDigit ? 0x30 : byte)
      isInNumber = isDigit
      if !isHexLetter { wordStart = masked.count }
    }
    return masked.stableHash
  }
}
