/// One line of the protocol, `{"src": …, "dest": …, "body": {"type": …, …}}`.
///
/// Parsing validates the whole line and decodes no value. The accessors of fields read from the line's
/// bytes; fields that are not read are ignored. If a field is missing or not what the accessor reads, the
/// accessor throws an ``RPCError`` of code 12 that names the field, which a handler may let through as its
/// reply. A copy of a message shares the line.
///
///     let delta = try request.integer("delta")
///     let keys = try request.value("keys", as: [String].self)
///
/// Finding a field takes time proportional to the number of fields, which is small.
public struct Message: Sendable {
  @usableFromInline package let storage: MessageStorage

  /// Parses a line, with or without its line feed.
  ///
  /// `src` and `dest` must be strings, `body` an object with a string `type`. `msg_id` and `in_reply_to`,
  /// if present and not `null`, must be integers (`1.0` is refused). Where a key occurs twice,
  /// the last value counts.
  public init(parsing line: [UInt8]) throws(JSONError) {
    let storage = MessageStorage()
    try line.withUnsafeBufferPointer { (line) throws(JSONError) in
      try storage.parse(UnsafeRawBufferPointer(line))
    }
    self.storage = storage
  }

  /// Parses a line, with or without its line feed.
  public init(parsing line: String) throws(JSONError) { try self.init(parsing: Array(line.utf8)) }

  /// Reads a line as Maelstrom's network does, which takes more than the protocol allows.
  ///
  /// - What follows the message on its line is not read.
  /// - `type`, `msg_id` and `in_reply_to` may be any JSON. ``type`` is then its text, and empty if there is none; ``id`` and
  ///   ``inReplyTo`` are nil.
  /// - A `body` that is `null` or missing is an empty object.
  /// - Malformed UTF-8 is read as U+FFFD, and strings may have control characters.
  ///
  /// The message has a line of its own, which is valid JSON without all that was not read.
  package init(tolerating line: UnsafeRawBufferPointer) throws(JSONError) {
    storage = MessageStorage()
    let text = String(decoding: line, as: UTF8.self).utf8.escapingControlCharacters
    try text.withUnsafeBufferPointer { (text) throws(JSONError) in
      try storage.parseTolerantly(UnsafeRawBufferPointer(text))
    }
  }

  /// Reads the line of a message that ``init(parsing:)-([UInt8])`` or ``init(tolerating:)`` has accepted.
  package init(accepted line: [UInt8]) {
    if let message = try? Message(parsing: line) {
      self = message
    } else if let message = line.withUnsafeBytes({ try? Message(tolerating: $0) }) {
      self = message
    } else {
      preconditionFailure("the line is no message: \(String(decoding: line, as: UTF8.self))")
    }
  }

  /// A message without a line, for ``parse(_:)``. It uses the storage of an earlier message if nothing retains that.
  @inlinable
  package init(reusing storage: consuming MessageStorage?) {
    if var last = consume storage, isKnownUniquelyReferenced(&last) {
      self.storage = last
    } else {
      self.storage = MessageStorage()
    }
  }

  /// Parses a line. No copy of the message may exist.
  @inlinable
  package func parse(_ line: UnsafeRawBufferPointer) throws(JSONError) { try storage.parse(line) }

  /// Parses a line into the storage in `pool`, if no message retains that; otherwise into new storage,
  /// which replaces it in `pool`.
  package init(
    parsing line: UnsafeRawBufferPointer, reusing pool: inout MessageStorage?
  ) throws(JSONError) {
    if pool == nil || !isKnownUniquelyReferenced(&pool) { pool = MessageStorage() }
    storage = pool.unsafelyUnwrapped
    try storage.parse(line)
  }
}

// MARK: - The envelope

extension Message {
  /// `src`: the sender's name, such as `c1`.
  public var source: String { decode(storage.index.source) }

  /// `dest`: the receiver's name, such as `n1`.
  public var destination: String { decode(storage.index.destination) }

  /// `type`: what the message asks for or answers, such as `echo`.
  public var type: String { storage.index.type }

  /// Whether ``type`` is `init`.
  @inlinable
  package var isInit: Bool { storage.index.isInit }

  /// `msg_id`: the sender's number for the message; of a number beyond 64 bits, its lowest 64.
  public var id: Int? { storage.index.id }

  /// Writes `msg_id` as the sender wrote it, as a reply's `in_reply_to`.
  @usableFromInline
  package func writeID(into writer: inout JSONWriter) { write(storage.index.idText, into: &writer) }

  /// `in_reply_to`: the `msg_id` of the request that this answers; of a number beyond 64 bits, its lowest 64.
  public var inReplyTo: Int? { storage.index.inReplyTo }

  /// Writes the sender's name as a value, without making a `String` of it.
  package func writeSource(into writer: inout JSONWriter) { write(storage.index.source, into: &writer) }

  /// Writes the receiver's name as a value, without making a `String` of it.
  package func writeDestination(into writer: inout JSONWriter) {
    write(storage.index.destination, into: &writer)
  }

  /// A key of the line other than `src`, `dest`, `body`, and `id` with a number, and its offset in bytes;
  /// nil if there is none.
  ///
  /// Nodes ignore it. Maelstrom's network refuses a message that has one.
  package var additionalKey: (name: String, offset: Int)? { storage.additionalKey }

  /// Whether the line has `src`, `dest` and `body` and nothing else, as far as its length tells: false for a line with an
  /// `id`, and for one with unusual white space. O(1).
  package var isEnvelopeBare: Bool {
    // `{"src":,"dest":,"body":}` with a space behind each colon and comma has 29 bytes, and `"id":0,` would be 7 more.
    storage.line.contents.first == ASCII.openBrace && storage.envelopeLength < 31
  }

  /// The number of the line's bytes.
  @inlinable
  package var lineLength: Int { storage.line.count }

  /// Calls `body` with the line's bytes, which are valid only until it returns.
  package func withUnsafeBytes<Result, Failure>(
    _ body: (UnsafeRawBufferPointer) throws(Failure) -> Result
  ) throws(Failure) -> Result {
    try body(storage.line.contents)
  }

  private func decode(_ range: Range<Int>) -> String {
    storage.withScanner(over: range) { scanner in
      guard let string = try? scanner.readString() else { preconditionFailure("a parsed message is valid") }
      return string
    }
  }

  @usableFromInline
  func write(_ range: Range<Int>, into writer: inout JSONWriter) {
    writer.append(storage.start(of: range), padded: range.count)
  }
}

extension Message: CustomStringConvertible {
  /// The line.
  public var description: String { withUnsafeBytes { String(decoding: $0, as: UTF8.self) } }
}

extension String.UTF8View {
  /// The text with escapes for the control characters in its JSON strings.
  fileprivate var escapingControlCharacters: [UInt8] {
    var text: [UInt8] = []
    text.reserveCapacity(count)
    var (isInString, isEscaped) = (false, false)
    for byte in self {
      if isInString, byte < ASCII.space {
        text += ((byte < 16 ? #"\u000"# : #"\u00"#) + String(byte, radix: 16)).utf8
      } else {
        text.append(byte)
      }
      if byte == ASCII.quote, !isEscaped { isInString.toggle() }
      isEscaped = byte == ASCII.backslash && !isEscaped
    }
    return text
  }
}
