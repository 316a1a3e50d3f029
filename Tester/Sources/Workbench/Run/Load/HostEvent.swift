package import EddyHistory

/// A program that runs in a node beside the node's own.
package struct SideProgram: Sendable {
  package enum Purpose: Hashable, Sendable, BitwiseCopyable {
    /// By its index among the commands of the run.
    case command(Int)
    case healthCheck
    /// By its index among the commands of `--exec`.
    case exec(Int)
  }

  /// What precedes each line of the output of `--exec` in a node's log.
  package static let execLabel = "[exec] "

  /// The same for a test command, such as `[pytest] `.
  package static func label(ofCommand arguments: [String]) -> String {
    "[\(arguments.first?.split(separator: "/").last ?? "")] "
  }

  package var purpose: Purpose
  package var arguments: [String]

  package init(_ purpose: Purpose, _ arguments: [String]) {
    (self.purpose, self.arguments) = (purpose, arguments)
  }
}

/// The start or the end of a program in a self-driven test, or the effect of a fault on a program.
package enum HostEvent {
  /// The node's own program has started.
  case started
  /// The node's own program is about to start in this container.
  case newContainer(NewContainer)
  /// The node has begun a connection, or sent a datagram, to the address of a removed container.
  case usedVacantAddress(String)
  /// The node's own program has no handler for its stop signal, and runs on.
  case ignoredStop
  /// Its processes have used more than `mem_limit`.
  case exceededMemory
  /// The same for a signal from `eddy-ctl kill`.
  case ignoredSignal(Int32)
  /// A TCP write of the node has had this fate.
  case tcpFault(MessageFate, peer: Int)
  /// The fault `dns` delays the answer to a query of the node.
  case slowLookup(name: String)
  /// A program has ended: the node's own if there is no purpose. The others of the node have ended before that one.
  case ended(SideProgram.Purpose?, CommandRun.Ending, output: [String])
  /// A program of the node has run `eddy-ctl` with these arguments, which exclude the program's name, and waits for a
  /// ``ControlReply``. No other call of the node has this ID.
  case control(id: Int, arguments: [String])
  /// The process that made this call has died before its reply.
  case abandonedControl(id: Int)
}

/// What `eddy-ctl` prints, exactly and with newlines, and its exit code.
package struct ControlReply: Equatable, Sendable {
  package var code: Int
  package var stdout: String
  package var stderr: String

  package init(code: Int = 0, stdout: String = "", stderr: String = "") {
    self.code = code
    self.stdout = stdout
    self.stderr = stderr
  }
}
