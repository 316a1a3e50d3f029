/// Makes the JSON value of an `Encodable` one.
///
/// It is a value that may still grow: containers may be written to in any order.
final class ValueEncoder: Encoder {
  /// A member or an element: a finished value, or one that a nested container may still write to.
  fileprivate enum Part {
    case value(JSONValue)
    case open(ValueEncoder)

    var value: JSONValue {
      switch self {
      case .value(let value): value
      case .open(let encoder): encoder.value
      }
    }
  }

  private enum Kind { case single, array, object }

  let codingPath: [any CodingKey]
  var userInfo: [CodingUserInfoKey: Any] { [:] }

  // No code of the encoded type runs during an access.
  @exclusivity(unchecked) private var kind = Kind.single
  @exclusivity(unchecked) private var single = JSONValue.null
  @exclusivity(unchecked) fileprivate var elements: [Part] = []
  @exclusivity(unchecked) fileprivate var members = JSONObject()
  /// The members that nested containers write to. ``members`` holds their places.
  @exclusivity(unchecked) fileprivate var openMembers: [(key: String, value: ValueEncoder)] = []

  fileprivate init(codingPath: [any CodingKey]) { self.codingPath = codingPath }

  private var value: JSONValue {
    switch kind {
    case .single: return single
    case .array: return .array(elements.map(\.value))
    case .object:
      var object = members
      for (key, member) in openMembers { object[key] = member.value }
      return .object(object)
    }
  }

  static func encode<Value: Encodable>(_ value: Value, at path: @autoclosure () -> [any CodingKey]) throws
    -> JSONValue
  {
    // Comparing types is much cheaper than a cast.
    if Value.self == Int.self { return .integer(unsafeBitCast(value, to: Int.self)) }
    if Value.self == String.self { return .string(unsafeBitCast(value, to: String.self)) }
    if Value.self == JSONValue.self { return unsafeBitCast(value, to: JSONValue.self) }
    let encoder = ValueEncoder(codingPath: path())
    try value.encode(to: encoder)
    return encoder.isWorthSorting
      ? (Value.self as? any Unordered.Type)?.sort(encoder.value) ?? encoder.value : encoder.value
  }

  /// Whether the order of the members or elements could differ from run to run.
  private var isWorthSorting: Bool { elements.count > 1 || members.count > 1 }

  func container<Key: CodingKey>(keyedBy type: Key.Type) -> KeyedEncodingContainer<Key> {
    become(.object)
    return KeyedEncodingContainer(Members(encoder: self))
  }

  func unkeyedContainer() -> any UnkeyedEncodingContainer {
    become(.array)
    return Elements(encoder: self)
  }

  func singleValueContainer() -> any SingleValueEncodingContainer { self }

  /// Drops what was written into a container of another kind.
  private func become(_ kind: Kind) {
    if self.kind != kind, self.kind != .single { (elements, members, openMembers) = ([], JSONObject(), []) }
    self.kind = kind
  }
}

extension ValueEncoder: SingleValueEncodingContainer {
  private func set(_ value: JSONValue) {
    become(.single)
    single = value
  }

  private func set(scalar: some Scalar) throws {
    guard let json = scalar.json else {
      throw EncodingError.invalidValue(
        scalar,
        .init(codingPath: codingPath, debugDescription: "\(scalar) does not fit into 64 bits with a sign"))
    }
    set(json)
  }

  func encodeNil() { set(.null) }

  func encode<Value: Encodable>(_ value: Value) throws {
    // The standard types of numbers and `Bool` encode themselves by this call.
    if let scalar = value as? any Scalar { return try set(scalar: scalar) }
    set(try Self.encode(value, at: codingPath))
  }
}

/// The members of an object.
private struct Members<Key: CodingKey>: KeyedEncodingContainerProtocol {
  let encoder: ValueEncoder
  var codingPath: [any CodingKey] { encoder.codingPath }

  /// If a key is written twice, the last value counts.
  private func set(_ value: JSONValue, _ key: String) {
    if !encoder.openMembers.isEmpty { encoder.openMembers.removeAll { $0.key == key } }
    encoder.members[key] = value
  }

