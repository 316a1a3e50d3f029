import EddyCheckers
import EddyWire

/// The workload of a test of one's own: its programs are the clients, so Eddy has none.
struct OwnTestWorkload: Workload {
  static let name = "own-test"

  let checker: any Checker
  let probedFunctions: [[String]] = []

  init(_ options: TestOptions) { checker = JudgeRegistry.checker(options) }

  func makeClient(process: Int, node: String) -> any Client { preconditionFailure("there are no clients") }
  func invocation(of function: String, _ random: inout SeededGenerator) -> Invocation { Invocation(function) }
  func nextInvocation(for thread: ClientThread, _ random: inout SeededGenerator) -> Invocation? { nil }
}

extension TestOptions {
  /// The value of ``workload`` in a test of one's own.
  package static let ownTest = OwnTestWorkload.name

  /// Whether programs decide what is done, and no workload of Eddy's.
  package var isOwnTest: Bool { workload == Self.ownTest }
}
