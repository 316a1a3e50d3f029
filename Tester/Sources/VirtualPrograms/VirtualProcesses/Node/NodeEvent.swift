import EddyHistory
import EddyRun
import EddySimulatedRuns
import EddyVirtualKernel

/// Something that a program does and that the run, or its reader, learns of.
struct NodeEvent {
  /// Without references: see ``IPCMessage``.
  enum Kind {
    /// The bytes are lines of standard output, or of standard error.
    case printed, logged
    /// One of the last calls of the thread whose lines follow, if they are recorded.
    case called(SyscallNumber)
    /// The bytes are a line for another node's host: what programs say to each other by sockets.
    case transmitted(to: Int, isLossy: Bool, packetLength: Int)
    /// The same for a segment that a fault has discarded.
    case discarded(to: Int)
    /// The text says what depends on more than the seed.
    case nondeterminism
    /// The bytes are a subject, followed by a text that says what is not supported.
    case warning(subjectLength: Int)
    case metLimit(SimulationLimit)
    /// The text says why assertions or operations may have been lost.
    case lostLines
    /// The run cannot go on with its ``HostFiles``. The node has halted.
    case needsOtherFiles
    /// The host's file system that holds the nodes' files is full.
    case hostFull
    /// Linux has refused access to the memory of a process. The node has halted.
    case lostAccess
    /// The text is the path of an executable that a process runs.
    case executed(length: Int)
    /// The bytes are a message with an event of its disk.
    case disk
    /// The program has ended after an error of its disk. The node is down.
    case gaveUp
    /// The node has exited after SIGTERM.
    case terminated
    /// A service has no handler for its stop signal, and runs on.
    case ignoredStop
    case ignoredSignal(Int32)
    /// The bytes are a message with the arguments of a call of `eddy-ctl`.
    case control(id: Int)
    case abandonedControl(id: Int)
    /// A TCP write has had this fate.
    case tcpFault(MessageFate, peer: Int)
    /// The text is the name in a DNS query whose answer is delayed.
    case slowLookup
    /// The bytes are lines with assertions, operations or other events.
    case wrote(EventWriter)
    /// In a self-driven test: the node's program has started.
    case started
    /// The bytes are a message with three lists: the discarded paths, the wiped volumes, and the old address, if any.
    case newContainer
    /// The text is the address.
    case usedVacantAddress
    /// There too: that program or another has ended. The bytes are a message with its ending and its last output.
    case ended(SideProgram.Purpose?)
    /// The bytes are a ``CrashReport`` on the program that ends next.
    case crashed(SideProgram.Purpose?)
    /// The text is the signal with which a descendant of that program has crashed.
    case childCrashed(SideProgram.Purpose?)
    /// A descendant of the main program has crashed. The bytes are empty, or a ``CrashReport``.
    case workerCrashed(signal: Int32)
    /// A descendant of the main program has exited with a code other than 0.
    case childFailed
    /// The processes of a service have had more memory than its limit.
    case exceededMemory
    /// The text is a clause on a call that has failed only because of the simulation.
    case refused(ErrorNumber)
    /// The bytes are the `TestOutcome` of that program so far.
    case ranTests(SideProgram.Purpose?)
    /// The threads of a process stop at locks from now on.
    case hookedLocks
    /// The text is the name of a program or library that runs on several threads under `--delay-threads`.
    case threadedCode(hasSites: Bool)
    /// The text says why the node cannot go on with its thread delays. It has halted.
    case abandonedDelays
    /// The first delay at a site.
    case delayed(site: UInt64, isLong: Bool)
    /// The text is a clause on the delay that the run has asked for. A better one may follow.
    case describedDelay
    /// The bytes are a message with the stack of the sender that the run has asked for. A better one may follow.
    case foundSender
    /// Threads or processes run side by side, or a timer is late.
    case varied
    /// The wall clock of a running program has jumped.
    case clockJumped
    /// The bytes are a message with a call that a trap has selected.
    case trapped(CallTrap.Owner)
    /// The inspection at a breakpoint is over. The text says why it has failed, if it has.
    case inspected(exitCode: Int32)
    /// The amount of a crash is its exit code or its signal; 0 if that is unknown.
    case failed(Failure, amount: Int = 0, limit: Int = 0)
  }

  /// The causes of a failure that a program has by itself. Others the run finds, from the lines.
  enum Failure { case ended, crashed, signaled, closed, notStarted, overlongLine, log, processes, memory }

  let kind: Kind
  let bytes: [UInt8]
  var text: String { String(decoding: bytes, as: UTF8.self) }

  init(_ kind: Kind, bytes: [UInt8] = []) {
    self.kind = kind
    self.bytes = bytes
  }

  init(_ kind: Kind, _ text: String) { self.init(kind, bytes: Array(text.utf8)) }

  init(warning text: String, about subject: String) {
    self.init(.warning(subjectLength: subject.utf8.count), subject + text)
  }

  init(failure: RunFailure.Cause) {
    switch failure {
    case .ended: self.init(.failed(.ended))
    case .crashed(let status): self.init(.failed(.crashed), status)
    case .closed(let stream): self.init(.failed(.closed), stream)
    case .notStarted(let reason): self.init(.failed(.notStarted), reason)
    case .overlongLine(let length, let limit): self.init(.failed(.overlongLine, amount: length, limit: limit))
    case .log(let bytes, let limit): self.init(.failed(.log, amount: bytes, limit: limit))
    case .processes(let count): self.init(.failed(.processes, amount: count))
    case .memory(let bytes, let limit): self.init(.failed(.memory, amount: bytes, limit: limit))
    default: preconditionFailure("a program does not fail by itself with \(failure)")
    }
  }

  /// The cause of a failure; nil for other events.
  var failure: RunFailure.Cause? {
    guard case .failed(let failure, let amount, let limit) = kind else { return nil }
    return switch failure {
    case .ended: .ended
    case .crashed, .signaled: .crashed(status: text)
    case .closed: .closed(stream: text)
    case .notStarted: .notStarted(reason: text)
    case .overlongLine: .overlongLine(length: amount, limit: limit)
    case .log: .log(bytes: amount, limit: limit)
    case .processes: .processes(count: amount)
    case .memory: .memory(bytes: amount, limit: limit)
    }
  }

  /// How a program that crashed has ended; nil for other events.
  var termination: RunFailure.Termination? {
    switch kind {
    case .failed(.crashed, let code, _) where code != 0: .exit(code: code)
    case .failed(.signaled, let number, _): .signal(number)
    default: nil
    }
  }

  /// Calls `body` with each line of the bytes, without newline.
  func forEachLine(_ body: (UnsafeRawBufferPointer) -> Void) {
    bytes.withUnsafeBytes { _ = $0.forEachLine(body) }
  }
}

/// Lines that a node has printed at one instant: a node may print very many.
struct PrintedLines {
  /// Each line ends with a newline.
  private(set) var bytes: [UInt8] = []
  private(set) var count: Int = 0

  mutating func add(_ line: UnsafeRawBufferPointer, after label: String? = nil) {
    if let label { bytes += label.utf8 }
    bytes += line
    bytes.append(UInt8(ascii: "\n"))
    count += 1
  }

  mutating func add(_ line: String) { Array(line.utf8).withUnsafeBytes { add($0) } }
}
