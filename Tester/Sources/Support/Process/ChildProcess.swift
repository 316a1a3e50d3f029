import CEddyProcess
package import EddyEventLoop
package import EddyTiming

/// A running program in a process group of its own, which ends no later than its parent.
///
/// The kernel kills it when the thread that started it ends, even by SIGKILL. What is left of its group is
/// killed when it ends, when this object is released, and when this process ends. So a grandchild survives
/// only if it has left the group.
package final class ChildProcess {
  /// The end of a program.
  package enum Exit: Hashable, Sendable {
    /// It exited with this code, 0 for success.
    case code(Int32)
    /// This signal ended it.
    case signal(Signal)
    /// Other code of this process has reaped it.
    case unknown
  }

  /// The process id, which is the process group's too.
  package var id: Int32 { process.pid }

  private let process: eddy_process

  /// The process's descriptor: readable once the process has ended.
  private let pidfd: Descriptor

  /// The end of the process; nil until it is known.
  package private(set) var exit: Exit?

  /// Runs the program `path` (PATH is not searched) with `path` as its name and these `arguments`.
  ///
  /// The descriptors become its standard streams. They stay the caller's, who must close its copy of a
  /// pipe's far end, or it never sees the end of input. Throws the reason if the program cannot be
  /// executed.
  ///
  /// - Parameter workingDirectory: The directory in which the program starts and a relative `path` begins; nil for
  ///   this process's own.
  package convenience init(
    _ path: String, _ arguments: [String] = [], workingDirectory: String? = nil,
    standardInput: borrowing Descriptor, standardOutput: borrowing Descriptor,
    standardError: borrowing Descriptor
  ) throws(Errno) {
    try self.init(
      Launch(path, arguments, workingDirectory: workingDirectory), standardInput: standardInput,
      standardOutput: standardOutput, standardError: standardError)
  }

  package convenience init(
    _ launch: Launch, standardInput: borrowing Descriptor, standardOutput: borrowing Descriptor,
    standardError: borrowing Descriptor
  ) throws(Errno) {
    var process = eddy_process()
    let result = launch.withCommand(standardInput.number, standardOutput.number, standardError.number) {
      eddy_spawn($0, &process)
    }
    try Errno.check(result)
    self.init(process)
  }

  /// Calls `body` in a fork of this process, which has only the calling thread, and exits with the result.
  package convenience init(
    standardInput: borrowing Descriptor, standardOutput: borrowing Descriptor,
    standardError: borrowing Descriptor, fork body: () -> Int32
  ) throws(Errno) {
    var process = eddy_process()
    let child: Int32 = try Errno.check(
      eddy_fork_job(standardInput.number, standardOutput.number, standardError.number, &process))
    if child == 0 {
      Watchdog.leaveParent()
      System.exit(body())
    }
    self.init(process)
  }

  private init(_ process: eddy_process) {
    self.process = process
    Watchdog.watch(process.pid)
    pidfd = Descriptor(owning: process.pidfd)
  }

  /// The time that a release waits for the killed process to end. One that waits for a device (state D) ends
  /// only when the device answers, which may be never.
  package static let endLimit = Duration.seconds(5)

  /// Whether a wait for its end has met its deadline, so that another would be in vain.
  private var isAbandoned = false

  deinit {
    signalGroup(.kill)
    if !isAbandoned { wait(until: System.monotonicNow + Self.endLimit) }
  }

  /// Sends a signal to the process alone. Does nothing once it has ended.
  package func signal(_ signal: Signal) {
    // Fails only when the process has ended, or for a number that is no signal.
    _ = withUnsafePointer(to: process) { eddy_process_signal($0, signal.rawValue) }
  }

  /// Sends a signal to the process's group. Does nothing once ``exit`` is known.
  package func signalGroup(_ signal: Signal) {
    guard exit == nil else { return }
    _ = withUnsafePointer(to: process) { eddy_process_group_signal($0, signal.rawValue) }
  }

  /// Waits for the process to end, and kills what is left of its group.
  @discardableResult
  package func wait() -> Exit {
    while true {
      if let exit = reap(timeout: -1) { return exit }
    }
  }

  /// Waits for the process to end, at most until `deadline`, and kills what is left of its group.
  ///
  /// Returns nil if it has not ended. Then a release of this object does not wait for it either.
  @discardableResult
  package func wait(until deadline: Instant) -> Exit? {
    while true {
      let left = max(0, (deadline - System.monotonicNow).millisecondsRoundedUp)
      if let exit = reap(timeout: Int32(clamping: left)) { return exit }
      if left == 0 { break }
    }
    isAbandoned = true
    return nil
  }

  /// Calls `handler` once, when the process has ended and what is left of its group has been killed. The
  /// loop retains this object until then.
  package func onExit(on loop: EventLoop, _ handler: @escaping (Exit) -> Void) throws(Errno) {
    var source: SourceID?
    source = try loop.add(pidfd.number, interest: .readable) { [unowned loop] _ in
      guard let exit = self.reap(timeout: 0) else { return }
      source.map(loop.remove)
      handler(exit)
    }
  }

  /// The end of the process; nil if it has not ended.
  ///
  /// - Parameter timeout: The time to wait in milliseconds, without limit if negative.
  private func reap(timeout: Int32) -> Exit? {
    if let exit { return exit }
    var outcome = eddy_exit()
    let result = withUnsafePointer(to: process) { eddy_process_wait($0, timeout, &outcome) }
    switch result {
    case 0: return nil
    case 1: exit = Exit(outcome)
    default: exit = .unknown
    }
    Watchdog.forget(process.pid)
    return exit
  }
}

extension ChildProcess.Exit: CustomStringConvertible {
  /// Such as `exit status 3` or `killed by signal 11 (SIGSEGV)`.
  package var description: String {
    switch self {
    case .code(let code): "exit status \(code)"
    case .signal(let signal): "killed by signal \(signal)"
    case .unknown: "exit status unknown"
    }
  }
}

extension Errno {
  /// Says why a program could not be started. The kernel's error may concern another file, such as an interpreter.
  package func explanation(ofStarting program: String) -> String {
    switch self {
    case .noSuchFile: "\(self): \(program), or the interpreter named in its first line"
    case .executableFormat:
      "\(self): the first line of a script must be #! and its interpreter, such as #!/usr/bin/env python3"
    default: "\(self): \(program)"
    }
  }
}

extension ChildProcess.Exit {
  init(_ end: eddy_exit) { self = end.signalled ? .signal(Signal(rawValue: end.status)) : .code(end.status) }

  /// Whether the program died of SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE or SIGSEGV. A shell adds 128 to its child's signal.
  package var isCrash: Bool {
    [4, 5, 6, 7, 8, 11].contains { self == .signal(Signal(rawValue: $0)) || self == .code(128 + $0) }
  }

  /// A warning about this exit of a node that got SIGTERM; nil if the node shut down in an orderly way.
  package func warningAfterSIGTERM(to node: String) -> String? {
    switch self {
    case .code(0), .code(128 + 15): nil
    case .signal(Signal(rawValue: 15)):
      "SIGTERM killed \(node). If a script starts the program, use exec, so that the program gets the signal."
    default: "\(node) failed while it shut down after SIGTERM (\(self))."
    }
  }

  /// Says how a program ended that this process has not killed: a SIGKILL came from elsewhere.
  package var explanation: String {
    guard self == .signal(.kill) else { return description }
    return "\(self), which was not sent by this run; the kernel sends it when memory runs out"
  }
}
