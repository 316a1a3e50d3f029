/// The packets between ZooKeeper's leader and its followers.
enum ZooKeeper {
  private static let types = [
    "REQUEST", "PROPOSAL", "ACK", "COMMIT", "PING", "REVALIDATE", "SYNC", "INFORM", "COMMITANDACTIVATE",
    "NEWLEADER", "FOLLOWERINFO", "UPTODATE", "DIFF", "TRUNC", "SNAP", "OBSERVERINFO", "LEADERINFO",
    "ACKEPOCH",
  ]

  /// A packet of a quorum begins with its type and the id of a transaction.
  static func label(of bytes: [UInt8]) -> String? {
    guard bytes.count >= 12 else { return nil }
    let type = bytes[..<4].bigEndian - 1
    return types.indices.contains(type) ? types[type] : nil
  }
}
