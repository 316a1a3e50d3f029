package import EddyHistory
package import EddyTiming

/// A program that runs in a node beside the node's own.
package struct SideProgram: Sendable {
  package enum Purpose: Hashable, Sendable, BitwiseCopyable {
    /// By its index among the commands of the run.
    case command(Int)
    case healthCheck
    /// It lists the assertions in source files.
    case catalogue
  }

  package var purpose: Purpose
  package var arguments: [String]

  package init(_ purpose: Purpose, _ arguments: [String]) {
    (self.purpose, self.arguments) = (purpose, arguments)
  }
}

/// What the nodes of a test of one's own report.
package enum HostEvent {
  /// The node's own program has started.
  case started
  /// A program has ended: the node's own if there is no purpose. The others of the node have ended before that one.
  case ended(SideProgram.Purpose?, CommandRun.Ending, output: [String])
}

/// Nodes that run further programs, and whose own programs may end.
package protocol ServiceHosts: VirtualNodes {
  var hostReported: (HostEvent, _ node: Int) -> Void { get set }

  /// Starts a program as the node's own was started. In a node that is down it ends at once, as killed.
  func start(_ program: SideProgram, on node: Int)
  /// Kills such a program with its children, if it runs.
  func kill(_ purpose: SideProgram.Purpose, on node: Int)
  /// When a node next runs by itself; nil if it waits for others.
  func nextDeadline(of node: Int) -> Instant?
}
