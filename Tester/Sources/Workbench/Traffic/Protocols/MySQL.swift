/// Names the calls of a session with MySQL or MariaDB. Their answers are not read.
struct MySQL {
  private enum Command: UInt8 {
    case query = 0x03
    case ping = 0x0E
    case prepare = 0x16
    case execute = 0x17
  }

  /// Capabilities of a client.
  private static let protocol41: Int = 0x200, ssl: Int = 0x800
  /// MariaDB's ID for the statement that was prepared last.
  private static let lastStatement: Int = 0xFFFF_FFFF
  private static let changes: Set<String> = ["INSERT", "UPDATE", "DELETE", "REPLACE"]

  private var prepared: [Int: SQLStatement] = [:]
  /// The label of the first change of the open transaction.
  private var firstChange: String?

  /// Nil unless the bytes answer the server's greeting without asking for TLS: packet 1, with capabilities and 19 zeros.
  init?(handshake bytes: [UInt8]) {
    guard bytes.count > 36, bytes[3] == 1, bytes[0..<3].littleEndian == bytes.count - 4,
      bytes[4..<8].littleEndian & (Self.protocol41 | Self.ssl) == Self.protocol41,
      bytes[13..<32].allSatisfy({ $0 == 0 })
    else { return nil }
  }

  mutating func name(_ call: inout TCPCall) {
    var label: String = "handshake"
    var rest: ArraySlice<UInt8> = call.requestBytes[...]
    while rest.count > 4 {
      let length: Int = rest.prefix(3).littleEndian
      let (isFirst, payload): (Bool, ArraySlice<UInt8>) = (
        rest[rest.startIndex + 3] == 0, rest.dropFirst(4).prefix(length)
      )
      rest = rest.dropFirst(4 + length)
      guard isFirst, let code = payload.first else { continue }
      label = self.label(of: Command(rawValue: code), payload.dropFirst(), answer: call.answerBytes) ?? label
    }
    let verb: String = String(label.prefix { $0 != " " })
    call.statement = (label, verb == "COMMIT" || verb == "ROLLBACK" ? firstChange ?? label : label)
    if ["BEGIN", "START", "COMMIT", "ROLLBACK"].contains(verb) { firstChange = nil }
    if Self.changes.contains(verb) { firstChange = firstChange ?? label }
  }

  private mutating func label(of command: Command?, _ body: ArraySlice<UInt8>, answer: [UInt8]) -> String? {
    var statement: SQLStatement? {
      SQLStatement(String(decoding: body.prefix(8_000).filter { $0 != UInt8(ascii: "`") }, as: UTF8.self))
    }
    switch command {
    case nil: return nil
    case .ping?: return "PING"
    case .query?: return statement?.label
    case .execute?: return prepared[body.prefix(4).littleEndian]?.label
    case .prepare?:
      prepared[Self.lastStatement] = statement
      if answer.count > 8, answer[4] == 0 { prepared[answer[5..<9].littleEndian] = statement }
      return statement.map { "PREPARE \($0.label)" }
    }
  }
}

extension MySQL {
  /// What a client's data has between the user's name and the first command.
  static func credentials(in bytes: [UInt8]) -> [Range<Int>] {
    // HandshakeResponse41 has the sequence number 1, and zeros after its capabilities and its character set.
    guard bytes.count > 36, bytes[3] == 1, bytes[13..<32].allSatisfy({ $0 == 0 }) else { return [] }
    var found: [Range<Int>] = []
    var rest: ArraySlice<UInt8> = bytes[...]
    while rest.count > 4, rest[rest.startIndex + 3] != 0 {
      let length: Int = rest.prefix(3).littleEndian
      var body: ArraySlice<UInt8> = rest.dropFirst(4).prefix(length)
      if found.isEmpty {
        // A packet that ends before the name asks for TLS.
        guard let name = body.dropFirst(32).firstIndex(of: 0), let size = body[name...].dropFirst().first
        else { break }
        body = body[name...].dropFirst(2).prefix(Int(size))
      }
      found.append(body.indices)
      rest = rest.dropFirst(4 + length)
    }
    return found.filter { !$0.isEmpty }
  }
}
