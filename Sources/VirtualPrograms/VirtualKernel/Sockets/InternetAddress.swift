/// The address of a host. One of IPv4 is kept as IPv6 writes it, ::ffff:a.b.c.d.
package struct InternetAddress: Hashable, Sendable {
  var high: UInt64
  var low: UInt64

  private static let mapped: UInt64 = 0xFFFF << 32

  /// An address of IPv4.
  init(_ v4: UInt32) { (high, low) = (0, Self.mapped | UInt64(v4)) }

  init(high: UInt64, low: UInt64) { (self.high, self.low) = (high, low) }

  /// The four bytes of an address of IPv4; nil for others.
  var v4: UInt32? { high == 0 && low & ~0xFFFF_FFFF == Self.mapped ? UInt32(truncatingIfNeeded: low) : nil }

  /// 0.0.0.0 and ::, which stand for all addresses of a host.
  static let any = InternetAddress(0)
  static let anyOfV6 = InternetAddress(high: 0, low: 0)
  /// 127.0.0.1 and ::1.
  static let loopback = InternetAddress(0x7F00_0001)
  static let loopbackOfV6 = InternetAddress(high: 0, low: 1)

  var isAny: Bool { self == Self.any || self == Self.anyOfV6 }
  /// The address that a connection to this one leads to: loopback for all addresses of a host.
  var target: InternetAddress { self == Self.any ? .loopback : self == Self.anyOfV6 ? .loopbackOfV6 : self }
  var isLoopback: Bool { self == Self.loopbackOfV6 || v4.map { $0 >> 24 == 127 } ?? false }
}

extension InternetAddress: CustomStringConvertible {
  package var description: String {
    if let v4 { return (0..<4).map { String(v4 >> (24 - 8 * UInt32($0)) & 0xFF) }.joined(separator: ".") }
    let shifts: [UInt64] = [48, 32, 16, 0]
    let words: [UInt64] = [high, low].flatMap { (half: UInt64) in shifts.map { half >> $0 & 0xFFFF } }
    // The longest row of zeros is left out.
    let zeros = words.indices.map { start in start..<(words[start...].firstIndex { $0 != 0 } ?? words.count) }
    func text(_ part: ArraySlice<UInt64>) -> String {
      part.map { String($0, radix: 16) }.joined(separator: ":")
    }
    guard let gap = zeros.max(by: { $0.count < $1.count }), gap.count > 1 else { return text(words[...]) }
    return text(words[..<gap.lowerBound]) + "::" + text(words[gap.upperBound...])
  }
}

/// The address of a socket.
package struct SocketAddress: Hashable, Sendable, CustomStringConvertible {
  var host: InternetAddress
  var port: UInt16

  package var description: String { host.v4 == nil ? "[\(host)]:\(port)" : "\(host):\(port)" }
}

// MARK: - In a program's memory

extension SocketAddress {
  /// The values of `sa_family_t`.
  enum Family {
    static let unspecified: UInt16 = 0
    static let unix: UInt16 = 1
    static let v4: UInt16 = 2
    static let v6: UInt16 = 10
    static let netlink: UInt16 = 16

    static func isInternet(_ family: Int32) -> Bool { family == Int32(v4) || family == Int32(v6) }
  }

  /// Reads struct sockaddr_in or sockaddr_in6; nil for other bytes.
  init?(_ bytes: [UInt8]) {
    func number(_ range: Range<Int>) -> UInt64 { bytes[range].reduce(0) { $0 << 8 | UInt64($1) } }
    switch Self.family(of: bytes) {
    case Family.v4 where bytes.count >= 16:
      self.init(host: InternetAddress(UInt32(number(4..<8))), port: UInt16(number(2..<4)))
    case Family.v6 where bytes.count >= 24:
      self.init(
        host: InternetAddress(high: number(8..<16), low: number(16..<24)), port: UInt16(number(2..<4)))
    default: return nil
    }
  }

  /// The family, which is the first word in the processor's order.
  static func family(of bytes: [UInt8]) -> UInt16? {
    bytes.count < 2 ? nil : UInt16(bytes[0]) | UInt16(bytes[1]) << 8
  }

  /// The structure that a program gets.
  func bytes(isV6: Bool) -> [UInt8] {
    func bigEndian(_ value: some FixedWidthInteger) -> [UInt8] {
      withUnsafeBytes(of: value.bigEndian, Array.init)
    }
    guard isV6 else {
      return [2, 0] + bigEndian(port) + bigEndian(host.v4 ?? 0) + [UInt8](repeating: 0, count: 8)
    }
    return [10, 0] + bigEndian(port) + [0, 0, 0, 0] + bigEndian(host.high) + bigEndian(host.low) + [
      0, 0, 0, 0,
    ]
  }
}

extension SocketAddress {
  /// Reads what ``description`` has written; nil for anything else.
  init?(_ text: Substring) {
    guard let colon = text.lastIndex(of: ":"), let port = UInt16(text[text.index(after: colon)...]) else {
      return nil
    }
    let host = text[..<colon]
    let isV6 = host.first == "[" && host.last == "]"
    guard let address = isV6 ? Self.v6(host.dropFirst().dropLast()) : Self.v4(host) else { return nil }
    self.init(host: address, port: port)
  }

  private static func v4(_ text: Substring) -> InternetAddress? {
    let parts = text.split(separator: ".").compactMap { UInt8($0) }
    return parts.count == 4 ? InternetAddress(parts.reduce(0) { $0 << 8 | UInt32($1) }) : nil
  }

  private static func v6(_ text: Substring) -> InternetAddress? {
    let halves = text.split(separator: "::", omittingEmptySubsequences: false).map { half in
      half.split(separator: ":").compactMap { UInt64($0, radix: 16) }
    }
    let missing = 8 - halves.reduce(0) { $0 + $1.count }
    guard (1...2).contains(halves.count), halves.count == 1 ? missing == 0 : missing >= 0 else { return nil }
    let words = halves[0] + [UInt64](repeating: 0, count: missing) + (halves.count == 2 ? halves[1] : [])
    func join(_ part: ArraySlice<UInt64>) -> UInt64 { part.reduce(0) { $0 << 16 | $1 } }
    return InternetAddress(high: join(words[..<4]), low: join(words[4...]))
  }
}
