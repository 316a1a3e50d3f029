/// The Raft messages between members of etcd.
enum Etcd {
  /// The types of `raftpb.Message`, in their order.
  private static let raftTypes = [
    "MsgHup", "MsgBeat", "MsgProp", "MsgApp", "MsgAppResp", "MsgVote", "MsgVoteResp", "MsgSnap",
    "MsgHeartbeat", "MsgHeartbeatResp", "MsgUnreachable", "MsgSnapStatus", "MsgCheckQuorum",
    "MsgTransferLeader", "MsgTimeoutNow", "MsgReadIndex", "MsgReadIndexResp", "MsgPreVote", "MsgPreVoteResp",
  ]

  /// A chunk of HTTP, whose length is in the line before it. The chunk has the length of a Raft message, then
  /// the message. In one of the two streams a byte for the kind of message comes first.
  static func label(of bytes: [UInt8]) -> String? {
    guard let end = bytes.prefix(10).firstIndex(of: 0x0A), bytes.count > end + 1 else { return nil }
    let chunk = bytes[(end + 1)...]
    guard bytes[..<end].dropLast().allSatisfy({ Character(UnicodeScalar($0)).isHexDigit }) else { return nil }
    for start in [chunk.startIndex, chunk.startIndex + 1] where bytes.count > start + 9 {
      // The length has eight bytes. The first field of the message, a number, is its type.
      let length = bytes[start + 4..<start + 8].bigEndian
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
}
