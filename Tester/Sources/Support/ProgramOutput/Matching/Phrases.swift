import EddyText

/// Searches a text for up to 64 phrases in one pass over its bytes.
struct Phrases {
  private let phrases: [[UInt8]]
  /// For each byte, a bit for each phrase that has it as its first byte, or as its second.
  private var firsts: [UInt64] = Array(repeating: 0, count: 256)
  private var seconds: [UInt64] = Array(repeating: 0, count: 256)

  /// Each phrase has at least two bytes.
  init(_ texts: [String]) {
    precondition(texts.count <= UInt64.bitWidth)
    phrases = texts.map { Array($0.utf8) }
    for (number, phrase) in phrases.enumerated() {
      firsts[Int(phrase[0])] |= 1 << UInt64(number)
      seconds[Int(phrase[1])] |= 1 << UInt64(number)
    }
  }

  func begin(_ text: String) -> Bool { text.withBytes { match($0, at: 0) } }

  func occur(in text: String) -> Bool {
    text.withBytes { bytes in bytes.indices.contains { match(bytes, at: $0) } }
  }

  @inline(__always)
  private func match(_ bytes: UnsafeBufferPointer<UInt8>, at start: Int) -> Bool {
    guard start + 1 < bytes.count else { return false }
    var candidates: UInt64 = firsts[Int(bytes[start])] & seconds[Int(bytes[start + 1])]
    while candidates != 0 {
      if bytes[start...].starts(with: phrases[candidates.trailingZeroBitCount]) { return true }
      candidates &= candidates - 1
    }
    return false
  }
}
