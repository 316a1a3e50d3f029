package import EddyCheckers
package import EddyWire

/// Adds integers to a grow-only set and reads it. Every acknowledged integer must reach every node.
package struct GSetWorkload: Workload {
  package static let name = "g-set"

  private let padding: ValuePadding?
  private var nextElement = 0

  package init(_ options: TestOptions) { padding = ValuePadding(options) }

  package func makeClient(process: Int, node: String) -> any Client {
    SingleRequestClient(idempotent: ["read"]) { invocation in
      guard invocation.function == "add", let element = invocation.value else {
        return (Request("read"), .init("read_ok", fields: ["value"]))
      }
      return (Request("add") { $0.field("element", element) }, .init("add_ok"))
    } result: { invocation, reply in
      guard invocation.function == "read" else { return invocation.value }
      guard case .array = try reply.reader("value").peek() else {
        throw RPCError.malformedRequest("value must be an array")
      }
      return try reply.raw("value")
    }.padded(by: padding)
  }

  /// Adds and reads with equal probability.
  package mutating func nextInvocation(for thread: ClientThread, _ random: inout SeededGenerator)
    -> Invocation?
  {
    invocation(of: random.below(2) == 0 ? "add" : "read", &random)
  }

  package var probedFunctions: [[String]] { [["add"], ["read"]] }

  package mutating func invocation(of function: String, _ random: inout SeededGenerator) -> Invocation {
    guard function == "add" else { return Invocation("read") }
    defer { nextElement += 1 }
    return Invocation("add", RawJSON(nextElement))
  }

  package func makeFinalOperations(for thread: ClientThread) -> (any FinalOperations)? { .once("read") }

  package var checker: any Checker { SetFullChecker(add: "add") }
}
