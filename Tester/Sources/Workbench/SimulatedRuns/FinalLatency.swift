import EddyHistory
import EddyNetwork
import EddyRun
import EddyTiming

/// Applies `--final-latency`, so that nodes can work off their backlog and answer the final reads in time.
///
/// Without latency, a node that sends requests in an endless loop stops the virtual clock. If a burst of messages is too
/// long for a backlog, the run therefore gets its latency back.
struct FinalLatency {
  private static let burstDuration = Duration.milliseconds(100)
  private static let smallestBurstLimit = 10_000
  private static let burstLimitPerHistoryEntry = 10

  private let milliseconds: Double
  private var hasBegun = false
  /// Whether the latency is now lower than it was before the time limit.
  private var isLowered = false
  private var burst = (start: Instant.zero, count: 0)

  init(milliseconds: Double) { self.milliseconds = milliseconds }

  /// Ends the delays once the clients have invoked their last ordinary operation.
  mutating func beginIfDue(in run: TestRun, _ nodes: any VirtualNodes) {
    guard !hasBegun, run.phase != .running else { return }
    hasBegun = true
    isLowered = milliseconds < run.options.latency.mean
    run.network.latency.mean = milliseconds
    for node in run.options.nodes.indices { nodes.setProcessingDelay(.zero, of: node) }
  }

  mutating func countMessage(in run: TestRun, at now: Instant) {
    // A final read may need any number of messages.
    guard isLowered, run.phase != .final else { return }
    if now - burst.start > Self.burstDuration { burst = (now, 0) }
    burst.count += 1
    let backlog = max(Self.smallestBurstLimit, Self.burstLimitPerHistoryEntry * run.history.count)
    let limit = min(backlog, run.limits.messagesPerInstant / 2)
    guard burst.count > limit else { return }
    isLowered = false
    run.network.latency = run.options.latency
    let text = """
      --final-latency was undone, so the final reads had the earlier latency. The nodes sent more than \
      \(limit.grouped) messages within \(Self.burstDuration.short). Check whether a node polls or retries in a loop.
      """
    run.warn(.warning(.unusedFlag, text, about: PlanOption.finalLatency.name))
  }
}
