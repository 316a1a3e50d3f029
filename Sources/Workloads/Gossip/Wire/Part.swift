import EddyNode

/// A part of the text of a long message.
///
///     {"type": "gossip", "part": [900000, 17, 420], "data": "ImhhcyI6W1sxNjks"}
struct Part {
  /// The bytes of the fields beside the data, at most.
  static let overhead = 80

  var id: Int
  var index: Int
  var count: Int
  var data: [UInt8]
}

extension Part {
  init(_ message: Message) throws(RPCError) {
    let numbers = try message.integers("part", in: Array(repeating: GossipLog.numbers, count: 3))
    guard numbers[1] < numbers[2], let data = [UInt8](base64: try message.string("data")) else {
      throw .malformedRequest("a part has an index below its count, and data in base64")
    }
    self.init(id: numbers[0], index: numbers[1], count: numbers[2], data: data)
  }

  func write(to body: inout JSONWriter) {
    body.field("part", [id, index, count])
    body.field("data", data.base64)
  }
}