  private func child(_ key: some CodingKey) -> ValueEncoder {
    let child = ValueEncoder(codingPath: codingPath + [key])
    encoder.members[key.stringValue] = .null
    encoder.openMembers.append((key.stringValue, child))
    return child
  }

  func encodeNil(forKey key: Key) { set(.null, key.stringValue) }
  func encode(_ value: String, forKey key: Key) { set(.string(value), key.stringValue) }
  func encode(_ value: Int, forKey key: Key) { set(.integer(value), key.stringValue) }
  func encode(_ value: Bool, forKey key: Key) { set(.bool(value), key.stringValue) }
  func encode(_ value: Double, forKey key: Key) { set(.double(value), key.stringValue) }
  func encode<Value: Encodable>(_ value: Value, forKey key: Key) throws {
    set(try ValueEncoder.encode(value, at: codingPath + [key]), key.stringValue)
  }
  func nestedContainer<Nested: CodingKey>(
    keyedBy type: Nested.Type, forKey key: Key
  ) -> KeyedEncodingContainer<Nested> { child(key).container(keyedBy: type) }
  func nestedUnkeyedContainer(forKey key: Key) -> any UnkeyedEncodingContainer {
    child(key).unkeyedContainer()
  }
  func superEncoder() -> any Encoder { child(PathKey("super")) }
  func superEncoder(forKey key: Key) -> any Encoder { child(key) }
}

/// The elements of an array.
private struct Elements: UnkeyedEncodingContainer {
  let encoder: ValueEncoder
  var codingPath: [any CodingKey] { encoder.codingPath }
  var count: Int { encoder.elements.count }

  private func child() -> ValueEncoder {
    let child = ValueEncoder(codingPath: codingPath + [PathKey(count)])
    encoder.elements.append(.open(child))
    return child
  }

  func encodeNil() { encoder.elements.append(.value(.null)) }
  func encode<Value: Encodable>(_ value: Value) throws {
    let element = try ValueEncoder.encode(value, at: codingPath + [PathKey(count)])
    encoder.elements.append(.value(element))
  }
  func nestedContainer<Nested: CodingKey>(keyedBy type: Nested.Type) -> KeyedEncodingContainer<Nested> {
    child().container(keyedBy: type)
  }
  func nestedUnkeyedContainer() -> any UnkeyedEncodingContainer { child().unkeyedContainer() }
  func superEncoder() -> any Encoder { child() }
}

// MARK: - Order

/// A type whose values are in no order. Theirs must not reach a message: it differs from run to run.
private protocol Unordered {
  static func sort(_ value: JSONValue) -> JSONValue
}

extension Set: Unordered {
  fileprivate static func sort(_ value: JSONValue) -> JSONValue { value.sortingElements(by: 1) }
}

extension Dictionary: Unordered {
  fileprivate static func sort(_ value: JSONValue) -> JSONValue {
    guard case .object(let members) = value else { return value.sortingElements(by: 2) }
    return .object(JSONObject(members.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }))
  }
}

extension JSONValue {
  /// Sorts groups of `count` elements by the first of each: a dictionary whose keys are no strings is an array of keys and
  /// values in turn.
  fileprivate func sortingElements(by count: Int) -> JSONValue {
    guard case .array(let elements) = self else { return self }
    let groups = stride(from: 0, to: elements.count, by: count).map { start in
      (key: CanonicalJSON(RawJSON(encoding: elements[start])), elements: elements[start..<(start + count)])
    }
    return .array(groups.sorted { $0.key < $1.key }.flatMap(\.elements))
  }
}

/// A key for an index, or for a name without a type of its own.
struct PathKey: CodingKey {
  let stringValue: String
  let intValue: Int?

  init(_ index: Int) { (stringValue, intValue) = ("\(index)", index) }
  init(_ name: String) { (stringValue, intValue) = (name, nil) }
  init(stringValue: String) { self.init(stringValue) }
  init(intValue: Int) { self.init(intValue) }
}
