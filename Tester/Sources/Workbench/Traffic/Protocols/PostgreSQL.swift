/// PostgreSQL's protocol, and the state of one session.
struct PostgreSQL {
  private static let types: [Unicode.Scalar: String] = [
    "Q": "Query", "P": "Parse", "B": "Bind", "E": "Execute", "C": "CommandComplete", "T": "RowDescription",
    "Z": "ReadyForQuery", "R": "Authentication", "X": "Terminate", "W": "CopyBothResponse",
  ]

  private var prepared: [String: SQLStatement] = [:]
  private var hasTentativeChange = false

  /// Nil unless the bytes are a StartupMessage or a request for encryption, which begin with a length and a version.
  init?(startup bytes: [UInt8]) {
    guard bytes.count >= 8, bytes[0] == 0, Int(bytes[3]) == bytes.count % 256,
      bytes[4..<7] == [0, 3, 0] || bytes[4..<7] == [4, 0xD2, 0x16]
    else { return nil }
  }

  /// A letter and a length. Replicas are sent their log in copied data, which begins with a letter of its own.
  static func label(of bytes: [UInt8], isReply: Bool) -> String? {
    guard bytes.count >= 6, bytes[1..<5].bigEndian < 1 << 24 else { return nil }
    let messages: [PostgreSQLMessage] = PostgreSQLMessage.all(in: bytes)
    if let statement = messages.first?.statement { return statement.label }
    if isReply, messages.contains(where: { $0.letter == "E" }) { return "ErrorResponse" }
    if isReply, bytes[0] != UInt8(ascii: "T"), messages.contains(where: { $0.letter == "C" }) {
      return "CommandComplete"
    }
    guard bytes[0] == UInt8(ascii: "d") else { return types[Unicode.Scalar(bytes[0])] }
    switch bytes[5] {
    case UInt8(ascii: "w"): return "WAL"
    case UInt8(ascii: "k"): return "keepalive"
    case UInt8(ascii: "r"): return "standby status"
    default: return "CopyData"
    }
  }

  mutating func read(_ call: inout TCPCall) {
    call.wire = .postgreSQL
    call.label = "handshake"
    var commits = false
    for message in PostgreSQLMessage.all(in: call.requestBytes) {
      // Terminate has no answer.
      if message.letter == "X" { call.error = nil }
      let statement: SQLStatement? = message.letter == "B" ? prepared[message.string(1)] : message.statement
      if message.letter == "P" { prepared[message.string(0)] = statement }
      guard let statement, call.effect != .change else { continue }
      commits = statement.isCommit
      if call.effect == .setup { call.label = statement.label }
      guard message.letter != "P", statement.effect != .setup else { continue }
      call.label = statement.label
      call.resource = statement.table ?? ""
      call.effect = statement.effect
    }
    for message in PostgreSQLMessage.all(in: call.answerBytes) {
      switch message.letter {
      case "C": call.status = message.string(0)
      case "D": call.body += message.row
      case "Z": call.isInTransaction = message.string(0) != "I"
      case "E":
        let fields: [String] = (0..<3).map { message.string($0) }
        let code: String = fields.first(where: { $0.hasPrefix("C") }) ?? ""
        call.error = "SQLSTATE \(code.dropFirst())"
      default: break
      }
    }
    if commits, hasTentativeChange { call.effect = .change }
    if call.isInTransaction, !commits, call.effect == .change { call.effect = .tentative }
    hasTentativeChange = call.isInTransaction && (hasTentativeChange || call.effect == .tentative)
  }
}

/// A message of PostgreSQL's protocol: a letter, a length and a body.
private struct PostgreSQLMessage {
  let letter: Unicode.Scalar
  let body: ArraySlice<UInt8>

  /// The messages at the beginning of the bytes. The last one may be cut off.
  static func all(in bytes: [UInt8]) -> [PostgreSQLMessage] {
    var messages: [PostgreSQLMessage] = []
    var rest: ArraySlice<UInt8> = bytes[...]
    while rest.count >= 5, let first = rest.first, first != 0 {
      let length: Int = rest.dropFirst().prefix(4).bigEndian
      guard length >= 4 else { break }
      messages.append(
        PostgreSQLMessage(letter: Unicode.Scalar(first), body: rest.dropFirst(5).prefix(length - 4)))
      rest = rest.dropFirst(1 + length)
    }
    return messages
  }

  /// One of the zero-terminated strings with which the body begins; empty if there are fewer.
  func string(_ index: Int) -> String {
    let parts: [ArraySlice<UInt8>] = body.split(
      separator: 0, maxSplits: index + 1, omittingEmptySubsequences: false)
    return index < parts.count ? String(decoding: parts[index], as: UTF8.self) : ""
  }

  /// The values of a DataRow, as `(a, b)`.
  var row: [UInt8] {
    var rest: ArraySlice<UInt8> = body.dropFirst(2)
    var values: [[UInt8]] = []
    while rest.count >= 4 {
      let length: Int = rest.prefix(4).bigEndian
      let isNull: Bool = length == UInt32.max
      values.append(isNull ? Array("NULL".utf8) : Array(rest.dropFirst(4).prefix(length)))
      rest = rest.dropFirst(isNull ? 4 : 4 + length)
    }
    return Array("(".utf8) + values.joined(separator: ", ".utf8) + ") ".utf8
  }

  /// The statement of a Query or a Parse.
  var statement: SQLStatement? {
    letter == "Q" || letter == "P" ? SQLStatement(string(letter == "Q" ? 0 : 1)) : nil
  }
}

extension PostgreSQL {
  /// The bodies of the messages with a password or its proof in a client's data.
  static func credentials(in bytes: [UInt8]) -> [Range<Int>] {
    var start: Int = 0
    // A request for encryption may precede the StartupMessage.
    while bytes.count >= start + 8, bytes[start] == 0, case let length = bytes[start..<start + 4].bigEndian,
      length >= 8,
      bytes[start + 4..<start + 7] == [0, 3, 0] || bytes[start + 4..<start + 7] == [4, 0xD2, 0x16]
    {
      start += length
    }
    guard start > 0 else { return [] }
    return PostgreSQLMessage.all(in: Array(bytes.dropFirst(start).prefix(1 << 16))).prefix {
      $0.letter == "p"
    }.map {
      (start + $0.body.startIndex)..<(start + $0.body.endIndex - ($0.body.last == 0 ? 1 : 0))
    }
  }
}
