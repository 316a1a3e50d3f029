import EddyHistory
package import EddyRaftLab
package import EddyTiming

// The drivers' access to the run's `RaftObserver`.

extension TestRun {
  /// Whether faults or time limits depend on the nodes' logs, so that the driver must pass on each line without delay.
  package var needsLogsAtOnce: Bool {
    options.nemesisTarget == .leader && !options.faults.isEmpty || policy.requiresRaftStates
      || options.script.contains { $0.followsEvents || $0.needsLeader(among: options.nodes) }
  }

  /// Whether any node has logged a Raft state.
  package var hasRaftStates: Bool { context.raft.hasStates }

  /// The logged states, with times on the history's clock. O(states).
  package var raftTrace: RaftTrace {
    var trace = context.raft.trace
    trace.end = now
    trace.hasServices = options.isSelfDriven
    return trace.since(origin)
  }

  /// Takes a line that a node has logged.
  package func noteLogLine(_ line: UnsafeRawBufferPointer, of node: Int, at time: Instant) {
    noteFailures(inLogLine: line, of: node)
    // Events before the start of the nemesis wait in the observer.
    guard context.raft.take(line, from: node, at: time), phase != .initializing, phase != .setup else {
      return
    }
    let events = context.raft.takeEvents(at: time)
    guard phase == .running else { return }
    nemesis?.eventFaults.events += events
    scheduleNemesis()
  }

  package func noteUnreadableLog(of node: Int, _ error: String) {
    context.raft.noteUnreadableLog(of: node, error)
  }

  /// To be called before a node's process starts, and after all lines of its previous process.
  package func noteStart(of node: Int) { context.raft.noteStart(of: node, at: now) }

  /// To be called by a driver in virtual time.
  package func noteExactOrderOfLogs() { context.raft.noteExactOrderOfLogs() }

  package func noteLargestDirectory(size: Int?) { context.raft.noteLargestDirectory(size: size) }
}
