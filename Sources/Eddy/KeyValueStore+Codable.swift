public import EddyNode
public import EddyWire

// Values of `Codable` types. The overloads are disfavored, so a type that is also `JSONEncodable` or `JSONDecodable`,
// such as `Int`, keeps that encoding.

extension KeyValueStore {
  /// Reads a `Decodable` value, or nil if the key does not exist. A value of another type is an error of code 13.
  @_disfavoredOverload
  public func read<Value: Decodable>(
    _ key: String, as type: Value.Type, attempts: Int = 3, on node: Node,
    then: @escaping (Result<Value?, RPCError>, Node) -> Void
  ) {
    read(key, attempts: attempts, on: node) { (result: Result<RawJSON?, RPCError>, node: Node) in
      switch result {
      case .success(.some(let json)): then(self.decode(json, of: key, as: type), node)
      case .success(.none): then(.success(nil), node)
      case .failure(let error): then(.failure(error), node)
      }
    }
  }

  /// Waits for a `Decodable` value, or nil if the key does not exist. A value of another type is an error of code 13.
  @_disfavoredOverload
  public func read<Value: Decodable>(
    _ key: String, as type: Value.Type, attempts: Int = 3, on node: Node
  ) async throws(RPCError) -> Value? {
    try await node.wait { read(key, as: type, attempts: attempts, on: node, then: $0) }
  }

  /// Writes an `Encodable` value. If it cannot be encoded, throws code 13 and does not call `then`.
  @_disfavoredOverload
  public func write(
    _ key: String, _ value: some Encodable, attempts: Int = 1, on node: Node,
    then: @escaping (Result<Void, RPCError>, Node) -> Void
  ) throws(RPCError) {
    let json = try encode(value)
    write(key, json, attempts: attempts, on: node, then: then)
  }

  /// Writes an `Encodable` value, and waits for the reply.
  @_disfavoredOverload
  public func write(_ key: String, _ value: some Encodable, attempts: Int = 1, on node: Node)
    async throws(RPCError)
  {
    let json = try encode(value)
    try await write(key, json, attempts: attempts, on: node)
  }

  /// Writes `to` if the key's JSON equals that of `from`. Otherwise fails with code 22, or 20 if the key does not exist.
  ///
  /// If a value cannot be encoded, throws code 13 and does not call `then`.
  @_disfavoredOverload
  public func compareAndSet(
    _ key: String, from: some Encodable, to: some Encodable, createIfNotExists: Bool = false,
    on node: Node, then: @escaping (Result<Void, RPCError>, Node) -> Void
  ) throws(RPCError) {
    let old = try encode(from)
    let new = try encode(to)
    compareAndSet(key, from: old, to: new, createIfNotExists: createIfNotExists, on: node, then: then)
  }

  /// Writes `to` if the key's JSON equals that of `from`. Otherwise throws code 22, or 20 if the key does not exist.
  @_disfavoredOverload
  public func compareAndSet(
    _ key: String, from: some Encodable, to: some Encodable, createIfNotExists: Bool = false, on node: Node
  ) async throws(RPCError) {
    let old = try encode(from)
    let new = try encode(to)
    try await compareAndSet(key, from: old, to: new, createIfNotExists: createIfNotExists, on: node)
  }

  /// Sets and dictionaries are sorted, so equal values have equal JSON on all nodes.
  private func encode(_ value: some Encodable) throws(RPCError) -> RawJSON {
    let object = try JSONObject(encoding: ["value": value])
    return RawJSON(encoding: object["value"])
  }

  private func decode<Value: Decodable>(_ json: RawJSON, of key: String, as type: Value.Type) -> Result<
    Value?, RPCError
  > {
    do throws(RPCError) {
      let value: Value = try json.decoded().decode(type)
      return .success(value)
    } catch {
      return .failure(.crash("key \(key) in \(name) is not of type \(type): \(error.text)"))
    }
  }
}
