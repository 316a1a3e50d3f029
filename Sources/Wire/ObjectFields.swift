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

  package func key(_ index: Int) -> String {
    JSONScanner(text.start, from: 0, to: text.count).decode(fields[index].key)
  }

  /// The value's text, which is valid until the next object is read.
  package func bytes(_ index: Int) -> UnsafeRawBufferPointer {
    let range = fields[index].value
    return UnsafeRawBufferPointer(start: text.start + range.lowerBound, count: range.count)
  }
}
