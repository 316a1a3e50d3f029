/// The bytes of one message and where its parts lie in them.
///
/// Copies of a ``Message`` share it and never change it. A node passes the storage of the last message on
/// to the next one, which reuses it unless something retains that message. So a steady stream of messages
/// allocates nothing.
@usableFromInline
package final class MessageStorage: @unchecked Sendable {
  // It changes only while uniquely referenced, before a message shares it: hence Sendable. Run-time checks
  // of exclusive access would cost more than parsing does. `@usableFromInline` lets the compiler inline the accessors of
  // a message into other modules.

  /// The line as it came.
  @usableFromInline @exclusivity(unchecked) private(set) var line = ByteBuffer()
  @usableFromInline @exclusivity(unchecked) private(set) var index = MessageIndex()

  /// In bytes. A larger buffer is released rather than reused, so that one huge line does not retain memory.
  static let largestReusedBuffer = 1 << 20

  /// The capacity of the buffer in bytes. For tests.
  package var capacity: Int { line.capacity }

  /// Storage without a message.
  @usableFromInline package init() {}

  /// Copies the line and indexes it.
  @usableFromInline
  func parse(_ text: UnsafeRawBufferPointer) throws(JSONError) {
    if line.capacity > Self.largestReusedBuffer, text.count <= Self.largestReusedBuffer {
      line = ByteBuffer()
    }
    line.setText(text)
    if index.buildQuickly(line.start, count: line.count) { return }
    var scanner = JSONScanner(line.start, from: 0, to: line.count)
    try index.build(&scanner)
  }

  /// The same for what ``Message/init(tolerating:)`` reads. Keeps only what a message consists of, unless it has an
  /// ``additionalKey``.
  func parseTolerantly(_ text: UnsafeRawBufferPointer) throws(JSONError) {
    try indexTolerantly(text)
    guard index.additionalKey == nil else { return }
    let hasBody = !index.body.isEmpty && line.start[index.body.lowerBound] == ASCII.openBrace
    var message = Array(#"{"src":"#.utf8)
    message += bytes(in: index.source)
    message += #","dest":"#.utf8
    message += bytes(in: index.destination)
    message += #","body":"#.utf8
    if hasBody { message += bytes(in: index.body) } else { message += "{}".utf8 }
    message.append(ASCII.closeBrace)
    try message.withUnsafeBufferPointer { (message) throws(JSONError) in
      try indexTolerantly(UnsafeRawBufferPointer(message))
    }
  }

  private func indexTolerantly(_ text: UnsafeRawBufferPointer) throws(JSONError) {
    line.setText(text)
    var scanner = JSONScanner(line.start, from: 0, to: line.count)
    try index.build(&scanner, isTolerant: true)
  }

  /// Runs `body` with a scanner that sees the line up to the end of `range` and stands at its start.
  @inline(__always)
  func withScanner<Result, Failure>(
    over range: Range<Int>, _ body: (inout JSONScanner) throws(Failure) -> Result
  ) throws(Failure) -> Result {
    var scanner = JSONScanner(line.start, from: range.lowerBound, to: range.upperBound)
    return try body(&scanner)
  }

  /// The bytes of `range` and of up to 16 more behind it can be read, as long as the storage is there.
  @inline(__always)
  func start(of range: Range<Int>) -> UnsafeRawPointer { UnsafeRawPointer(line.start + range.lowerBound) }

  /// The bytes at `range`, valid as long as the storage is.
  func bytes(in range: Range<Int>) -> UnsafeBufferPointer<UInt8> {
    UnsafeBufferPointer(start: line.start + range.lowerBound, count: range.count)
  }
}

extension MessageStorage {
  /// A key of the line that a message may not have, and the offset of its text in the line.
  var additionalKey: (name: String, offset: Int)? {
    guard let key = index.additionalKey else { return nil }
    return withScanner(over: 0..<line.count) { ($0.decode(key), key.start) }
  }

  /// The number of bytes of the line that belong to none of the message's three parts.
  var envelopeLength: Int { line.count - index.source.count - index.destination.count - index.body.count }

  /// The names of the body's fields in the order they were written.
  var fieldNames: [String] {
    withScanner(over: index.body) { scanner in
      (0..<index.fields.count).map { scanner.decode(index.fields[$0].key) }
    }
  }

  /// The range of the value of the body's field of that name.
  func range(of field: UnsafeBufferPointer<UInt8>) -> Range<Int>? {
    guard let name = UnsafeRawPointer(field.baseAddress) else { return range(ofLong: field) }
    let start = name.leadingWord(of: field.count)
    // If a key occurs twice, the last value counts.
    var position = index.fields.count
    while position > 0 {
      position -= 1
      let candidate = index.fields[position]
      if candidate.key.hasEscapes || candidate.start == start && field.count > 8 {
        return range(ofLong: field)
      }
      if candidate.start == start, candidate.key.count == field.count { return candidate.value }
    }
    return nil
  }

  /// The same for any key: one that is longer than a word, or is compared with one that has escapes.
  @inline(never)
  private func range(ofLong field: UnsafeBufferPointer<UInt8>) -> Range<Int>? {
    withScanner(over: index.body) { scanner in
      var position = index.fields.count
      while position > 0 {
        position -= 1
        if scanner.matches(index.fields[position].key, field) { return index.fields[position].value }
      }
      return nil
    }
  }
}
