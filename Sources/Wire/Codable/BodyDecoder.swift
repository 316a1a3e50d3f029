/// Makes a `Decodable` value of a message's body, without building a tree of the body first.
///
/// It reads strings, integers and booleans straight from the line. Every other field, and every field that has the
/// wrong type, goes to ``ValueDecoder``, so both decoders give the same values and errors.
struct BodyDecoder: Decoder {
  /// The number of fields up to which looking each one up in the message is cheaper than a tree.
  private static let fieldLimit = 32

  let message: Message
  var codingPath: [any CodingKey] { [] }
  var userInfo: [CodingUserInfoKey: Any] { [:] }

  private var tree: ValueDecoder { ValueDecoder(value: message.body, codingPath: []) }

  func container<Key: CodingKey>(keyedBy type: Key.Type) throws -> KeyedDecodingContainer<Key> {
    guard message.fieldCount <= Self.fieldLimit else { return try tree.container(keyedBy: type) }
    return KeyedDecodingContainer(Fields(message: message))
  }

  func unkeyedContainer() throws -> any UnkeyedDecodingContainer { try tree.unkeyedContainer() }
  func singleValueContainer() -> any SingleValueDecodingContainer { tree }
}

/// The fields of a message's body.
private struct Fields<Key: CodingKey>: DecodedMembers {
  let message: Message
  var codingPath: [any CodingKey] { [] }

  var allKeys: [Key] {
    JSONObject(message.fieldNames.map { ($0, .null) }).keys.compactMap(Key.init(stringValue:))
  }

  func contains(_ key: Key) -> Bool { message.contains(key.stringValue) }
  func value(of key: String) -> JSONValue? { message.contains(key) ? try? message.value(key) : nil }

  func decodeNil(forKey key: Key) throws -> Bool {
    guard let isNull = message.isNull(key.stringValue) else { return try child(key).decodeNil() }
    return isNull
  }

  func decode(_ type: String.Type, forKey key: Key) throws -> String {
    try (try? message.string(key.stringValue)) ?? child(key).decode(type)
  }

  func decode(_ type: Int.Type, forKey key: Key) throws -> Int {
    try (try? message.integer(key.stringValue)) ?? child(key).decode(type)
  }

  func decode(_ type: Bool.Type, forKey key: Key) throws -> Bool {
    try (try? message.bool(key.stringValue)) ?? child(key).decode(type)
  }
}
