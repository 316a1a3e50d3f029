import EddyHistory
import EddyNetwork
import EddyRaftLab
import EddyTiming

/// What a run learns about Raft from the nodes' logs and messages: their states, the events that trigger faults, and the
/// counts for the limits of `--raft`.
struct RaftObserver {
  /// Whether ``noteMessage(from:to:length:at:)`` has anything to count.
  let countsUsage: Bool

  private var recorder: RaftRecorder
  private let countsMessages: Bool
  private let forbidsServices: Bool
  /// Whether any fault starts or ends at an event.
  private let keepsEvents: Bool
  private var events: [(event: RaftTrigger, node: Int)] = []

  init(_ options: TestOptions, _ policy: RunPolicy) {
    recorder = RaftRecorder(nodes: options.nodes)
    countsMessages = policy.requiresRaftStates
    forbidsServices = options.raft.forbidsServices
    countsUsage = policy.requiresRaftStates || options.raft.forbidsServices
    keepsEvents = options.script.contains(where: \.followsEvents)
  }

  /// The logged states, with times on the driver's clock.
  var trace: RaftTrace { recorder.trace }
  var hasStates: Bool { !recorder.trace.changes.isEmpty }
  /// The node that claims to lead the highest term.
  var leader: Int? { recorder.leader }
  /// How often a node has become the leader.
  var leaderCount: Int { recorder.leaderCount }

  /// Takes a line that a node has logged. Returns whether it added events for ``takeEvents(at:)``.
  mutating func take(_ line: UnsafeRawBufferPointer, from node: Int, at time: Instant) -> Bool {
    let found = recorder.take(line, from: node, at: time)
    guard keepsEvents else { return false }
    for event in found { events.append((event, node)) }
    return !found.isEmpty
  }

  /// Removes and returns the events that the nemesis has not seen, as due at `time`.
  mutating func takeEvents(at time: Instant) -> [(event: RaftTrigger, node: Int, time: Instant)] {
    exchange(&events, with: []).map { (event: $0.event, node: $0.node, time: time) }
  }

  mutating func noteStart(of node: Int, at time: Instant) { recorder.noteStart(of: node, at: time) }

  mutating func noteStop(of node: Int, at time: Instant) { recorder.noteStop(of: node, at: time) }

  mutating func noteUnreadableLog(of node: Int, _ error: String) {
    let name = recorder.trace.nodes[node]
    if hasStates { recorder.stop(because: "the log of \(name) could not be read (\(error))") }
  }

  mutating func noteExactOrderOfLogs() { recorder.trace.isOrdered = true }

  mutating func noteLargestDirectory(size: Int?) { recorder.trace.usage.directorySize = size }

  mutating func noteRetry() { recorder.trace.usage.retries += 1 }

  /// Counts a node's message for the limits of `--raft`, and for `--no-services`.
  mutating func noteMessage(from node: Int, to receiver: Network.Endpoint, length: Int, at time: Instant) {
    assert(countsUsage, "a run without limits does not pay for counting")
    switch receiver {
    case .node(let other) where countsMessages:
      recorder.noteMessage(from: node, to: other, length: length, at: time)
    case .service(let name) where forbidsServices && recorder.trace.usage.serviceCall == nil:
      let sender = recorder.trace.nodes[node]
      recorder.trace.usage.serviceCall = "\(sender) sent a message to the Maelstrom service \(name)."
    default: break
    }
  }
}
