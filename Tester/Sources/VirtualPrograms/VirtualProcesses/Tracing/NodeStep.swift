import EddyHistory
import EddyRun
import EddyServices
import EddySimulatedRuns
import EddyTiming
import EddyVirtualKernel

/// The next steps of several nodes, all at one instant.
struct GroupStep {
  var time: Instant
  /// They take effect before any node runs, so that services that start together see one another.
  var endpoints: [EndpointChange] = []
  var steps: [NodeStep] = []
  /// If set, no node runs.
  var query: Query?

  enum Query {
    case deadlock(DeadlockQuery)
    case waits
  }
}

struct EndpointChange {
  var node: Int
  var endpoint: ServiceEndpoint
}

/// The next step of one node: it carries out the commands, then runs.
struct NodeStep {
  var node: Int
  var commands: [NodeCommand]
}

/// A command to one node.
struct NodeCommand {
  /// Without references: see ``IPCMessage``.
  enum Kind {
    case order(NodeOrder)
    /// The index of the version that its next container has.
    case version(Int)
    /// The bytes are the name of a volume that its next container gets empty.
    case wipeVolume
    /// The bytes are a line for its standard input, without newline.
    case line
    /// The bytes are a line with a segment from another node's host.
    case segment
    /// The bytes are a line with a lost segment of its own, whose connection ends.
    case cut(ConnectionCut)
    case exposeLoopback
    /// The bytes are a line with a segment that it will send.
    case findSender
    case timeFlow(TimeFlow)
    case clock(SkewedClock)
    case uptime(Duration)
    /// The largest jump of its wall clock from now on.
    case clockJumps(Duration)
    /// Its wall clock moves forward, and its programs get other random numbers from now on.
    case vary(clockStep: Duration, entropy: UInt64)
    /// The largest delay before it processes a line from now on.
    case processingDelay(Duration)
    /// Whether its disk may have faults, and its threads long delays, from now on.
    case hostFaults(Bool)
    /// The share of its TCP writes that have this fate from now on.
    case tcpFault(MessageFate, share: Double, seed: UInt64)
    case slowDNS(Bool)
    /// The bytes are a message with the arguments of a program to start beside the node's own.
    case startSide(SideProgram.Purpose)
    case killSide(SideProgram.Purpose)
    /// The bytes are a message with the standard output and the standard error of a call of `eddy-ctl`.
    case reply(id: Int, exitCode: UInt8)
    /// A signal for its main program.
    case signal(Int32)
    /// The bytes are a message with all traps of the node.
    case callTraps
    /// What happens to the call before which a trap has stopped a thread.
    case outcome(CallOutcome, thread: Int32)
    /// The disk gets a saved state before the first start, and the next test command gets the output from before the crash.
    case restore(SavedState, output: BlobID)
    /// The run has come to the time of its breakpoint.
    case inspect
  }

  var kind: Kind
  var bytes: [UInt8] = []
}

/// The reports and states of the nodes after a step.
struct GroupReport {
  /// In the order of the steps.
  var reports: [NodeReport] = []
  var states: [NodeState] = []
  /// The answer to a query.
  var deadlock: ThreadDeadlock?
  var waits: [Wait] = []
}

/// An event of one node.
struct NodeReport {
  var node: Int
  var event: NodeEvent
}

/// The state of a node after a step.
struct NodeState {
  var node: Int
  /// The time at which it next runs by itself; nil if it waits for others.
  var nextDeadline: Instant?
  /// The number of bytes of input that the program's pipe has no room for.
  var unreadCount = 0
  /// The beginning of its last output line, if the line has no newline; otherwise empty.
  var unfinishedLine: [UInt8] = []
  var disk = DiskActivity()
  /// A system call that the node makes all the time. Nil if the node is not busy.
  var busyCall: SyscallNumber?
  var hasAcceptedConnection: Bool = false
}
