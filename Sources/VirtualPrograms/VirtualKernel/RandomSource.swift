package import EddyWire

/// The source of what is random in a process.
///
/// Requests of each length have a sequence of their own. So what a program draws does not change if a package that is
/// installed beside it draws others before, as Python's do that are loaded at each start.
package struct RandomSource {
  private let seed: UInt64
  private var sequences: [Int: SeededGenerator] = [:]
  /// For what the process does not ask for.
  package var generator: SeededGenerator

  init(_ generator: SeededGenerator) {
    self.generator = generator
    seed = self.generator.next()
  }

  /// The words of the next request for `count` bytes.
  mutating func take(_ count: Int) -> [UInt64] {
    var sequence = sequences.removeValue(forKey: count) ?? SeededGenerator(seed: seed ^ UInt64(count) << 32)
    defer { sequences[count] = sequence }
    return (0..<(count + 7) / 8).map { _ in sequence.next() }
  }
}
