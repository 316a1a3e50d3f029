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
  }

  /// The fewest bytes of a truncated value that are masked.
  private static let shortestEnd: Int = 5
  private static let ellipses: [[UInt8]] = [Array("…".utf8), Array("...".utf8)]

  private var needles: [Needle] = []
  private var values: Set<String> = []
  /// The indices of the needles that can begin with each pair.
  private var starts: [Int: [Int]] = [:]
  /// For each pair, the first scope in which something can begin with it.
  private var table = [UInt8](repeating: .max, count: 1 << 16)
  private(set) var longest: Int = 0

  init() {
    for pair in [":/", ": ", "':", "..", "…"] { mark(Self.pair(Array(pair.utf8)), .text) }
    for next in UInt8(0x21)...0x7E { mark(Self.pair([UInt8(ascii: "="), next]), .text) }
    mark(Self.pair(Array("\":".utf8)), .traffic)
  }

  private static func pair(_ bytes: [UInt8]) -> Int { Int(bytes[0]) | Int(bytes[1]) << 8 }

  private mutating func mark(_ pair: Int, _ scope: Secrets.Scope) {
    table[pair] = min(table[pair], UInt8(scope.rawValue))
  }

  func has(_ value: Substring) -> Bool { values.contains(String(value)) }

  mutating func add(_ value: Substring, named name: String) {
    let bytes = [UInt8](value.utf8)
    add(Needle(bytes: bytes, form: .whole, name: name, value: String(value)))
    for shift in 0..<3 where bytes.count >= 8 {
      let core: ArraySlice<UInt8> = bytes.dropFirst(shift).prefix((bytes.count - shift) / 3 * 3)
      add(Needle(bytes: Array(Array(core).base64.utf8), form: .base64, name: name, value: String(value)))
    }
  }

  mutating func add(weak value: Substring, named name: String) {
    let places: [(String, String)] =
      ["=", ": ", "': '", "\": \"", "\":\""].map { (name + $0, "") } + [(":", "@")]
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
      if let range = match(needles[number], at: index, in: bytes, isExact: scope == .command) {
        found.append(Secrets.Match(range, name: needles[number].name))
      }
    }
    guard scope.rawValue >= Secrets.Scope.text.rawValue, bytes[index] == 0xE2 || bytes[index] == 0x2E,
      index == 0 || bytes[index - 1] != UInt8(ascii: "."),
      let ellipsis = Self.ellipses.first(where: { bytes[index...].starts(with: $0) })
    else { return }
    found += truncatedEnds(around: index..<(index + ellipsis.count), in: bytes)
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

  /// The beginnings of values before an ellipsis, and their ends after it. The beginning of a URL is no secret.
  private func truncatedEnds(around gap: Range<Int>, in bytes: UnsafeRawBufferPointer) -> [Secrets.Match] {
    var found: [Secrets.Match] = []
    for needle in needles {
      guard case .whole = needle.form, needle.bytes.count > Self.shortestEnd, needle.bytes.count <= 4_096,
        needle.bytes.firstRange(of: "://".utf8) == nil
      else { continue }
      let lengths: ReversedCollection<Range<Int>> = (Self.shortestEnd..<needle.bytes.count).reversed()
      let (before, after) = (bytes[..<gap.lowerBound], bytes[gap.upperBound...])
      if let length = lengths.first(where: { before.suffix($0).elementsEqual(needle.bytes[..<$0]) }) {
        found.append(Secrets.Match(before.suffix(length).indices, name: needle.name))
      }
      if let length = lengths.first(where: { after.starts(with: needle.bytes.suffix($0)) }) {
        found.append(Secrets.Match(after.prefix(length).indices, name: needle.name))
      }
    }
    return found
  }
}
