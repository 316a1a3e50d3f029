package import EddyTiming

/// An entry of a history in 24 bytes. Its texts are elsewhere.
struct PackedEntry: BitwiseCopyable {
  /// Where an entry's value is.
  enum Value: UInt32 {
    /// It has none.
    case none
    /// In the bytes of its chunk.
    case here
    /// Among the long values of the history, whose number is in the bytes of its chunk.
    case long
    /// That of its invocation is the same.
    case ofPartner
  }

  /// The ``process`` of the nemesis. That of a client is its number, or below this one for a large number.
  static let nemesis: Int32 = -1

  /// In nanoseconds.
  let time: Int
  let process: Int32
  /// The index of the entry's completion or invocation, or -1.
  var partner: Int32
  /// The label's number, behind two bits for the kind, two for the value, and two flags.
  private let code: UInt32
  /// The end of the entry's part of the bytes of its chunk.
  let end: UInt32

  init(
    time: Int, process: Int32, partner: Int32, kind: Operation.Kind, isFinal: Bool, hasError: Bool,
    value: Value,
    label: Int, end: Int
  ) {
    precondition(label < 1 << 26, "a history has at most 2^26 clients")
    self.time = time
    self.process = process
    self.partner = partner
    code = UInt32(label) << 6 | (hasError ? 32 : 0) | (isFinal ? 16 : 0) | value.rawValue << 2 | kind.code
    self.end = UInt32(end)
  }

  var kind: Operation.Kind { Operation.Kind(code: code & 3) }
  var value: Value { Value(rawValue: code >> 2 & 3).unsafelyUnwrapped }
  var isFinal: Bool { code & 16 != 0 }
  var hasError: Bool { code & 32 != 0 }
  var label: Int { Int(code >> 6) }
}

extension Operation.Kind {
  fileprivate var code: UInt32 {
    switch self {
    case .invoke: 0
    case .ok: 1
    case .fail: 2
    case .info: 3
    }
  }

  @inline(__always)
  fileprivate init(code: UInt32) {
    self =
      switch code {
      case 0: .invoke
      case 1: .ok
      case 2: .fail
      default: .info
      }
  }
}

/// What is known of an entry without its texts.
package struct EntryOutline {
  let entry: PackedEntry

  package var time: Instant { Instant(nanoseconds: entry.time) }
  package var kind: Operation.Kind { entry.kind }
  package var isClient: Bool { entry.process != PackedEntry.nemesis }
  package var isFinal: Bool { entry.isFinal }
  package var hasError: Bool { entry.hasError }
  /// The number of the entry's ``EntryLabel``.
  package var label: Int { entry.label }
  /// The index of the entry's completion or invocation; nil if it has none.
  package var partner: Int? { entry.partner >= 0 ? Int(entry.partner) : nil }
}

/// Consecutive entries of a history, and the bytes of their values.
struct EntryChunk: Sendable {
  /// A chunk has 4,096 entries. Chunks are never copied as a history grows.
  static let shift = 12
  static let mask = 1 << shift - 1
  /// The length of the longest value among the bytes of a chunk.
  static let longestValue = 256

  var entries: ContiguousArray<PackedEntry> = []
  /// For each entry: the number of its error if it has one, then its value or the number of a long one.
  var bytes: [UInt8] = []

  mutating func append(number: Int) {
    withUnsafeBytes(of: UInt32(number).littleEndian) { bytes.append(contentsOf: $0) }
  }

  /// The place of an entry's value, if it is here.
  func range(of index: Int) -> Range<Int> {
    let entry = entries[index & Self.mask]
    return start(of: index) + (entry.hasError ? 4 : 0)..<Int(entry.end)
  }

  /// The number that is `offset` bytes behind the start of an entry's part of the bytes.
  func number(of index: Int, at offset: Int) -> Int {
    let start = start(of: index) + offset
    return Int(
      bytes.withUnsafeBytes { UInt32(littleEndian: $0.loadUnaligned(fromByteOffset: start, as: UInt32.self)) }
    )
  }

  private func start(of index: Int) -> Int {
    let place = index & Self.mask
    return place == 0 ? 0 : Int(entries[place - 1].end)
  }
}
