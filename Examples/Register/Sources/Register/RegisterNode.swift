import Eddy

/// Registers that outlive the loss of a minority of the nodes, by the method of Attiya, Bar-Noy and Dolev (1995).
///
///     write {"key": 1, "value": 5}  → write_ok {}
///     read  {"key": 1}              → read_ok {"value": 5}
///
/// Each value has a version. A write takes one that is newer than all that a majority knows, and waits until a majority
/// has it. Any two majorities have a node in common, so a later read finds it.
final class RegisterNode: AsyncHandler {
  private struct Version: Codable {
    var time = 0
    var writer = ""
    var value: JSONValue = nil
  }

  private var versions: [JSONValue: Version] = [:]

  func handle(_ request: Message, on node: Node) async throws {
    let key = try request.value("key")
    switch request.type {
    case "read":
      let newest = try await newest(key, on: node)
      guard newest.time > 0 else { throw RPCError.keyDoesNotExist() }
      // Fewer than a majority may have it. Whoever reads next must not see an older value.
      try await spread(newest, key, on: node)
      try node.reply(to: request, type: "read_ok", ["value": newest.value])
    case "write":
      let value = try request.value("value")
      // Another write may have taken a version here while this one waited.
      let time = max(try await newest(key, on: node).time, versions[key]?.time ?? 0) + 1
      try await spread(Version(time: time, writer: node.id, value: value), key, on: node)
      node.reply(to: request, type: "write_ok")
    case "get":
      try node.reply(to: request, type: "get_ok", versions[key] ?? Version())
    case "put":
      keep(try request.decode(Version.self), key)
      node.reply(to: request, type: "put_ok")
    default:
      throw RPCError.notSupported(type: request.type)
    }
  }

  /// The newest version that this node and half of the others know.
  private func newest(_ key: JSONValue, on node: Node) async throws -> Version {
    let replies = try await node.call(node.peers, type: "get", enough: node.cluster.count / 2) {
      $0.field("key", key)
    }
    for reply in replies { keep(try reply.decode(Version.self), key) }
    return versions[key] ?? Version()
  }

  /// Returns when a majority has the version, or a newer one.
  private func spread(_ version: Version, _ key: JSONValue, on node: Node) async throws {
    keep(version, key)
    _ = try await node.call(node.peers, type: "put", enough: node.cluster.count / 2) {
      $0.field("key", key)
      $0.field("time", version.time)
      $0.field("writer", version.writer)
      $0.field("value", version.value)
    }
  }

  private func keep(_ version: Version, _ key: JSONValue) {
    let known = versions[key] ?? Version()
    if (version.time, version.writer) > (known.time, known.writer) { versions[key] = version }
  }
}
