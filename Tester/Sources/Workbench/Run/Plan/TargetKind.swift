/// The kind of system that a simulation tests. Other code asks for what a kind has, so that a feature reaches every kind
/// that can have it.
package enum TargetKind: CaseIterable, Sendable {
  /// Nodes that are objects of the simulator.
  case builtIn
  /// A program on each node, with the clients of a Maelstrom workload.
  case program
  /// A program on each node that is its own client: `--bin` with `--check`.
  case selfDrivenProgram
  case compose

  /// Whether the nodes are processes, with system calls, threads and wall clocks.
  package var runsPrograms: Bool { self != .builtIn }
  /// Whether Eddy's clients generate the load.
  package var hasWorkload: Bool { self == .builtIn || self == .program }
  /// Whether a Compose file names the nodes, and gives them containers, volumes and test commands.
  package var hasServices: Bool { self == .compose }
  /// Whether the nodes get Maelstrom messages.
  package var hasMessages: Bool { !hasServices }
  /// Whether Eddy paces a load and runs checks after it, with clients or with test commands.
  package var hasDrivers: Bool { hasWorkload || hasServices }
}
