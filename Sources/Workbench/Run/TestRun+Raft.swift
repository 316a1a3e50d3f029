import EddyHistory
import EddyNetwork
package import EddyRaftLab
package import EddyTiming

// What a run learns about Raft from the nodes' logs and messages.

extension TestRun {
  /// Whether faults or time limits depend on the nodes' logs, so that the driver must pass on each line without delay.
  package var needsLogsAtOnce: Bool {
    options.nemesisTarget == .leader && !options.faults.isEmpty || options.raft.isLab
      || options.script.contains { $0.followsEvents || $0.needsLeader(among: options.nodes) }
  }

  /// Whether any node has logged a Raft state.
  package var hasRaftStates: Bool { !context.raft.trace.changes.isEmpty }

  /// The logged states, with times on the history's clock. O(states).
  package var raftTrace: RaftTrace {
    var trace = context.raft.trace
    trace.end = now
    trace.hasServices = options.isSelfDriven
    return trace.since(origin)
  }

  /// Takes a line that a node has logged.
  package func noteLogLine(_ line: UnsafeRawBufferPointer, of node: Int, at time: Instant) {
    let events = context.raft.take(line, from: node, at: time)
    guard !events.isEmpty, options.script.contains(where: \.followsEvents) else { return }
    if nemesis == nil {
      earlyEvents += events.map { ($0, node) }
    } else if phase == .running {
      nemesis?.eventFaults.events += events.map { ($0, node, time) }
      scheduleNemesis()
    }
  }

  package func noteUnreadableLog(of node: Int, _ error: String) {
    if hasRaftStates {
      context.raft.stop(because: "the log of \(options.nodes[node]) could not be read (\(error))")
    }
  }

  /// To be called before a node's process starts, and after all lines of its previous process.
  package func noteStart(of node: Int) { context.raft.noteStart(of: node, at: now) }

  /// To be called by a driver in virtual time.
  package func noteExactOrderOfLogs() { context.raft.trace.isOrdered = true }

  package func noteLargestDirectory(size: Int?) { context.raft.trace.usage.directorySize = size }

  /// Counts a node's message for the limits of `--raft`, and for `--no-services`.
  func noteUsage(by node: Int, to receiver: Network.Endpoint, length: Int) {
    switch receiver {
    case .node(let other) where options.raft.isLab:
      context.raft.noteMessage(from: node, to: other, length: length)
    case .service(let name) where options.raft.forbidsServices && context.raft.trace.usage.serviceCall == nil:
      context.raft.trace.usage.serviceCall =
        "\(options.nodes[node]) sent a message to the Maelstrom service \(name)."
    default: break
    }
  }
}
