package import EddyNode
import EddyWorkloads

/// The flags of one of Eddy's own workloads, from which its nodes are made.
///
/// The daemon has a command for each; a simulation accepts the same flags.
package protocol WorkloadFlags: Sendable {
  /// The workload's name in Maelstrom.
  static var workload: String { get }
  /// A sentence that says what the workload does.
  static var abstract: String { get }
  /// Flags of the workload, as an example of their use; empty by default.
  static var example: String { get }
  /// The flags; none by default.
  static var flags: [NodeFlag] { get }
  /// Takes values of ``flags``.
  init(_ values: FlagValues) throws(FlagError)
  /// The promise of nodes with these flags; by default they survive every fault.
  var promise: NodePromise { get }
  /// The handler of a node with these flags.
  func makeHandler() -> any Handler
}

extension WorkloadFlags {
  package static var example: String { "" }
  package static var flags: [NodeFlag] { [] }
  package var promise: NodePromise { NodePromise() }
}

/// Eddy's own workloads, by their names.
package enum HandlerRegistry {
  /// The flags of each workload, in groups for the daemon's help. A workload is added by a line here.
  package static let groups: [(title: String, workloads: [any WorkloadFlags.Type])] = [
    ("Basic", [EchoFlags.self, UniqueIDsFlags.self]),
    ("Set", [BroadcastFlags.self, GSetFlags.self]),
    ("Counter", [GCounterFlags.self, PNCounterFlags.self]),
    ("Log and transaction", [KafkaFlags.self, TxnRegisterFlags.self]),
    ("Consensus", [LinKVFlags.self, TxnListAppendFlags.self]),
  ]

  /// A program's own workload, and what makes its nodes' handlers. Set before anything is run.
  nonisolated(unsafe) package static var own: (workload: String, makeHandler: ([String]) -> any Handler)?

  /// The flags of each workload.
  package static let all = groups.flatMap(\.workloads)

  /// The flags of a workload, from its name and arguments; nil if no workload has that name.
  ///
  /// Throws the reason if the arguments are refused.
  package static func flags(_ name: String, arguments: [String]) throws(FlagError) -> (any WorkloadFlags)? {
    guard let type = all.first(where: { $0.workload == name }) else { return nil }
    return try type.init(FlagValues(arguments, of: type.flags))
  }

  /// A function that makes the handler of a node, from a workload's name and arguments; nil if no workload
  /// has that name.
  ///
  /// Throws the reason if the arguments are refused.
  package static func factory(_ name: String, arguments: [String]) throws(FlagError) -> (() -> any Handler)? {
    if let own, own.workload == name { return { own.makeHandler(arguments) } }
    guard let flags = try flags(name, arguments: arguments) else { return nil }
    return { flags.makeHandler() }
  }
}

/// The flags of `eddy-node echo`: none.
package struct EchoFlags: WorkloadFlags {
  package static let workload = "echo"
  package static let abstract = "Echo the payload of each request."

  package init(_ values: FlagValues) {}
  package func makeHandler() -> any Handler { Echo() }
}

/// The flags of `eddy-node unique-ids`: none.
package struct UniqueIDsFlags: WorkloadFlags {
  package static let workload = "unique-ids"
  package static let abstract = "Generate cluster-wide unique IDs."

  package init(_ values: FlagValues) {}
  package func makeHandler() -> any Handler { UniqueIDs() }
}
