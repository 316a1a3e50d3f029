import EddyNode

/// The checks that a request must pass before it changes anything, and the requests that have passed and wait for a reply.
///
/// A request is either rejected here without effect, or can be sent, stored and read back in every form that it takes.
struct Admission {
  /// The bytes of waiting requests beyond which no other request may wait.
  private static let maximumBytes = 64 << 20

  private let maximumRequests: Int
  private var count = 0
  private var bytes = 0
  /// The number of waiting requests of each client.
  private var clients: [String: Int] = [:]

  init(maximumRequests: Int = 8192) { self.maximumRequests = maximumRequests }

  /// Throws error 11 if the disk is full, or if too many requests wait.
  func checkRoom(on disk: DurableLog? = nil) throws(RPCError) {
    if let failure = disk?.failure {
      throw .temporarilyUnavailable("cannot store the data: \(failure.reason)")
    }
    guard count < maximumRequests, bytes < Self.maximumBytes else {
      throw .temporarilyUnavailable("too many requests wait")
    }
  }

  mutating func add(_ request: Message) {
    count += 1
    bytes += request.lineLength
    clients[request.source, default: 0] += 1
  }

  mutating func remove(_ request: Message) {
    let client = request.source
    guard let waiting = clients[client] else { preconditionFailure("only a waiting request can be removed") }
    count -= 1
    bytes -= request.lineLength
    clients[client] = waiting > 1 ? waiting - 1 : nil
  }

  func isWaiting(_ client: String) -> Bool { clients[client] != nil }
}

// MARK: - Values

extension Admission {
  /// Throws error 12 if something is too long for a message between nodes.
  ///
  /// - Parameter subject: What the error calls it, such as `the field "message"`.
  static func checkLength(
    _ length: Int, of subject: @autoclosure () -> String, limit: Int, in budget: LineBudget
  )
    throws(RPCError)
  {
    guard length > limit else { return }
    throw .malformedRequest(
      "\(subject()) takes \(length) bytes, more than the limit of \(limit): a line between nodes has at most \(budget.line) bytes"
    )
  }

  /// Throws error 12 if a value nests too deeply to be read as a part of a larger value.
  ///
  /// - Parameter envelope: The number of arrays and objects around the value.
  static func checkNesting(of value: RawJSON, called subject: @autoclosure () -> String, envelope: Int = 0)
    throws(RPCError)
  {
    let limit = RawJSON.nestingLimit - envelope
    guard value.bytes.count > 2 * limit else { return }
    var bytes = [UInt8](repeating: UInt8(ascii: "["), count: envelope)
    bytes += value.bytes
    bytes += repeatElement(UInt8(ascii: "]"), count: envelope)
    var reader = JSONReader(bytes)
    if (try? reader.readRaw()) == nil {
      throw .malformedRequest("\(subject()) nests more than \(limit) levels deep")
    }
  }
}
