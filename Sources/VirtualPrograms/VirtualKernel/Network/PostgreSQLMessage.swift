/// A message of PostgreSQL's protocol: a letter, a length and a body.
package struct PostgreSQLMessage {
  package let letter: Unicode.Scalar
  package let body: ArraySlice<UInt8>

  /// The messages at the beginning of the bytes. The last one may be cut off.
  package static func all(in bytes: [UInt8]) -> [PostgreSQLMessage] {
    var messages: [PostgreSQLMessage] = []
    var rest: ArraySlice<UInt8> = bytes[...]
    while rest.count >= 5, let first = rest.first, first != 0 {
      let length: Int = BinaryProtocol.number(rest.dropFirst().prefix(4))
      guard length >= 4 else { break }
      messages.append(
        PostgreSQLMessage(letter: Unicode.Scalar(first), body: rest.dropFirst(5).prefix(length - 4)))
      rest = rest.dropFirst(1 + length)
    }
    return messages
  }

  /// One of the zero-terminated strings with which the body begins; empty if there are fewer.
  package func string(_ index: Int) -> String {
    let parts: [ArraySlice<UInt8>] = body.split(
      separator: 0, maxSplits: index + 1, omittingEmptySubsequences: false)
    return index < parts.count ? String(decoding: parts[index], as: UTF8.self) : ""
  }

  /// The statement of a Query or a Parse.
  package var statement: SQLStatement? {
    letter == "Q" || letter == "P" ? SQLStatement(string(letter == "Q" ? 0 : 1)) : nil
  }
}
