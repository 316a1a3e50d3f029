package import EddyNode

/// The record that names the owner of a data directory. Directories of version 0.3 and earlier lack it.
///
///     {"owner":{"workload":"lin-kv","node":"n0","nodes":["n0","n1","n2"]}}
package enum DirectoryOwner {
  static let prefix: [UInt8] = Array(#"{"owner":"#.utf8)

  package static func record(of node: Node, workload: String) -> [UInt8] {
    var writer = JSONWriter()
    writer.object { record in
      record.field("owner") { value in
        value.object {
          $0.field("workload", workload)
          $0.field("node", node.id)
          $0.field("nodes", node.cluster)
        }
      }
    }
    return writer.bytes
  }

  /// The fields of the stored record; nil if there is none.
  package static func fields(in stored: RecoveredStorage) throws(RPCError) -> Message? {
    guard let record = stored.records.first(where: { $0.starts(with: prefix) }) else { return nil }
    return try Message(fields: record.dropFirst(prefix.count + 1).dropLast(2), of: "a record")
  }

  /// Throws unless the fields `node` and `nodes` are those of this node.
  static func check(_ fields: Message, is node: Node) throws(RPCError) {
    let name: String = try fields.string("node")
    let cluster: [String] = try fields.strings("nodes")
    guard name == node.id, cluster == node.cluster else {
      throw .crash("it belongs to node \(name) of the cluster \(cluster.joined(separator: ", "))")
    }
  }
}
