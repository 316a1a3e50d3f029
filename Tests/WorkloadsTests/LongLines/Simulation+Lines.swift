import EddyNetwork
import EddyNode
import EddyRecords
import EddySimulation
import EddyTiming
import TestSupport
import Testing

extension Simulation {
  /// The number of lines that nodes have dropped.
  var droppedLines: Int { log.count { $0.text.contains("dropped a line") } }

  /// The bytes of all messages so far to a node, other than those of clients.
  func bytes(to node: String) -> Int {
    journal.messages.lazy.filter { !$0.involvesClient }.map(\.message).filter { $0.destination == node }
      .reduce(0) { $0 + $1.description.utf8.count }
  }

  /// The limit that the refusal of a request names.
  func limit(refusing type: String, _ fields: JSONObject, at node: String = "n1") throws -> Int {
    let error = try require(#expect(throws: RPCError.self) { try request(node, type, fields) })
    expectEqual(error.code, 12)
    return try require(error.text.firstMatch(of: /limit of (\d+)/).flatMap { Int($0.1) })
  }
}

/// A string whose JSON has `length` bytes, and that differs from those of other numbers.
func longValue(_ number: Int, length: Int) -> JSONValue {
  .string("\(number)" + String(repeating: "x", count: length - 2 - "\(number)".count))
}

extension JSONValue {
  /// The elements of an array; none for another value.
  var listed: [JSONValue] { if case .array(let elements) = self { elements } else { [] } }
}
