import EddyNode

/// A part of the text of a long message, or of a backlog.
///
///     {"type": "gossip", "part": [900000, 17, 420], "end": 256, "data": "ImhhcyI6W1sxNjks"}
struct Part {
  /// The bytes of the fields beside the data, at most.
  static let overhead = 80

  var id: Int
  var index: Int
  var count: Int
  /// Of a backlog: the number of parts that have been sent by the end of this burst.
  var end: Int?
  var data: [UInt8]
}

extension Part {
  init(_ message: Message) throws(RPCError) {
    let numbers = try message.integers("part", in: Array(repeating: GossipLog.numbers, count: 3))
    guard numbers[1] < numbers[2], let data = [UInt8](base64: try message.string("data")) else {
      throw .malformedRequest("a part has an index below its count, and data in base64")
    }
    self.init(id: numbers[0], index: numbers[1], count: numbers[2], data: data)
    if message.contains("end") { end = try message.integer("end", in: index + 1..<count + 1) }
  }

  func write(to body: inout JSONWriter) {
    body.field("part", [id, index, count])
    if let end { body.field("end", end) }
    body.field("data", data.base64)
  }
}

/// A request for parts of a backlog. The first one comes with its sender's vector.
///
///     {"type": "gossip", "pull": [169, 900000, 256], "again": [17]}
struct PullRequest {
  /// The process that has offered the backlog.
  var incarnation: Int
  /// The requester chooses it; a later backlog has a greater one.
  var id: Int
  /// The first part that has not been sent yet.
  var next: Int
  /// The lost parts before it.
  var missing: [Int]
}

extension PullRequest {
  init(_ message: Message) throws(RPCError) {
    let numbers = try message.integers(
      "pull", in: [Origin.incarnations, GossipLog.numbers, GossipLog.numbers])
    let missing = message.contains("again") ? try message.value("again", as: [Int].self) : []
    self.init(incarnation: numbers[0], id: numbers[1], next: numbers[2], missing: missing)
  }

  func write(to body: inout JSONWriter) {
    body.field("pull", [incarnation, id, next])
    if !missing.isEmpty { body.field("again", missing) }
  }
}
