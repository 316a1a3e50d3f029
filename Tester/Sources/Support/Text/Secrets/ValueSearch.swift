import EddyWire

/// Finds known values in bytes, in one pass. A table of all pairs of bytes says where a match can begin.
struct ValueSearch {
  private struct Needle {
    enum Form {
      case whole
      /// The part of its base64 that does not depend on the bytes around it.
      case base64
      /// The value between two texts of these lengths.
      case between(Int, Int)
    }

    let bytes: [UInt8]
    let form: Form
    let name: String
    let value: String

    /// The beginning of a URL is no secret.
    var mayBeTruncated: Bool {
      guard case .whole = form else { return false }
      return bytes.count > ValueSearch.shortestEnd && bytes.prefix(40).firstRange(of: "://".utf8) == nil
    }
  }

  /// The fewest bytes of a truncated value that are masked.
  private static let shortestEnd: Int = 5
  private static let longestEnd: Int = 2_048
  private static let ellipses: [[UInt8]] = [Array("…".utf8), Array("...".utf8)]

  private var needles: [Needle] = []
  private var values: Set<String> = []
  /// The indices of the needles that can begin with each pair.
  private var starts: [Int: [Int]] = [:]
  /// For the first bytes of each end of a value, its needle and its length.
  private var ends: [ArraySlice<UInt8>: [(needle: Int, length: Int)]] = [:]
  /// For each pair, the first scope in which something can begin with it.
  private var table = [UInt8](repeating: .max, count: 1 << 16)
  private(set) var longest: Int = 0

  init() {
    for pair in [":/", ": ", "':", " '", "..", "…"] { mark(Self.pair(Array(pair.utf8)), .text) }
    for next in UInt8(0x21)...0x7E { mark(Self.pair([UInt8(ascii: "="), next]), .text) }
    mark(Self.pair(Array("\":".utf8)), .traffic)
    for next in UInt8(0x41)...0x7A { mark(Self.pair([UInt8(ascii: ":"), next]), .traffic) }
  }

  private static func pair(_ bytes: [UInt8]) -> Int { Int(bytes[0]) | Int(bytes[1]) << 8 }

  private mutating func mark(_ pair: Int, _ scope: Secrets.Scope) {
    table[pair] = min(table[pair], UInt8(scope.rawValue))
  }

  func has(_ value: Substring) -> Bool { values.contains(String(value)) }

  mutating func add(_ value: Substring, named name: String) {
    let bytes = [UInt8](value.utf8)
    add(Needle(bytes: bytes, form: .whole, name: name, value: String(value)))
    // Tools wrap base64 after this many bytes, and logs are read line by line.
    for width in [48, 57] where (width + 1...Self.longestEnd * 4).contains(bytes.count) {
      for line in stride(from: 0, to: bytes.count - 6, by: width).map({ bytes[$0...].prefix(width) }) {
        let core: String = Array(line.prefix(line.count / 3 * 3)).base64
        add(Needle(bytes: Array(core.utf8), form: .base64, name: name, value: String(value)))
      }
    }
    for shift in 0..<3 where bytes.count >= 8 {
      let core: ArraySlice<UInt8> = bytes.dropFirst(shift).prefix((bytes.count - shift) / 3 * 3)
      add(Needle(bytes: Array(Array(core).base64.utf8), form: .base64, name: name, value: String(value)))
    }
  }

  mutating func add(weak value: Substring, named name: String, after variable: String) {
    let places: [(String, String)] =
      ["=", ": ", "': '", "\": \"", "\":\""].map { (variable + $0, "") } + [(":", "@")]
    for (before, after) in places {
      let form: Needle.Form = .between(before.utf8.count, after.utf8.count)
      add(Needle(bytes: Array((before + value + after).utf8), form: form, name: name, value: String(value)))
    }
  }

  private mutating func add(_ needle: Needle) {
    let (first, second): (UInt8, UInt8) = (needle.bytes[0], needle.bytes[1])
    var pairs: [[UInt8]] = [[first, second]]
    if case .whole = needle.form {
      if !second.isAlphanumeric || !first.isAlphanumeric { pairs += Escape.starts.map { [first, $0] } }
      if !first.isAlphanumeric {
        pairs += Escape.starts.flatMap { start in (UInt8(0x20)...0x7E).map { [start, $0] } }
      }
    }
    for pair in pairs.map(Self.pair).uniqued() {
      starts[pair, default: []].append(needles.count)
      mark(pair, .command)
    }
    for length in needle.mayBeTruncated ? Self.shortestEnd..<min(needle.bytes.count, Self.longestEnd) : 0..<0
    {
      ends[needle.bytes.suffix(length).prefix(Self.shortestEnd), default: []].append((needles.count, length))
    }
    needles.append(needle)
    values.insert(needle.value)
    longest = max(longest, needle.bytes.count)
  }

