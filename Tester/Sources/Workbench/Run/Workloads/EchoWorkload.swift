package import EddyCheckers
package import EddyWire

/// Sends payloads, which must be returned unchanged.
package struct EchoWorkload: Workload {
  package static let name = "echo"

  private let padding: ValuePadding?

  package init(_ options: TestOptions) { padding = ValuePadding(options) }

  package func makeClient(process: Int, node: String) -> any Client {
    SingleRequestClient { invocation in
      let payload = invocation.value!
      return (Request("echo") { $0.field("echo", payload) }, .init("echo_ok", fields: ["echo"]))
    } result: { _, reply in
      try reply.raw("echo")
    }.padded(by: padding)
  }

  package func nextInvocation(for thread: ClientThread, _ random: inout SeededGenerator) -> Invocation? {
    invocation(of: "echo", &random)
  }

  package var probedFunctions: [[String]] { [["echo"]] }

  package func invocation(of function: String, _ random: inout SeededGenerator) -> Invocation {
    Invocation(function, RawJSON(string: "Please echo \(random.below(128))"))
  }

  package var checker: any Checker { EchoChecker() }
}
