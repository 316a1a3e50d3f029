package import EddyWire

/// The random numbers of a process.
///
/// Each request length has a separate sequence. So a program gets the same random bytes even if a library, such as a Python
/// package that is loaded at every start, has requested bytes of another length before.
package struct RandomSource {
  private let seed: UInt64
  private var sequences: [Int: SeededGenerator] = [:]
  /// For the random numbers that the process does not request, such as `AT_RANDOM`.
  package var generator: SeededGenerator

  init(_ generator: SeededGenerator) {
    self.generator = generator
    seed = self.generator.next()
  }

  /// Changes all later numbers.
  package mutating func mix(_ entropy: UInt64) { self = RandomSource(SeededGenerator(seed: seed ^ entropy)) }

  /// The words for the next request of `count` bytes.
  mutating func take(_ count: Int) -> [UInt64] {
    var sequence = sequences.removeValue(forKey: count) ?? SeededGenerator(seed: seed ^ UInt64(count) << 32)
    defer { sequences[count] = sequence }
    return (0..<(count + 7) / 8).map { _ in sequence.next() }
  }
}
