/// Binary protocols between servers, as far as a label needs them. Each is recognized by its port.
enum BinaryProtocol {
  /// The name of the first message; nil for other ports and for the rest of a message.
  static func label(of bytes: ArraySlice<UInt8>, ports: [UInt16]) -> String? {
    let bytes = Array(bytes)
    if ports.contains(2380) { return etcd(bytes) }
    if ports.contains(2888) { return zooKeeper(bytes) }
    if ports.contains(5432) { return postgreSQL(bytes, isReply: ports.first == 5432) }
    return nil
  }

  static func number(_ bytes: ArraySlice<UInt8>) -> Int { bytes.reduce(0) { $0 << 8 | Int($1) } }

  /// The types of `raftpb.Message`, in their order.
  private static let raftTypes = [
    "MsgHup", "MsgBeat", "MsgProp", "MsgApp", "MsgAppResp", "MsgVote", "MsgVoteResp", "MsgSnap",
    "MsgHeartbeat",
    "MsgHeartbeatResp", "MsgUnreachable", "MsgSnapStatus", "MsgCheckQuorum", "MsgTransferLeader",
    "MsgTimeoutNow",
    "MsgReadIndex", "MsgReadIndexResp", "MsgPreVote", "MsgPreVoteResp",
  ]

  /// A chunk of HTTP, whose length is in the line before it. The chunk has the length of a Raft message, then
  /// the message. In one of the two streams a byte for the kind of message comes first.
  private static func etcd(_ bytes: [UInt8]) -> String? {
    guard let end = bytes.prefix(10).firstIndex(of: 0x0A), bytes.count > end + 1 else { return nil }
    let chunk = bytes[(end + 1)...]
    guard bytes[..<end].dropLast().allSatisfy({ Character(UnicodeScalar($0)).isHexDigit }) else { return nil }
    for start in [chunk.startIndex, chunk.startIndex + 1] where bytes.count > start + 9 {
      // The length has eight bytes. The first field of the message, a number, is its type.
      let length = number(bytes[start + 4..<start + 8])
      let isMessage =
        bytes[start..<start + 4].allSatisfy { $0 == 0 } && length > 1 && bytes[start + 8] == 0x08
      if isMessage, raftTypes.indices.contains(Int(bytes[start + 9])) {
        return raftTypes[Int(bytes[start + 9])]
      }
    }
    // Kind 1 is a short MsgApp, for entries that follow the last ones. An idle stream sends zeros.
    return chunk.first == 1
      ? "MsgApp" : chunk.allSatisfy({ $0 == 0 || $0 == 0x0D || $0 == 0x0A }) ? "raft idle" : nil
  }

  private static let zooKeeperTypes = [
    "REQUEST", "PROPOSAL", "ACK", "COMMIT", "PING", "REVALIDATE", "SYNC", "INFORM", "COMMITANDACTIVATE",
    "NEWLEADER",
    "FOLLOWERINFO", "UPTODATE", "DIFF", "TRUNC", "SNAP", "OBSERVERINFO", "LEADERINFO", "ACKEPOCH",
  ]

  /// A packet of a quorum begins with its type and the id of a transaction.
  private static func zooKeeper(_ bytes: [UInt8]) -> String? {
    guard bytes.count >= 12 else { return nil }
    let type = number(bytes[..<4]) - 1
    return zooKeeperTypes.indices.contains(type) ? zooKeeperTypes[type] : nil
  }

  private static let postgreSQLTypes: [UInt8: String] = [
    UInt8(ascii: "Q"): "Query", UInt8(ascii: "P"): "Parse", UInt8(ascii: "B"): "Bind",
    UInt8(ascii: "E"): "Execute",
    UInt8(ascii: "C"): "CommandComplete", UInt8(ascii: "T"): "RowDescription",
    UInt8(ascii: "Z"): "ReadyForQuery",
    UInt8(ascii: "R"): "Authentication", UInt8(ascii: "X"): "Terminate",
    UInt8(ascii: "W"): "CopyBothResponse",
  ]

  /// A letter and a length. Replicas are sent their log in copied data, which begins with a letter of its own.
  private static func postgreSQL(_ bytes: [UInt8], isReply: Bool) -> String? {
    guard bytes.count >= 6, number(bytes[1..<5]) < 1 << 24 else { return nil }
    let messages: [PostgreSQLMessage] = PostgreSQLMessage.all(in: bytes)
    if let statement = messages.first?.statement { return statement.label }
    if isReply, messages.contains(where: { $0.letter == "E" }) { return "ErrorResponse" }
    if isReply, bytes[0] != UInt8(ascii: "T"), messages.contains(where: { $0.letter == "C" }) {
      return "CommandComplete"
    }
    guard bytes[0] == UInt8(ascii: "d") else { return postgreSQLTypes[bytes[0]] }
    switch bytes[5] {
    case UInt8(ascii: "w"): return "WAL"
    case UInt8(ascii: "k"): return "keepalive"
    case UInt8(ascii: "r"): return "standby status"
    default: return "CopyData"
    }
  }
}
