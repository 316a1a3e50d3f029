/// Numbers texts from 0, in the order of their first occurrence.
///
/// Readers and checkers look up a name for each of a million operations. A `Dictionary` spends most of that time on
/// SipHash and on Unicode normalization, so this table compares bytes and uses a multiplicative hash.
package struct ByteTable: Sendable {
  private var bytes: [UInt8] = []
  /// By number: the end of its text in `bytes`.
  private var ends: [Int] = []
  /// Open addressing with linear probing, at most half full. A slot holds the upper half of a hash, and a number plus 1.
  private var slots = [UInt64](repeating: 0, count: 16)

  package init() {}

  package var count: Int { ends.count }

  package subscript(number: Int) -> String { String(decoding: bytes[range(of: number)], as: UTF8.self) }

  /// The number of a text, which is added if it is new. Amortized O(length).
  package mutating func number(of text: String) -> Int {
    var text = text
    return text.withUTF8 { number(of: UnsafeRawBufferPointer($0)) }
  }

  package mutating func number(of text: UnsafeRawBufferPointer) -> Int {
    let hash = Self.hash(text)
    let slot = slot(of: text, hash)
    if slots[slot] != 0 { return Self.number(in: slots[slot]) }
    bytes.append(contentsOf: text)
    ends.append(bytes.count)
    slots[slot] = hash << 32 | UInt64(count)
    if 2 * count > slots.count { grow() }
    return count - 1
  }

  /// The number of a pair of 32-bit integers.
  package mutating func number(of first: Int, _ second: Int) -> Int {
    withUnsafeBytes(of: (Int32(truncatingIfNeeded: first), Int32(truncatingIfNeeded: second))) {
      number(of: $0)
    }
  }

  package func find(_ first: Int, _ second: Int) -> Int? {
    withUnsafeBytes(of: (Int32(truncatingIfNeeded: first), Int32(truncatingIfNeeded: second)), find)
  }

  /// The number of a text; nil if it is not in the table.
  package func find(_ text: String) -> Int? {
    var text = text
    return text.withUTF8 { find(UnsafeRawBufferPointer($0)) }
  }

  private func find(_ text: UnsafeRawBufferPointer) -> Int? {
    let found = slots[slot(of: text, Self.hash(text))]
    return found == 0 ? nil : Self.number(in: found)
  }

  private static func number(in slot: UInt64) -> Int { Int(slot & 0xFFFF_FFFF) - 1 }

  private func range(of number: Int) -> Range<Int> { (number == 0 ? 0 : ends[number - 1])..<ends[number] }

  /// The slot that holds the text, or the empty slot where it belongs.
  private func slot(of text: UnsafeRawBufferPointer, _ hash: UInt64) -> Int {
    var slot = Int(hash) & (slots.count - 1)
    while slots[slot] != 0 {
      if slots[slot] >> 32 == hash, holds(text, at: range(of: Self.number(in: slots[slot]))) { break }
      slot = (slot + 1) & (slots.count - 1)
    }
    return slot
  }

  private func holds(_ text: UnsafeRawBufferPointer, at range: Range<Int>) -> Bool {
    range.count == text.count
      && bytes.withUnsafeBytes {
        UnsafeRawBufferPointer(rebasing: $0[range]).commonPrefixCount(with: text) == text.count
      }
  }

  private mutating func grow() {
    var larger = [UInt64](repeating: 0, count: 2 * slots.count)
    for entry in slots where entry != 0 {
      var slot = Int(entry >> 32) & (larger.count - 1)
      while larger[slot] != 0 { slot = (slot + 1) & (larger.count - 1) }
      larger[slot] = entry
    }
    slots = larger
  }

  /// A hash of 32 bits.
  private static func hash(_ text: UnsafeRawBufferPointer) -> UInt64 {
    func mixed(_ state: UInt64, _ word: UInt64) -> UInt64 {
      let product = (state ^ word).multipliedFullWidth(by: 0x9E37_79B9_7F4A_7C15)
      return product.high ^ product.low
    }
    var state = UInt64(text.count) &+ 0x2545_F491_4F6C_DD1D
    var offset = 0
    while offset + 8 <= text.count {
      state = mixed(state, text.loadUnaligned(fromByteOffset: offset, as: UInt64.self))
      offset += 8
    }
    var rest: UInt64 = 0
    while offset < text.count {
      rest = rest << 8 | UInt64(text[offset])
      offset += 1
    }
    return mixed(mixed(state, rest), 0) >> 32
  }
}
