import CYaml

/// Rewrites the YAML 1.2 syntax that Docker Compose accepts and libyaml, which implements YAML 1.1, rejects.
///
/// Anchor names may contain punctuation (`&common.env`), and a colon may end a key in flow style (`{HOME:}`). The scanner
/// finds each such place, so the contents of strings and comments never change, and neither do line numbers.
enum YAMLRepair {
  /// The number of bytes that may be scanned in all, because each repair scans the text again.
  private static let scanLimit = 32 << 20

  static func repaired(_ text: [UInt8]) -> [UInt8] {
    var (text, scanned) = (text, 0)
    while scanned < scanLimit, let (message, context, position) = firstError(in: text) {
      scanned += text.count
      if message == "found unexpected ':'", position + 1 < text.count,
        ",[]{}".utf8.contains(text[position + 1])
      {
        text.insert(UInt8(ascii: " "), at: position + 1)
      } else if context < text.count, "&*".utf8.contains(text[context]),
        case let name = text[(context + 1)...].prefix(while: isInAnchor), name.contains(where: needsEscape)
      {
        let escaped = name.flatMap { needsEscape($0) ? Array("-\($0)-".utf8) : [$0] }
        text.replaceSubrange(name.indices, with: escaped)
      } else {
        break
      }
    }
    return text
  }

  private static func isInAnchor(_ byte: UInt8) -> Bool {
    (33...126).contains(byte) && !":,[]{}".utf8.contains(byte)
  }
  private static func needsEscape(_ byte: UInt8) -> Bool { !byte.isInName && byte != UInt8(ascii: "-") }

  /// The scanner's first error, with the byte offsets of the token and of the error.
  private static func firstError(in text: [UInt8]) -> (message: String, context: Int, position: Int)? {
    let parser = UnsafeMutablePointer<yaml_parser_t>.allocate(capacity: 1)
    defer { parser.deallocate() }
    guard !text.isEmpty, yaml_parser_initialize(parser) == 1 else { return nil }
    defer { yaml_parser_delete(parser) }
    return text.withUnsafeBufferPointer { text in
      yaml_parser_set_input_string(parser, text.baseAddress, text.count)
      var token = yaml_token_t()
      while yaml_parser_scan(parser, &token) == 1 {
        defer { yaml_token_delete(&token) }
        if token.type == YAML_STREAM_END_TOKEN { return nil }
        // libyaml needs quadratic time for deep nesting, which the reader rejects anyway.
        if parser.pointee.flow_level > 1024 { return nil }
      }
      let state = parser.pointee
      guard state.error == YAML_SCANNER_ERROR, let message = state.problem else { return nil }
      return (
        String(cString: message), offset(of: state.context_mark.index, in: text),
        offset(of: state.problem_mark.index, in: text)
      )
    }
  }

  /// libyaml counts characters, not bytes.
  private static func offset(of character: Int, in text: UnsafeBufferPointer<UInt8>) -> Int {
    var left = character
    for offset in text.indices where text[offset] & 0xC0 != 0x80 {
      if left == 0 { return offset }
      left -= 1
    }
    return text.count
  }
}
