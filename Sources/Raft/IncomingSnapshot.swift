/// A snapshot whose pieces arrive, in any order.
struct IncomingSnapshot {
  let position: Position
  /// The bytes up to the first that is missing.
  private(set) var data: [UInt8] = []
  /// Pieces behind that, by their offsets.
  private var early: [Int: [UInt8]] = [:]

  init(position: Position) { self.position = position }

  /// Takes a piece. Amortized O(length of the piece).
  mutating func add(_ bytes: [UInt8], at offset: Int) {
    guard !bytes.isEmpty, offset >= data.count else { return }
    guard offset == data.count else {
      if early.count < 4 * OutgoingSnapshot.inFlightLimit { early[offset] = bytes }
      return
    }
    data += bytes
    while let next = early.removeValue(forKey: data.count) { data += next }
  }
}
