package import EddyCheckers
package import EddyWire

/// Requests IDs, which must be unique.
package struct UniqueIDsWorkload: Workload {
  package static let name = "unique-ids"

  package init(_ options: TestOptions) {}

  package func makeClient(process: Int, node: String) -> any Client {
    SingleRequestClient { _ in
      (Request("generate"), .init("generate_ok", fields: ["id"]))
    } result: { _, reply in
      try reply.raw("id")
    }
  }

  package func nextInvocation(for thread: ClientThread, _ random: inout SeededGenerator) -> Invocation? {
    Invocation("generate")
  }

  package var probedFunctions: [[String]] { [["generate"]] }

  package func invocation(of function: String, _ random: inout SeededGenerator) -> Invocation {
    Invocation(function)
  }

  package var checker: any Checker { UniqueIDsChecker() }
}
