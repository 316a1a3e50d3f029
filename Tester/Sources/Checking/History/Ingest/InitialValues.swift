package import EddyWire

/// What registers or strings hold before the first operation.
package struct InitialValues: Sendable {
  private let common: RawJSON?
  private var values: [CanonicalJSON: RawJSON] = [:]

  /// - Parameters:
  ///   - common: The value of the keys that have none of their own.
  ///   - byKey: An object or a list of pairs; see ``pairs(of:)``.
  package init(common: RawJSON? = nil, byKey: RawJSON? = nil) {
    self.common = common
    let pairs = byKey.flatMap(Self.pairs) ?? []
    for (key, value) in pairs { values[CanonicalJSON(key)] = value }
  }

  package var isEmpty: Bool { common == nil && values.isEmpty }

  /// The value of a key; nil if none is given.
  ///
  /// - Parameter key: Nil for a single register.
  package func value(of key: RawJSON?) -> RawJSON? {
    values.isEmpty ? common : key.flatMap { values[CanonicalJSON($0)] } ?? common
  }

  /// The keys and values of `[[key, value], …]` or of an object, where `"7"` names the number 7 too. Nil for other values.
  package static func pairs(of json: RawJSON) -> [(key: RawJSON, value: RawJSON)]? {
    if let members = json.objectMembers {
      return members.flatMap { name, value in
        [(RawJSON(string: name), value)] + (Int(name).map { [(RawJSON($0), value)] } ?? [])
      }
    }
    guard let pairs = json.arrayElements?.map({ $0.arrayElements ?? [] }), pairs.allSatisfy({ $0.count == 2 })
    else { return nil }
    return pairs.map { ($0[0], $0[1]) }
  }
}
