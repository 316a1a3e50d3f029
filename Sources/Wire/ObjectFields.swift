/// The members of a JSON object, found without decoding them: for files of many small objects.
///
/// It keeps its memory from one object to the next.
package final class ObjectFields {
  // No callback runs within an access.

  @exclusivity(unchecked) private var text = ByteBuffer()
  @exclusivity(unchecked) private var fields = FieldTable()

  package init() {}

  /// Reads a text. Returns false unless it is exactly one object.
  ///
  /// - Complexity: O(length of the text).
  package func read(_ bytes: UnsafeRawBufferPointer) -> Bool {
    text.setText(bytes)
    fields.removeAll()
    var scanner = JSONScanner(text.start, from: 0, to: text.count)
    do throws(JSONError) {
      scanner.skipWhitespace()
      try scanner.skipObject(nesting: JSONScanner.nestingLimit) { (scanner, key, nesting) throws(JSONError) in
        let start = scanner.position
        try scanner.skipValue(nesting: nesting)
        let name = UnsafeRawPointer(scanner.base + key.start)
        fields.append(
          FieldTable.Field(key: key, start: name.leadingWord(of: key.count), value: start..<scanner.position))
      }
      try scanner.finish()
    } catch {
      return false
    }
    return true
  }

  package var count: Int { fields.count }

  /// The first eight bytes of a key as it is written, the first of them lowest.
  package func start(ofKey index: Int) -> UInt64 { fields[index].start }

  package func key(_ index: Int) -> String { scanner(at: 0).decode(fields[index].key) }

  package func value(_ index: Int) -> RawJSON {
    let range = fields[index].value
    return RawJSON(validated: UnsafeBufferPointer(start: text.start + range.lowerBound, count: range.count))
  }

  /// The value's text, which is valid until the next object is read.
  package func bytes(_ index: Int) -> UnsafeRawBufferPointer {
    let range = fields[index].value
    return UnsafeRawBufferPointer(start: text.start + range.lowerBound, count: range.count)
  }

  /// The value as an integer of 64 bits; nil if it is none.
  package func integer(_ index: Int) -> Int? {
    var scanner = scanner(at: fields[index].value.lowerBound)
    return try? scanner.readInteger()
  }

  /// The value as a string; nil if it is none.
  package func string(_ index: Int) -> String? {
    var scanner = scanner(at: fields[index].value.lowerBound)
    return try? scanner.readString()
  }

  private func scanner(at position: Int) -> JSONScanner {
    JSONScanner(text.start, from: position, to: text.count)
  }
}