  mutating func remove(_ value: String) {
    guard values.contains(value) else { return }
    let rest: [Needle] = needles.filter { $0.value != value }
    self = ValueSearch()
    for needle in rest { add(needle) }
  }

  /// Calls `body` with each index at which a value, an ellipsis or the separator before a credential may begin.
  func forEachCandidate(in bytes: UnsafeRawBufferPointer, _ scope: Secrets.Scope, _ body: (Int) -> Void) {
    guard let start = bytes.baseAddress?.assumingMemoryBound(to: UInt8.self),
      !needles.isEmpty || scope.rawValue >= Secrets.Scope.text.rawValue
    else { return }
    let (level, last): (UInt8, Int) = (UInt8(scope.rawValue), bytes.count - 1)
    table.withUnsafeBufferPointer { (buffer: UnsafeBufferPointer<UInt8>) in
      guard let levels = buffer.baseAddress else { return }
      var index: Int = 0
      // Pointers keep this loop fast without optimization too.
      while index < last {
        if levels[Int(start[index]) | Int(start[index &+ 1]) &* 256] <= level { body(index) }
        index &+= 1
      }
    }
  }

  func find(
    at index: Int, in bytes: UnsafeRawBufferPointer, _ scope: Secrets.Scope, into found: inout [Secrets.Match]
  ) {
    guard !needles.isEmpty else { return }
    for number in starts[Int(bytes[index]) | Int(bytes[index + 1]) << 8] ?? [] {
      let needle: Needle = needles[number]
      let range: Range<Int>? =
        match(needle, at: index, in: bytes, isExact: scope == .command)
        ?? (scope.rawValue >= Secrets.Scope.text.rawValue ? beginning(of: needle, at: index, in: bytes) : nil)
      if let range { found.append(Secrets.Match(range, name: needle.name)) }
    }
    guard scope.rawValue >= Secrets.Scope.text.rawValue, bytes[index] == 0xE2 || bytes[index] == 0x2E,
      index == 0 || bytes[index - 1] != UInt8(ascii: "."),
      let ellipsis = Self.ellipses.first(where: { bytes[index...].starts(with: $0) })
    else { return }
    let rest: Slice<UnsafeRawBufferPointer> = bytes[(index + ellipsis.count)...]
    for (number, length) in ends[ArraySlice(rest.prefix(Self.shortestEnd))] ?? []
    where rest.starts(with: needles[number].bytes.suffix(length)) {
      found.append(Secrets.Match(rest.prefix(length).indices, name: needles[number].name))
    }
  }

  private func match(_ needle: Needle, at index: Int, in bytes: UnsafeRawBufferPointer, isExact: Bool)
    -> Range<Int>?
  {
    let isLiteral: Bool = bytes[index...].starts(with: needle.bytes)
    let end: Int = index + needle.bytes.count
    let continues: Bool = end < bytes.count && (bytes[end].isAlphanumeric || bytes[end] == UInt8(ascii: "_"))
    switch needle.form {
    case .base64: return isLiteral && !isExact ? index..<end : nil
    case .between(let before, let after):
      return isLiteral && (after > 0 || !continues) ? (index + before)..<(end - after) : nil
    case .whole where isLiteral:
      // `test_password` may begin the name of a test.
      if continues, needle.value.allSatisfy({ $0.isLowercase || $0 == "_" }) { return nil }
      // In JSON, a final backslash is doubled.
      guard !isExact, needle.bytes.last == UInt8(ascii: "\\") else { return index..<end }
      return Escape.end(of: needle.bytes, at: index, in: bytes).map { index..<$0 }
    case .whole: return isExact ? nil : Escape.end(of: needle.bytes, at: index, in: bytes).map { index..<$0 }
    }
  }

  /// The beginning of a value that an ellipsis cuts off.
  private func beginning(of needle: Needle, at index: Int, in bytes: UnsafeRawBufferPointer) -> Range<Int>? {
    var end: Int = index + zip(bytes[index...], needle.bytes).prefix { $0 == $1 }.count
    guard end - index >= Self.shortestEnd, needle.mayBeTruncated else { return nil }
    // The value may go on with a dot.
    if bytes[end - 1] == UInt8(ascii: ".") { end -= 1 }
    return Self.ellipses.contains { bytes[end...].starts(with: $0) } ? index..<end : nil
  }
}
