import EddyTiming
import EddyWire

/// The messages of one kind that a node has sent while ``LoopWatch`` waited.
final class RepeatedMessage {
  struct Kind: Hashable {
    let sender: String
    let destination: String
    let type: String
    /// The field `key`, which requests to services have.
    let key: String?

    init(_ message: Message, from node: String) {
      (sender, destination, type) = (node, message.destination, message.type)
      key = (try? message.raw("key"))?.description
    }
  }

  let kind: Kind
  /// The first message's number in the network, and its fields.
  let number: Int
  private(set) var payload: JSONObject = [:]
  private(set) var count: Int = 0
  /// How many of the messages had the fields of the first.
  private(set) var unchangedCount: Int = 0
  private(set) var last: Instant = .zero
  /// The error code that all replies had; nil if there is none.
  private(set) var code: Int?
  private var hasReply: Bool = false

  init(_ kind: Kind, number: Int) { (self.kind, self.number) = (kind, number) }

  func add(_ message: Message, at now: Instant) {
    if count == 0 { payload = message.payload }
    if message.payload == payload { unchangedCount += 1 }
    count += 1
    last = now
  }

  func add(reply: Message) {
    let next: Int? = reply.type == "error" ? RPCError(reply: reply).code : nil
    code = !hasReply || next == code ? next : nil
    hasReply = true
  }

  /// A missing key is an ordinary answer to a node that polls.
  var isRejected: Bool { code != nil && code != RPCError.keyDoesNotExist().code }

  /// Whether the message forwards a request with these fields.
  func carries(_ request: JSONObject) -> Bool {
    // Only the values of broadcasts are unique, so that they can be recognized under another name.
    if let value = request["message"], unchangedCount > 1, payload.count == 1,
      payload.contains(where: { $0.value == value })
    {
      return true
    }
    let objects: [JSONValue] = [.object(payload)] + payload.map(\.value)
    return !request.isEmpty
      && objects.contains { object in request.allSatisfy { object[$0.key] == $0.value } }
  }

  /// How many of a request's fields have a value that occurs in the message.
  func sharedValueCount(_ request: JSONObject) -> Int {
    func occurs(_ value: JSONValue, in json: JSONValue) -> Bool {
      if json == value { return true }
      return switch json {
      case .array(let elements): elements.contains { occurs(value, in: $0) }
      case .object(let fields): fields.contains { occurs(value, in: $0.value) }
      default: false
      }
    }
    return request.count { occurs($0.value, in: .object(payload)) }
  }
}

extension Message {
  /// The fields of a request's body, without those of the protocol.
  var payload: JSONObject {
    guard case .object(var fields) = body else { return [:] }
    fields["type"] = nil
    fields["msg_id"] = nil
    return fields
  }
}
