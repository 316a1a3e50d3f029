import CEddyDigest

/// The hash function SHA-256 (FIPS 180-4) of a message that may come in parts.
package struct SHA256 {
  /// At first the first 32 bits of the fractional parts of the square roots of the first 8 primes.
  private var state: [UInt32] = [
    0x6a09_e667, 0xbb67_ae85, 0x3c6e_f372, 0xa54f_f53a, 0x510e_527f, 0x9b05_688c, 0x1f83_d9ab, 0x5be0_cd19,
  ]
  /// The beginning of a block.
  private var pending: [UInt8] = []
  private var length = 0
  private static let block = 64

  /// - Complexity: O(length).
  package init(_ message: [UInt8] = []) { add(message) }

  package mutating func add(_ part: [UInt8]) { part.withUnsafeBytes { add($0) } }

  package mutating func add(_ part: UnsafeRawBufferPointer) {
    length += part.count
    var rest = part.assumingMemoryBound(to: UInt8.self)
    if !pending.isEmpty {
      let count = min(rest.count, Self.block - pending.count)
      pending += UnsafeBufferPointer(rebasing: rest[..<count])
      guard pending.count == Self.block else { return }
      eddy_sha256_add(&state, pending, 1)
      rest = UnsafeBufferPointer(rebasing: rest[count...])
    }
    eddy_sha256_add(&state, rest.baseAddress, rest.count / Self.block)
    pending = Array(UnsafeBufferPointer(rebasing: rest.suffix(rest.count % Self.block)))
  }

  /// The digest of the message so far: 32 bytes.
  package var bytes: [UInt8] {
    var padded = self
    padded.add([0x80] + [UInt8](repeating: 0, count: (55 - pending.count + Self.block) % Self.block))
    withUnsafeBytes(of: (length * 8).bigEndian) { padded.add($0) }
    return padded.state.map(\.bigEndian).withUnsafeBytes { Array($0) }
  }

  /// The digest as 64 digits.
  package var hexadecimal: String { bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined() }
}
