import EddyText

/// What the parts of a log line mean that are not JSON.
enum PlainLogText {
  private static let levels: Set = [
    "trace", "debug", "info", "notice", "warn", "warning", "error", "fatal", "critical",
  ]

  /// The container in a prefix of `docker compose logs`, such as `writer-1  | `, or of `kubectl logs --prefix`. Nil
  /// for any other prefix.
  static func container(inPrefix prefix: UnsafeRawBufferPointer) -> String? {
    if prefix.starts(with: "[pod/".utf8), let end = prefix.firstIndex(of: UInt8(ascii: "]")) {
      return String(decoding: prefix[1..<end], as: UTF8.self)
    }
    guard let bar = prefix.firstIndex(of: UInt8(ascii: "|")) else { return nil }
    let name = prefix[..<bar].withoutEscapeSequences.drop { $0 <= UInt8(ascii: " ") || $0 >= 0x80 }
    let word = name.prefix { $0.isLetter || $0.isDigit || "_.-@".utf8.contains($0) }
    guard word.contains(where: \.isLetter), name.dropFirst(word.count).allSatisfy({ $0 == UInt8(ascii: " ") })
    else {
      return nil
    }
    let text = String(decoding: word, as: UTF8.self)
    return word.last?.isDigit == false && levels.contains(text.lowercased()) ? nil : text
  }

  /// The parts of a line of a Kubernetes container's log file: `TIME stdout F text`, with `P` for a part of a line.
  static func criRecord(_ line: UnsafeRawBufferPointer) -> (
    stream: String, text: Slice<UnsafeRawBufferPointer>, isPart: Bool
  )? {
    guard line.first?.isDigit == true, let space = line.prefix(40).firstIndex(of: UInt8(ascii: " ")),
      line.count >= space + 9, line[space + 1] == UInt8(ascii: "s")
    else { return nil }
    let words = String(decoding: line[space + 1..<space + 9], as: UTF8.self)
    let rest = line[(space + 9)...]
    guard ["stdout P", "stdout F", "stderr P", "stderr F"].contains(words),
      rest.first ?? 0 <= UInt8(ascii: " ")
    else { return nil }
    return (String(words.prefix(6)), rest.dropFirst(), words.hasSuffix("P"))
  }

  /// Whether text looks like a piece of an operation in JSON, in EDN, or as Python prints a dictionary.
  static func resemblesOperation(_ text: UnsafeRawBufferPointer) -> Bool {
    guard hasKeyword(text) else { return false }
    // One spelling for all notations: lower case, double quotes, and no spaces or escapes.
    let squeezed = text.lazy.filter { $0 > UInt8(ascii: " ") && $0 != UInt8(ascii: "\\") }
      .map { $0 == UInt8(ascii: "'") ? UInt8(ascii: "\"") : $0.isLetter ? $0 | 0x20 : $0 }
    let bytes = Array(squeezed)
    return bytes.indices.contains { index in
      marksByFirstByte[bytes[index]]?.contains { bytes[index...].starts(with: $0) } ?? false
    }
  }

  /// Whether text has `eddy`, `type` or `invo` in any letter case, as each of the marks has. Most lines have none.
  private static func hasKeyword(_ text: UnsafeRawBufferPointer) -> Bool {
    var lastFour: UInt32 = 0
    for byte in text {
      lastFour = lastFour &<< 8 | UInt32(byte | 0x20)
      if lastFour == 0x6564_6479 || lastFour == 0x7479_7065 || lastFour == 0x696E_766F { return true }
    }
    return false
  }

  private static let marksByFirstByte: [UInt8: [[UInt8]]] = Dictionary(grouping: marks) { $0[0] }
  private static let marks: [[UInt8]] = [
    #"{"eddy"#, #"eddy_operation""#, "eddy_operation:{", "eddy_operation={", "eddy_operation{",
    "eddy_operation:map[",
    #""type":"invoke""#, #""type":"ok""#, #""type":"fail""#, ":type:invoke", ":type:ok", ":type:fail",
    ":type:info",
    ":invoke:", "type=invoke",
  ].map { Array($0.utf8) }
}
