import CEddyProcess
package import EddyEventLoop
package import EddyTiming

/// A running program with all processes that it starts, in whatever group or session. They are paused and killed together.
///
/// A process stands between this one and the program: its keeper, which adopts those whose parents end. It kills all of
/// them when the program ends, when this object is released, and when this process ends, even by SIGKILL.
package final class KeptProgram {
  package enum End {
    /// The program could not be executed.
    case notStarted(Errno)
    case ended(ChildProcess.Exit)
  }

  /// The program's process id; nil until the keeper has told it.
  package private(set) var id: Int32?
  /// Whether the program, all that it has started, and the keeper are known to have ended.
  package private(set) var isGone = false

  private var keeper: eddy_keeper
  private let channel: Descriptor
  /// The keeper's id in /proc; nil until it has told it.
  private var root: Int32?
  private var end: End?
  private var isKilled = false
  /// Whether a wait for the end has met its deadline, so that another would be in vain.
  private var isAbandoned = false

  /// Starts the program, without waiting for it. The descriptors become its standard streams, and stay the caller's.
  package init(
    _ launch: Launch, standardInput: borrowing Descriptor, standardOutput: borrowing Descriptor,
    standardError: borrowing Descriptor
  ) throws(Errno) {
    var keeper = eddy_keeper()
    try Errno.check(
      launch.withCommand(standardInput.number, standardOutput.number, standardError.number) {
        eddy_keeper_start($0, &keeper)
      })
    self.keeper = keeper
    channel = Descriptor(owning: keeper.channel)
  }

  deinit {
    kill()
    if !isAbandoned { wait(until: System.monotonicNow + ChildProcess.endLimit) }
  }

  /// Stops all processes, as SIGSTOP does. Those that exist now run no more when this returns; the keeper stops those
  /// that are being forked.
  package func pause() { stop(and: EDDY_KEEPER_PAUSE) }

  /// Lets all processes go on.
  package func resume() { eddy_keeper_send(&keeper, EDDY_KEEPER_RESUME) }

  /// Sends SIGTERM to the program alone.
  package func terminate() { eddy_keeper_send(&keeper, EDDY_KEEPER_TERMINATE) }

  /// Kills all processes, without waiting for their end. They are stopped first, so that none reacts to the end of another,
  /// or to that of its input.
  package func kill() {
    stop(and: EDDY_KEEPER_KILL)
    isKilled = true
  }

  private func stop(and order: eddy_keeper_order) {
    guard !isKilled, !isGone else { return }
    if root == nil { takeReport(timeout: 0) }
    if let root, !isGone { eddy_stop_below(root) }
    eddy_keeper_send(&keeper, order)
  }

  /// Waits for the end of all processes, at most until `deadline`. Returns whether they have ended. If not, a release of
  /// this object does not wait for them either.
  @discardableResult
  package func wait(until deadline: Instant) -> Bool {
    while !isGone {
      let left = max(0, (deadline - System.monotonicNow).millisecondsRoundedUp)
      if !takeReport(timeout: Int32(clamping: left)), left == 0 { break }
    }
    isAbandoned = !isGone
    return isGone
  }

  /// Calls `handler` once, when the program has ended or could not start. The loop retains this object until all processes
  /// have ended.
  package func onEnd(on loop: EventLoop, _ handler: @escaping (End) -> Void) throws(Errno) {
    var source: SourceID?
    var handler: Optional = handler
    source = try loop.add(channel.number, interest: .readable) { [unowned loop] _ in
      self.takeReport(timeout: 0)
      if self.isGone { source.map(loop.remove) }
      if let end = self.end { handler.take()?(end) }
    }
  }

  /// Reads a report of the keeper. Returns whether there was one within `timeout` milliseconds.
  @discardableResult
  private func takeReport(timeout: Int32) -> Bool {
    var report = eddy_keeper_report()
    guard !isGone, eddy_keeper_receive(&keeper, timeout, &report) == 1 else { return false }
    switch report.kind {
    case EDDY_KEEPER_STARTED: (id, root) = (report.program, report.keeper)
    case EDDY_KEEPER_NOT_STARTED: end = .notStarted(Errno(code: report.error))
    // The kernel kills the program of a keeper that is killed.
    default: end = end ?? .ended(ChildProcess.Exit(report.exit))
    }
    isGone = report.kind == EDDY_KEEPER_GONE
    return true
  }
}
