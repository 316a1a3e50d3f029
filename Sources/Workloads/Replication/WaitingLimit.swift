import EddyNode

/// Bounds the client requests that wait for a store or a disk, by number and by size.
struct WaitingLimit {
  /// The number of requests that may wait.
  static let requests = 8192
  /// The bytes of requests beyond which no other request may wait.
  private static let bytes = 64 << 20

  private var count = 0
  private var length = 0

  /// Throws error 11 if no other request may wait.
  func check() throws(RPCError) {
    guard count < Self.requests, length < Self.bytes else {
      throw .temporarilyUnavailable("too many requests wait")
    }
  }

  mutating func add(_ request: Message) { (count, length) = (count + 1, length + request.lineLength) }

  mutating func remove(_ request: Message) { (count, length) = (count - 1, length - request.lineLength) }
}
