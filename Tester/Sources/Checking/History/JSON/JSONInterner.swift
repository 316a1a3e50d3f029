package import EddyWire

/// The ids of an array's elements; see ``JSONInterner/read(_:into:)``.
package struct ElementList {
  fileprivate var array = RawJSON.null
  /// In the order of the elements.
  package fileprivate(set) var ids: [Int] = []

  package init() {}
}

/// Assigns ids to JSON values: from 0, in the order of first occurrence.
///
/// Values are equal if their ``CanonicalJSON`` is. A read of a set repeats the elements of earlier reads, so
/// a repeated spelling must be cheap: small integers, which Maelstrom's clients add, are looked up in an
/// array, other values by their text.
package struct JSONInterner {
  package private(set) var values: [RawJSON] = []
  /// By id: the canonical form, for sorting.
  package private(set) var canonical: [CanonicalJSON] = []
  /// Every spelling that has occurred, and the canonical spelling of each value.
  private var spellings = ByteTable()
  /// By spelling.
  private var idsBySpelling: [Int32] = []
  /// By integer: its id, or -1.
  private var idsByInteger: [Int32] = []
  /// The integers that are looked up in `idsByInteger`. Bounds it to 16 MiB.
  package static let smallIntegers = 0..<1 << 22

  package init() {}

  package var count: Int { values.count }

  package mutating func id(of value: RawJSON) -> Int { value.withText { id(of: $0) } }

  package mutating func id(of text: JSONText) -> Int {
    if let integer = text.bytes.shortInteger, Self.smallIntegers.contains(integer) {
      return id(ofSmall: integer)
    }
    let spelling = spellings.number(of: text.bytes)
    if spelling < idsBySpelling.count { return Int(idsBySpelling[spelling]) }
    idsBySpelling.append(-1)
    let value = text.json
    let meaning = CanonicalJSON(value)
    let count = values.count
    let id = meaning.json == value ? count : id(of: meaning.json)
    if id == values.count {
      values.append(value)
      canonical.append(meaning)
    } else if id == count, meaning.json.smallInteger == nil {
      // Explanations show the first spelling.
      values[id] = value
    }
    idsBySpelling[spelling] = Int32(id)
    return id
  }

  /// The ids of an array's elements, in order; nil if the value is not an array.
  ///
  /// - Complexity: O(n) in the length of the array's text, if its elements are small integers or known.
  package mutating func ids(ofElements array: RawJSON) -> [Int]? {
    if let ids = idsOfSmallIntegers(array) { return ids }
    var reader = array.reader
    guard (try? reader.beginArray()) != nil else { return nil }
    var ids: [Int] = []
    while (try? reader.nextElement()) == true, let element = try? reader.readRaw() {
      ids.append(id(of: element))
    }
    return ids
  }

  /// Makes a list that of the ids of an array's elements. Returns false if the value is not an array.
  ///
  /// A node's reads of a set repeat one another, so only what follows the elements of the list's last array is read.
  ///
  /// - Complexity: O(new elements), and a comparison of the texts.
  package mutating func read(_ array: RawJSON, into list: inout ElementList) -> Bool {
    if let end = array.end(ofElementsOf: list.array), let new = array.smallIntegers(behind: end) {
      for integer in new { list.ids.append(id(ofSmall: integer)) }
    } else if let ids = ids(ofElements: array) {
      list.ids = ids
    } else {
      return false
    }
    list.array = array
    return true
  }

  /// The id of a small integer that ``id(ofSmall:)`` has given; nil if it has not.
  package func knownID(ofSmall integer: Int) -> Int? {
    integer < idsByInteger.count && idsByInteger[integer] >= 0 ? Int(idsByInteger[integer]) : nil
  }

  /// The id of a small integer.
  @inline(__always)
  package mutating func id(ofSmall integer: Int) -> Int {
    if integer < idsByInteger.count, idsByInteger[integer] >= 0 { return Int(idsByInteger[integer]) }
    return newID(ofSmall: integer)
  }

  private mutating func newID(ofSmall integer: Int) -> Int {
    while idsByInteger.count <= integer { idsByInteger.append(-1) }
    let value = RawJSON(integer)
    values.append(value)
    canonical.append(CanonicalJSON(value))
    idsByInteger[integer] = Int32(values.count - 1)
    return values.count - 1
  }

  /// The ids of the elements of an array that has only small integers and spaces; nil for any other value.
  private mutating func idsOfSmallIntegers(_ array: RawJSON) -> [Int]? {
    guard array.bytes.first == UInt8(ascii: "["), var ids = array.smallIntegers(behind: 0), !ids.isEmpty
    else {
      return nil
    }
    for index in ids.indices { ids[index] = id(ofSmall: ids[index]) }
    return ids
  }
}

extension RawJSON {
  /// The value if it is one of ``JSONInterner/smallIntegers`` in its shortest spelling.
  fileprivate var smallInteger: Int? {
    withUnsafeBytes(\.shortInteger).flatMap { JSONInterner.smallIntegers.contains($0) ? $0 : nil }
  }

  /// The place of the byte behind the elements of another array if this one begins with them and has a comma or its end
  /// there; nil if not.
  fileprivate func end(ofElementsOf other: RawJSON) -> Int? {
    withUnsafeBytes { text in
      other.withUnsafeBytes { other in
        let end = other.count - 1
        guard end > 1, text.count > end, text.commonPrefixCount(with: other) >= end else { return nil }
        return text[end] == UInt8(ascii: ",") || text[end] == UInt8(ascii: "]") ? end : nil
      }
    }
  }

  /// The elements of an array behind the comma or bracket at a place, if they are integers of
  /// ``JSONInterner/smallIntegers``, and spaces; nil if there are others.
  fileprivate func smallIntegers(behind start: Int) -> [Int]? {
    withUnsafeBytes { bytes -> [Int]? in
      let bytes = UnsafeRawBufferPointer(rebasing: bytes[start...])
      // An element takes at least a digit and what ends it.
      var isPlain = false
      let integers = [Int](unsafeUninitializedCapacity: bytes.count / 2) { integers, count in
        (isPlain, count) = Self.readSmallIntegers(bytes, into: integers)
      }
      return isPlain ? integers : nil
    }
  }

  /// Returns whether the bytes behind the first are small integers, each with a comma or a bracket, and spaces, and how
  /// many integers it has written.
  private static func readSmallIntegers(
    _ bytes: UnsafeRawBufferPointer, into integers: UnsafeMutableBufferPointer<Int>
  ) -> (isPlain: Bool, count: Int) {
    var (index, count) = (1, 0)
    func skipSpaces() { while index < bytes.count, bytes[index] == UInt8(ascii: " ") { index += 1 } }
    while index < bytes.count {
      skipSpaces()
      let start = index
      var integer = 0
      while index < bytes.count, bytes[index] &- UInt8(ascii: "0") < 10, index - start < 8 {
        integer = integer &* 10 &+ Int(bytes[index] &- UInt8(ascii: "0"))
        index += 1
      }
      guard index > start, JSONInterner.smallIntegers.contains(integer) else { return (false, count) }
      skipSpaces()
      guard index < bytes.count, bytes[index] == UInt8(ascii: ",") || bytes[index] == UInt8(ascii: "]") else {
        return (false, count)
      }
      integers.initializeElement(at: count, to: integer)
      count += 1
      index += 1
    }
    return (true, count)
  }
}
