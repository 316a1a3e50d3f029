/// An IP address. An IPv4 address is stored in its IPv4-mapped form, ::ffff:a.b.c.d.
package struct InternetAddress: Hashable, Sendable {
  var high: UInt64
  var low: UInt64

  private static let mapped: UInt64 = 0xFFFF << 32

  /// An IPv4 address.
  init(_ v4: UInt32) { (high, low) = (0, Self.mapped | UInt64(v4)) }

  init(high: UInt64, low: UInt64) { (self.high, self.low) = (high, low) }

  /// The four bytes of an IPv4 address; nil for others.
  var v4: UInt32? { high == 0 && low & ~0xFFFF_FFFF == Self.mapped ? UInt32(truncatingIfNeeded: low) : nil }

  /// 0.0.0.0 and ::, which stand for all addresses of a host.
  static let any = InternetAddress(0)
  static let anyV6 = InternetAddress(high: 0, low: 0)
  /// 127.0.0.1 and ::1.
  static let loopback = InternetAddress(0x7F00_0001)
  static let loopbackV6 = InternetAddress(high: 0, low: 1)

  var isAny: Bool { self == Self.any || self == Self.anyV6 }
  /// Where a connection to this address leads. A wildcard address leads to loopback.
  var target: InternetAddress { self == Self.any ? .loopback : self == Self.anyV6 ? .loopbackV6 : self }
  var isLoopback: Bool { self == Self.loopbackV6 || v4.map { $0 >> 24 == 127 } ?? false }
}

extension InternetAddress: CustomStringConvertible {
  package var description: String {
    if let v4 { return Self.text(v4: v4, port: nil) }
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

  /// Every segment has two addresses, so this function makes no intermediate strings.
  fileprivate static func text(v4: UInt32, port: UInt16?) -> String {
    String(unsafeUninitializedCapacity: "255.255.255.255:65535".utf8.count) { buffer in
      var count = 0
      func append(_ number: UInt32, after separator: Unicode.Scalar?) {
        if let separator {
          buffer[count] = UInt8(ascii: separator)
          count += 1
        }
        if number >= 10 { append(number / 10, after: nil) }
        buffer[count] = UInt8(ascii: "0") + UInt8(number % 10)
        count += 1
      }
      for part: UInt32 in 0..<4 { append(v4 >> (24 - 8 * part) & 0xFF, after: part == 0 ? nil : ".") }
      if let port { append(UInt32(port), after: ":") }
      return count
    }
  }
}

/// The address of a socket.
package struct SocketAddress: Hashable, Sendable, CustomStringConvertible {
  var host: InternetAddress
  var port: UInt16

  package var description: String {
    host.v4.map { InternetAddress.text(v4: $0, port: port) } ?? "[\(host)]:\(port)"
  }
}

// MARK: - In a program's memory

extension SocketAddress {
  /// The length of `struct sockaddr_in`, or of `struct sockaddr_in6` without its scope ID.
  static func minimumLength(isV6: Bool) -> Int { isV6 ? 24 : 16 }

  /// Reads struct sockaddr_in or sockaddr_in6; nil for other bytes.
  init?(_ bytes: [UInt8]) {
    func number(_ range: Range<Int>) -> UInt64 { bytes[range].reduce(0) { $0 << 8 | UInt64($1) } }
    switch Self.family(of: bytes) {
    case AF_INET where bytes.count >= Self.minimumLength(isV6: false):
      self.init(host: InternetAddress(UInt32(number(4..<8))), port: UInt16(number(2..<4)))
    case AF_INET6 where bytes.count >= Self.minimumLength(isV6: true):
      self.init(
        host: InternetAddress(high: number(8..<16), low: number(16..<24)), port: UInt16(number(2..<4)))
    default: return nil
    }
  }

  /// `sa_family`, which begins every socket address.
  static func family(of bytes: [UInt8]) -> Int32? {
    bytes.count < 2 ? nil : Int32(bytes[0]) | Int32(bytes[1]) << 8
  }

  /// The structure that a program gets.
  func bytes(isV6: Bool) -> [UInt8] {
    func bigEndian(_ value: some FixedWidthInteger) -> [UInt8] {
      withUnsafeBytes(of: value.bigEndian, Array.init)
    }
    guard isV6 else {
      return [UInt8(AF_INET), 0] + bigEndian(port) + bigEndian(host.v4 ?? 0) + [UInt8](repeating: 0, count: 8)
    }
    return [UInt8(AF_INET6), 0] + bigEndian(port) + [0, 0, 0, 0] + bigEndian(host.high) + bigEndian(host.low)
      + [
        0, 0, 0, 0,
      ]
  }
}

extension SocketAddress {
  /// Reads what ``description`` has written; nil for anything else.
  init?(_ text: Substring) {
    guard let colon = text.utf8.lastIndex(of: UInt8(ascii: ":")),
      let port = UInt16(text[text.utf8.index(after: colon)...])
    else {
      return nil
    }
    let host = text[..<colon]
    let isV6 = host.utf8.first == UInt8(ascii: "[") && host.last == "]"
    guard let address = isV6 ? Self.v6(host.dropFirst().dropLast()) : Self.v4(host) else { return nil }
    self.init(host: address, port: port)
  }

  private static func v4(_ text: Substring) -> InternetAddress? {
    var address: UInt32 = 0
    var part: UInt32?
    var dots = 0
    for byte in text.utf8 {
      if byte == UInt8(ascii: "."), let value = part.take() {
        address = address << 8 | value
        dots += 1
        continue
      }
      let digit = UInt32(byte &- UInt8(ascii: "0"))
      let value = (part ?? 0) * 10 + digit
      guard digit < 10, value <= 255 else { return nil }
      part = value
    }
    return part.flatMap { dots == 3 ? InternetAddress(address << 8 | $0) : nil }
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
