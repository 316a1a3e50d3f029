/// Makes a `Decodable` value of a JSON one.
struct ValueDecoder: Decoder {
  let value: JSONValue
  let codingPath: [any CodingKey]
  var userInfo: [CodingUserInfoKey: Any] { [:] }

  static func read<Value: Decodable>(
    _ type: Value.Type, from json: JSONValue, at path: @autoclosure () -> [any CodingKey]
  ) throws -> Value {
    // Comparing types is much cheaper than a cast.
    if type == Int.self, case .integer(let integer) = json { return unsafeBitCast(integer, to: type) }
    if type == String.self, case .string(let string) = json { return unsafeBitCast(string, to: type) }
    if type == JSONValue.self || type == JSONValue?.self, let value = json as? Value { return value }
    if let scalar = type as? any Scalar.Type {
      guard let value = scalar.init(json: json) as? Value else {
        throw mismatch(type, scalar.expectation, at: path())
      }
      return value
    }
    return try Value(from: ValueDecoder(value: json, codingPath: path()))
  }

  fileprivate static func mismatch(_ type: Any.Type, _ text: String, at path: [any CodingKey])
    -> DecodingError
  {
    .typeMismatch(type, .init(codingPath: path, debugDescription: text))
  }

  func container<Key: CodingKey>(keyedBy type: Key.Type) throws -> KeyedDecodingContainer<Key> {
    guard case .object(let object) = value else {
      throw Self.mismatch(JSONObject.self, "expected an object", at: codingPath)
    }
    return KeyedDecodingContainer(Members(object: object, codingPath: codingPath))
  }

  func unkeyedContainer() throws -> any UnkeyedDecodingContainer {
    guard case .array(let elements) = value else {
      throw Self.mismatch([JSONValue].self, "expected an array", at: codingPath)
    }
    return Elements(elements: elements, codingPath: codingPath)
  }

  func singleValueContainer() -> any SingleValueDecodingContainer { self }
}

extension ValueDecoder: SingleValueDecodingContainer {
  func decodeNil() -> Bool { value == .null }
  func decode<Value: Decodable>(_ type: Value.Type) throws -> Value {
    try Self.read(type, from: value, at: codingPath)
  }
}

/// The members of an object.
private struct Members<Key: CodingKey>: DecodedMembers {
  let object: JSONObject
  let codingPath: [any CodingKey]

  var allKeys: [Key] { object.keys.compactMap(Key.init(stringValue:)) }
  func contains(_ key: Key) -> Bool { object[key.stringValue] != nil }
  func value(of key: String) -> JSONValue? { object[key] }
  func decodeNil(forKey key: Key) throws -> Bool { try requiredValue(of: key) == .null }
}

/// A keyed container whose values are decoded from their trees.
protocol DecodedMembers: KeyedDecodingContainerProtocol {
  /// Nil if the key is missing.
  func value(of key: String) -> JSONValue?
}

extension DecodedMembers {
  fileprivate func requiredValue(of key: some CodingKey) throws -> JSONValue {
    guard let value = value(of: key.stringValue) else {
      throw DecodingError.keyNotFound(key, .init(codingPath: codingPath, debugDescription: "missing"))
    }
    return value
  }

  func child(_ key: some CodingKey) throws -> ValueDecoder {
    ValueDecoder(value: try requiredValue(of: key), codingPath: codingPath + [key])
  }

  func decode<Value: Decodable>(_ type: Value.Type, forKey key: Key) throws -> Value {
    try ValueDecoder.read(type, from: requiredValue(of: key), at: codingPath + [key])
  }
  func nestedContainer<Nested: CodingKey>(
    keyedBy type: Nested.Type, forKey key: Key
  ) throws -> KeyedDecodingContainer<Nested> { try child(key).container(keyedBy: type) }
  func nestedUnkeyedContainer(forKey key: Key) throws -> any UnkeyedDecodingContainer {
    try child(key).unkeyedContainer()
  }
  func superDecoder() throws -> any Decoder { try child(PathKey("super")) }
  func superDecoder(forKey key: Key) throws -> any Decoder { try child(key) }
}

/// The elements of an array.
private struct Elements: UnkeyedDecodingContainer {
  let elements: [JSONValue]
  let codingPath: [any CodingKey]
  private(set) var currentIndex = 0

  init(elements: [JSONValue], codingPath: [any CodingKey]) {
    (self.elements, self.codingPath) = (elements, codingPath)
  }

  var count: Int? { elements.count }
  var isAtEnd: Bool { currentIndex == elements.count }

  /// Moves on only if `read` succeeds.
  private mutating func next<Value>(_ read: (ValueDecoder) throws -> Value) throws -> Value {
    let path = codingPath + [PathKey(currentIndex)]
    guard !isAtEnd else {
      throw DecodingError.valueNotFound(
        Value.self, .init(codingPath: path, debugDescription: "expected another element"))
    }
    let value = try read(ValueDecoder(value: elements[currentIndex], codingPath: path))
    currentIndex += 1
    return value
  }

  mutating func decodeNil() throws -> Bool {
    guard !isAtEnd, elements[currentIndex] == .null else { return false }
    currentIndex += 1
    return true
  }
  mutating func decode<Value: Decodable>(_ type: Value.Type) throws -> Value {
    guard !isAtEnd else { return try next { try $0.decode(type) } }
    let value = try ValueDecoder.read(
      type, from: elements[currentIndex], at: codingPath + [PathKey(currentIndex)])
    currentIndex += 1
    return value
  }
  mutating func nestedContainer<Nested: CodingKey>(
    keyedBy type: Nested.Type
  ) throws -> KeyedDecodingContainer<Nested> { try next { try $0.container(keyedBy: type) } }
  mutating func nestedUnkeyedContainer() throws -> any UnkeyedDecodingContainer {
    try next { try $0.unkeyedContainer() }
  }
  mutating func superDecoder() throws -> any Decoder { try next { $0 } }
}
