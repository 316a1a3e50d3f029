import EddyTiming

extension Gossip {
  /// The delays and timeouts of a node. Each trades messages for latency.
  public struct Options: Sendable {
    /// Whether a node also sends its own entries to all others at once. Then entries take one hop instead of
    /// up to a window and two hops, at n − 1 messages per entry, and rounds only repair what was lost.
    public var isDirect = false
    /// The minimum time between two rounds. An entry waits at most this long, in addition to the hops of the
    /// tree. In this time n nodes send at most 2(n − 1) messages.
    public var window: Duration
    /// The interval of the retransmit timer. On a network that is much faster, entries without an acknowledgement are sent
    /// again at the first tick at which they are this old.
    public var tick = Duration.milliseconds(100)
    /// The interval at which a node repeats unanswered probes, before it backs off. After a partition, a node may learn
    /// this much later that it is connected again. A shorter interval costs more messages.
    public var maximumRetryInterval = Duration.milliseconds(400)
    /// The time after its start at which a node contacts the cluster although it has published nothing. A node that knows
    /// that it has restarted does not wait.
    public var rejoinInterval = Duration.seconds(2)
    /// The maximum lateness of a timer in normal operation. A node whose timer fires later was stalled, and
    /// reads its input before it suspects a peer.
    public var stallThreshold = Duration.milliseconds(10)
    /// The maximum time by which a batch leaves earlier than needed. An early
    /// batch delays its entries by that time, a late one by a whole window.
    public var maximumBatchMargin = Duration.milliseconds(100)
    /// The time for which urgent entries are gathered: when a hub is cut off, several nodes notice at the
    /// same time.
    public var gatheringDelay = Duration.milliseconds(10)
    /// The minimum lateness of a hub's round at which the hub is asked. A shorter timeout
    /// leaves more time for a detour, but mistakes slow processes for dead ones.
    public var suspicionTimeout = Duration.milliseconds(45)

    /// Whether entries for whose replication a client waits leave before the next round or batch.
    package var replicatesAtOnce = false

    public init(window: Duration) { self.window = window }

    /// The time after which a round asks for a confirmation that no batch has carried.
    var confirmationDelay: Duration { max(.seconds(1), window * Ratio(5, 4)) }

    /// The time by which a batch leaves earlier than needed, because a busy machine sometimes delays it.
    var batchMargin: Duration { min(window * Ratio(1, 16), maximumBatchMargin) }
  }
}
