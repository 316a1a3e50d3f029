// The parts of a value as they were written. Unlike `reader`, these functions do not copy the text.

extension RawJSON {
  /// The elements of an array; nil for other values.
  package var arrayElements: [RawJSON]? {
    var elements: [RawJSON] = []
    let isArray = withUnsafeBytes { bytes in
      JSONText(validated: bytes).forEachElement { element in
        elements.append(element.json)
        return true
      }
    }
    return isArray ? elements : nil
  }

  /// The members of an object; nil for other values.
  package var objectMembers: [(name: String, value: RawJSON)]? {
    withUnsafeBytes { bytes in
      var scanner = JSONText(validated: bytes).scanner
      var members: [(name: String, value: RawJSON)] = []
      let result: Void? = try? scanner.skipObject(nesting: JSONScanner.nestingLimit) {
        (scanner, key, nesting) throws(JSONError) in
        members.append((scanner.decode(key), try scanner.readRaw(nesting: nesting)))
      }
      return result.map { members }
    }
  }

  /// Whether the value is an array or an object.
  package var hasParts: Bool { bytes.first == ASCII.openBracket || bytes.first == ASCII.openBrace }

  /// The content of a string; nil for other values.
  package var string: String? { withText(\.string) }

  /// Calls `body` with the value's text, which is valid only until `body` returns.
  @inlinable
  package func withText<Result>(_ body: (JSONText) -> Result) -> Result {
    var text = description
    return text.withUTF8 { body(JSONText(validated: UnsafeRawBufferPointer($0))) }
  }
}

/// The text of a valid JSON value in memory that something else owns. Checking its shape allocates nothing.
@usableFromInline
package struct JSONText {
  package let bytes: UnsafeRawBufferPointer

  @usableFromInline
  package init(validated bytes: UnsafeRawBufferPointer) { self.bytes = bytes }

  fileprivate var scanner: JSONScanner {
    // A value has at least one byte.
    JSONScanner(
      bytes.assumingMemoryBound(to: UInt8.self).baseAddress.unsafelyUnwrapped, from: 0, to: bytes.count)
  }

  /// The content of a string; nil for other values.
  package var string: String? {
    var scanner = scanner
    return try? scanner.readString()
  }

  /// The bytes between the quotes of a string without escapes; nil for other values.
  package var plainContent: UnsafeRawBufferPointer? {
    guard isString, bytes.firstIndex(ofByte: ASCII.backslash) == nil else { return nil }
    return UnsafeRawBufferPointer(rebasing: bytes[1..<bytes.count - 1])
  }

  package var json: RawJSON { RawJSON(validated: bytes.assumingMemoryBound(to: UInt8.self)) }
  package var isNull: Bool { bytes[0] == ASCII.n }
  package var isArray: Bool { bytes[0] == ASCII.openBracket }
  package var isString: Bool { bytes[0] == ASCII.quote }
  package var hasParts: Bool { isArray || bytes[0] == ASCII.openBrace }

  /// The value as an integer of 64 bits; nil if it is none.
  package var integer: Int? {
    var scanner = scanner
    return try? scanner.readInteger()
  }

  /// Whether the value is written exactly like this.
  package func isSpelled(_ text: StaticString) -> Bool {
    bytes.elementsEqual(UnsafeBufferPointer(start: text.utf8Start, count: text.utf8CodeUnitCount))
  }

  /// Calls `body` with the elements of an array until it returns false.
  ///
  /// - Returns: Whether the value is an array and `body` accepted all elements.
  package func forEachElement(_ body: (JSONText) -> Bool) -> Bool {
    var scanner = scanner
    guard scanner.take(ASCII.openBracket) else { return false }
    while scanner.skipWhitespace() != ASCII.closeBracket {
      if scanner.take(ASCII.comma) { scanner.skipWhitespace() }
      let start = scanner.cursor
      guard (try? scanner.skipValue()) != nil,
        body(JSONText(validated: UnsafeRawBufferPointer(start: start, count: scanner.cursor - start)))
      else { return false }
    }
    return true
  }

  /// The same for the values of an object.
  package func forEachField(_ body: (JSONText) -> Bool) -> Bool {
    var scanner = scanner
    let result: Void? = try? scanner.skipObject(nesting: JSONScanner.nestingLimit) {
      (scanner, _, nesting) throws(JSONError) in
      let start = scanner.cursor
      try scanner.skipValue(nesting: nesting)
      guard body(JSONText(validated: UnsafeRawBufferPointer(start: start, count: scanner.cursor - start)))
      else {
        throw scanner.error(.unexpectedByte)
      }
    }
    return result != nil
  }

  /// The elements of an array of two; nil for other values.
  package var pair: (first: JSONText, second: JSONText)? {
    tuple.flatMap { $0.third == nil ? ($0.first, $0.second) : nil }
  }

  /// The elements of an array of two or three; nil for other values.
  package var tuple: (first: JSONText, second: JSONText, third: JSONText?)? {
    var first: JSONText?
    var second: JSONText?
    var third: JSONText?
    let fits = forEachElement { element in
      if first == nil {
        first = element
      } else if second == nil {
        second = element
      } else if third == nil {
        third = element
      } else {
        return false
      }
      return true
    }
    guard fits, let first, let second else { return nil }
    return (first, second, third)
  }
}

extension JSONText {
  /// The value at the beginning of some bytes; nil if they do not begin with a valid value.
  package init?(prefixOf bytes: UnsafeRawBufferPointer) {
    guard !bytes.isEmpty else { return nil }
    var scanner = JSONText(validated: bytes).scanner
    guard (try? scanner.skipValue(nesting: RawJSON.nestingLimit)) != nil else { return nil }
    self.init(validated: UnsafeRawBufferPointer(rebasing: bytes[..<scanner.position]))
  }

  /// Appends the value without the white space between its tokens.
  package func appendCompact(to output: inout [UInt8]) {
    let start = output.count
    output.append(contentsOf: bytes)
    guard hasParts, bytes.firstIndex(ofByte: ASCII.space) ?? bytes.firstIndex(ofByte: ASCII.tab) != nil else {
      return
    }
    let length = output.withUnsafeMutableBytes { output in
      var (length, isInString, isEscaped) = (0, false, false)
      let target = output.baseAddress.unsafelyUnwrapped + start
      for byte in bytes {
        target.storeBytes(of: byte, toByteOffset: length, as: UInt8.self)
        if isEscaped {
          isEscaped = false
        } else if byte == ASCII.quote {
          isInString.toggle()
        } else if byte == ASCII.backslash {
          isEscaped = true
        }
        length &+= byte > ASCII.space || isInString ? 1 : 0
      }
      return length
    }
    output.removeLast(bytes.count - length)
  }
}
