// The lines of the protocol. What all messages of a node have in common is written in few steps.

extension JSONWriter {
  /// The beginning of every message of a sender, up to the value of `dest`.
  package init(messagesFrom name: String) {
    self.init()
    beginObject()
    field("src", name)
    key("dest")
  }

  /// Begins a message, up to the value of its `type`.
  ///
  /// - Parameter start: What ``init(messagesFrom:)`` has made.
  package mutating func beginMessage(_ start: borrowing JSONWriter, to destination: String) {
    begin(start)
    value(destination)
    beginBody()
  }

  /// Begins a message to the sender of a request, up to the value of its `type`.
  package mutating func beginReply(_ start: borrowing JSONWriter, to request: Message) {
    begin(start)
    copy(request.storage.index.source, of: request)
    beginBody()
  }

  /// Begins a message from the receiver of a request to its sender, up to the value of its `type`.
  package mutating func beginReply(to request: Message) {
    beginObject()
    field("src") { request.writeDestination(into: &$0) }
    field("dest") { request.writeSource(into: &$0) }
    beginBody()
  }

  @inline(__always)
  private mutating func begin(_ start: borrowing JSONWriter) {
    buffer.append(UnsafeRawPointer(start.buffer.start), padded: start.count)
    needsComma = false
  }

  @inline(__always)
  private mutating func copy(_ range: Range<Int>, of request: Message) {
    buffer.append(request.storage.start(of: range), padded: range.upperBound &- range.lowerBound)
  }

  @inline(__always)
  private mutating func beginBody() {
    let text: StaticString = #","body":{"type":"#
    buffer.reserve(text.utf8CodeUnitCount)
    buffer.appendUnchecked(text)
    needsComma = false
  }

  /// Writes a type that needs no escaping.
  @inlinable
  @inline(__always)
  package mutating func type(_ text: StaticString) {
    assert(text.needsNoEscaping, "a type that needs escaping must be a String")
    buffer.append(literal: text, afterComma: false)
    needsComma = true
  }

  /// Writes which request a reply answers, behind its type.
  @usableFromInline
  package mutating func writeReference(to request: Message) {
    let key: StaticString = #","in_reply_to":"#
    buffer.reserve(key.utf8CodeUnitCount)
    buffer.appendUnchecked(key)
    copy(request.storage.index.idText, of: request)
    needsComma = true
  }

  /// Ends the body and the line.
  @inlinable
  package mutating func endMessage() {
    buffer.reserve(3)
    buffer.appendUnchecked("}}\n")
    needsComma = false
  }
}
