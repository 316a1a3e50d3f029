import EddyWire

extension OperationError {
  /// Reads an error as Jepsen's clients write it: a name, an array of a name and texts, or a text that may
  /// begin with a name and a colon.
  init(parsing value: RawJSON) throws {
    var reader = value.reader
    switch reader.peek() {
    case .string:
      let text = try reader.readString()
      if let colon = text.firstRange(of: ": "), text[..<colon.lowerBound].isName {
        self.init(name: String(text[..<colon.lowerBound]), text: String(text[colon.upperBound...]))
      } else if text[...].isName {
        self.init(name: text)
      } else {
        self.init(name: "error", text: text)
      }
    case .array:
      try reader.beginArray()
      guard try reader.nextElement(), reader.peek() == .string else {
        throw MalformedEntry(reason: "malformed \"error\"")
      }
      let name = try reader.readString()
      var texts: [String] = []
      while try reader.nextElement() {
        texts.append(reader.peek() == .string ? try reader.readString() : try reader.readRaw().description)
      }
      self.init(name: name, text: texts.isEmpty ? nil : texts.joined(separator: " "))
    default: self.init(name: "error", text: value.description)
    }
  }
}

extension Substring {
  /// Whether this is a single word, such as an error's name.
  fileprivate var isName: Bool {
    !isEmpty && utf8.allSatisfy { $0 > UInt8(ascii: " ") && $0 != UInt8(ascii: ":") }
  }
}
