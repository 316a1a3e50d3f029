/// The ranges of a message's parts in its line.
@usableFromInline
struct MessageIndex: ~Copyable {
  /// The ranges of strings include their quotes.
  var source = 0..<0
  var destination = 0..<0
  var body = 0..<0
  @usableFromInline private(set) var type = ""
  /// The bytes of ``type``, if they are at most 16 of ASCII; else zeros.
  @usableFromInline var typeWords: (UInt64, UInt64) = (0, 0)
  @usableFromInline var id: Int?
  /// `msg_id` as it is written, if there is one.
  var idText = 0..<0
  @usableFromInline var inReplyTo: Int?
  /// The last key other than `src`, `dest`, `body`, and `id` with a number.
  var additionalKey: JSONString?
  /// The body's members in the order they were written.
  var fields = FieldTable()

  /// Validates the whole line and records where its parts lie. Where a key occurs twice, the last counts.
  ///
  /// - Parameter isTolerant: Whether to read what ``Message/init(tolerating:)`` reads.
  mutating func build(_ scanner: inout JSONScanner, isTolerant: Bool = false) throws(JSONError) {
    (source, destination, body) = (0..<0, 0..<0, 0..<0)
    additionalKey = nil
    scanner.skipWhitespace()
    try scanner.skipObject(nesting: JSONScanner.nestingLimit) { (scanner, key, nesting) throws(JSONError) in
      let start = scanner.position
      if scanner.matches(key, "src") {
        try scanner.skipString(orThrow: .expectedString)
        source = start..<scanner.position
      } else if scanner.matches(key, "dest") {
        try scanner.skipString(orThrow: .expectedString)
        destination = start..<scanner.position
      } else if scanner.matches(key, "body") {
        if isTolerant, scanner.current == ASCII.n {
          try scanner.skipLiteral("null")
        } else {
          try indexBody(&scanner, nesting: nesting, isTolerant: isTolerant)
        }
        body = start..<scanner.position
      } else {
        let isNumber = scanner.isDigit(scanner.current) || scanner.current == ASCII.minus
        if !(isNumber && scanner.matches(key, "id")) { additionalKey = key }
        try scanner.skipValue(nesting: nesting)
      }
    }
    let end = scanner.position
    if !isTolerant { try scanner.finish() }
    if source.isEmpty { throw JSONError(.missingSource, at: end) }
    if destination.isEmpty { throw JSONError(.missingDestination, at: end) }
    if body.isEmpty, !isTolerant { throw JSONError(.missingBody, at: end) }
  }

  // Not inlined: the compiler would see `skipObject` within `skipObject`, take it for a recursion, and call
  // both through closures.
  @inline(never)
  private mutating func indexBody(
    _ scanner: inout JSONScanner, nesting: Int, isTolerant: Bool
  ) throws(JSONError) {
    fields.removeAll()
    (id, inReplyTo) = (nil, nil)
    var hasType = false
    try scanner.skipObject(nesting: nesting) { (scanner, key, nesting) throws(JSONError) in
      let start = scanner.position
      if scanner.matches(key, "type") {
        if isTolerant { try readAnyType(&scanner) } else { try readType(&scanner) }
        hasType = true
      } else if scanner.matches(key, "msg_id") {
        id = try isTolerant ? scanner.readAnyID() : scanner.readOptionalInteger()
        idText = start..<scanner.position
      } else if scanner.matches(key, "in_reply_to") {
        inReplyTo = try isTolerant ? scanner.readAnyID() : scanner.readOptionalInteger()
      } else {
        try scanner.skipValue(nesting: nesting)
      }
      fields.append(
        FieldTable.Field(key: key, start: scanner.leadingWord(of: key), value: start..<scanner.position))
    }
    if hasType { return }
    guard isTolerant else { throw JSONError(.missingType, at: scanner.position) }
    (type, typeWords) = ("", (0, 0))
  }

  /// The text of a string, or the JSON of any other value.
  private mutating func readAnyType(_ scanner: inout JSONScanner) throws(JSONError) {
    if scanner.current == ASCII.quote { return try readType(&scanner) }
    (type, typeWords) = (try scanner.readRaw(nesting: RawJSON.nestingLimit).description, (0, 0))
  }

  /// Whether the type is `init`. Every message is asked, and comparing strings would cost more than writing the type.
  @inlinable var isInit: Bool { typeWords.0 == 0 ? type == "init" : typeWords == (0x7469_6E69, 0) }

  /// Most messages have the type of the one before; its string is then reused.
  private mutating func readType(_ scanner: inout JSONScanner) throws(JSONError) {
    guard scanner.current == ASCII.quote else { throw scanner.error(.expectedString) }
    let string = try scanner.skipString()
    if type.withContiguousUTF8({ scanner.matches(string, $0) }) { return }
    type = scanner.decode(string)
    typeWords = (0, 0)
  }

  /// Sets the type to ASCII text, behind which 16 bytes more can be read.
  @inline(__always)
  mutating func setType(_ text: UnsafeRawPointer, count: Int) {
    let words = (text.paddedWord(of: count), count > 8 ? (text + 8).paddedWord(of: count - 8) : 0)
    if words == typeWords, count <= 16, count > 0 { return }
    type = String(decoding: UnsafeRawBufferPointer(start: text, count: count), as: UTF8.self)
    typeWords = count <= 16 ? words : (0, 0)
  }
}

extension JSONScanner {
  /// Whether a validated string stands for `text`.
  @inline(__always)
  fileprivate func matches(_ string: JSONString, _ text: StaticString) -> Bool {
    matches(string, UnsafeBufferPointer(start: text.utf8Start, count: text.utf8CodeUnitCount))
  }

  /// See ``FieldTable/Field/start``.
  @inline(__always)
  fileprivate func leadingWord(of string: JSONString) -> UInt64 {
    UnsafeRawPointer(base + string.start).leadingWord(of: string.count)
  }

  @inline(__always)
  fileprivate mutating func skipString(orThrow problem: JSONError.Problem) throws(JSONError) {
    guard current == ASCII.quote else { throw error(problem) }
    _ = try skipString()
  }

  /// Reads any value: an integer as ``readOptionalInteger()`` does, others as nil.
  fileprivate mutating func readAnyID() throws(JSONError) -> Int? {
    let start = self
    if let id = try? readOptionalInteger() { return id }
    self = start
    try skipValue()
    return nil
  }

  /// Reads an integer of any size, or `null`, which some libraries write for a field that is absent. Of an integer
  /// beyond 64 bits it returns the lowest 64.
  fileprivate mutating func readOptionalInteger() throws(JSONError) -> Int? {
    if current == ASCII.n {
      try skipLiteral("null")
      return nil
    }
    let start = position
    do throws(JSONError) {
      return try readInteger()
    } catch {
      guard error.problem == .integerOutOfRange else { throw error }
      return readLowestBits(from: start)
    }
  }
}
