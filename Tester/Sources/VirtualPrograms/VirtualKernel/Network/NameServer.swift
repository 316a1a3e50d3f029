import EddyWire

/// Docker's embedded DNS server, which every service reaches by UDP at 127.0.0.11. The format is that of RFC 1035.
///
/// It lists the attached services, in a random order. It runs on the same host, so partitions do not affect it. As in
/// `serveDNS` of Moby's libnetwork/resolver.go, all other queries depend on an upstream server, which here knows no name.
package struct NameServer {
  static let address = SocketAddress(host: InternetAddress(0x7F00_000B), port: 53)
  /// Moby's `extIOTimeout`.
  static let upstreamTimeout: Duration = .seconds(4)

  package struct Response {
    package let bytes: [UInt8]
    /// The name of the question, if the response comes only after ``upstreamTimeout``.
    package var timedOutName: String?
  }

  /// The types that Docker answers for a container.
  private enum RecordType: UInt16 {
    case a = 1
    case ptr = 12
    case mx = 15
    case aaaa = 28
  }

  private enum ResponseCode: UInt8 {
    case noError = 0
    case formatError = 1
    case serverFailure = 2
    case nameError = 3
  }

  private static let headerLength = 12
  private static let longestMessage = 512
  /// In seconds, as in Docker.
  private static let timeToLive: UInt32 = 600

  private var random: SeededGenerator
  /// Whether the fault `dns` is active.
  package var isUpstreamDown: Bool = false

  package init(seed: UInt64) { random = SeededGenerator(seed: seed) }

  /// Nil for a datagram that is not a query.
  package mutating func response(to query: [UInt8], among hosts: Hosts) -> Response? {
    guard query.count >= Self.headerLength, query[2] & 0x80 == 0 else { return nil }
    guard query[4...5] == [0, 1], let (name, end) = Self.name(in: query), end + 4 <= query.count else {
      return Response(bytes: Self.header(for: query, .formatError, questions: 0, answers: 0))
    }
    let question = query[Self.headerLength..<end + 4]
    let type = RecordType(rawValue: UInt16(query[end]) << 8 | UInt16(query[end + 1]))
    let named: [Int] = hosts.resolve(name)
    let reversed: [Int] = hosts.names.indices.filter { (node: Int) -> Bool in
      type == .ptr && hosts.isAttached(node) && Self.reverseName(of: hosts.number(of: node)) == name
    }
    if isUpstreamDown, type == nil || (type == .ptr ? reversed : named).isEmpty {
      let header: [UInt8] = Self.header(for: query, .serverFailure, questions: 1, answers: 0)
      return Response(bytes: header + question, timedOutName: name)
    }
    let records: [[UInt8]] =
      switch type {
      case .a: random.shuffle(named).map { Self.record(.a, Self.bytes(hosts.number(of: $0))) }
      case .ptr: reversed.map { Self.record(.ptr, Self.encoded(hosts.hostName(of: $0))) }
      case .mx, .aaaa, nil: []
      }
    let room = Self.longestMessage - Self.headerLength - question.count
    let answers = records.prefix(room / (records.first?.count ?? 1))
    let code: ResponseCode = named.isEmpty && reversed.isEmpty ? .nameError : .noError
    let header: [UInt8] = Self.header(for: query, code, questions: 1, answers: answers.count)
    return Response(bytes: header + question + answers.joined())
  }

  private static func reverseName(of address: UInt32) -> String {
    bytes(address).reversed().map { "\($0)." }.joined() + "in-addr.arpa"
  }

  /// The name of the question in lowercase, and the offset after it.
  private static func name(in query: [UInt8]) -> (String, end: Int)? {
    var (labels, offset) = ([String](), headerLength)
    while offset < min(query.count, headerLength + 255), case let length = Int(query[offset]), length < 64 {
      if length == 0 { return (labels.joined(separator: ".").lowercased(), offset + 1) }
      labels.append(String(decoding: query.dropFirst(offset + 1).prefix(length), as: UTF8.self))
      offset += 1 + length
    }
    return nil
  }

  private static func header(for query: [UInt8], _ code: ResponseCode, questions: UInt8, answers: Int)
    -> [UInt8]
  {
    // QR is set, and so is RA except in Docker's own SERVFAIL. The opcode and RD are those of the query.
    let flags: UInt8 = code == .serverFailure ? code.rawValue : 0x80 | code.rawValue
    return [
      query[0], query[1], 0x80 | query[2] & 0x79, flags, 0, questions, 0, UInt8(answers), 0, 0,
      0, 0,
    ]
  }

  private static func record(_ type: RecordType, _ data: [UInt8]) -> [UInt8] {
    let (pointerToQuestion, internetClass): (UInt16, UInt16) = (0xC000 | UInt16(headerLength), 1)
    return [pointerToQuestion, type.rawValue, internetClass].flatMap(bytes) + bytes(timeToLive)
      + bytes(UInt16(data.count)) + data
  }

  private static func encoded(_ name: String) -> [UInt8] {
    name.utf8.split(separator: UInt8(ascii: ".")).flatMap { [UInt8(min(63, $0.count))] + $0.prefix(63) } + [0]
  }

  private static func bytes(_ number: some FixedWidthInteger) -> [UInt8] {
    withUnsafeBytes(of: number.bigEndian, Array.init)
  }
}
