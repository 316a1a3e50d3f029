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
    /// The time after which a node that has left its place in the configured tree first tries to return. Until then
    /// entries may take more hops.
    public var rejoinInterval = Duration.seconds(2)
    /// The maximum lateness of a timer in normal operation. A node whose timer fires later was stalled, and
    /// reads its input before it suspects a peer.
    public var stallThreshold = Duration.milliseconds(10)
    /// The maximum time by which a batch leaves earlier than needed. An early
    /// batch delays its entries by that time, a late one by a whole window.
    public var maximumBatchMargin = Duration.milliseconds(100)
    /// The time for which urgent entries are gathered: when a parent is cut off, several nodes notice at the
    /// same time.
    public var gatheringDelay = Duration.milliseconds(10)
    /// The minimum lateness of a parent's round at which the parent is asked. A shorter timeout
    /// leaves more time for a detour, but mistakes slow processes for dead ones.
    public var suspicionTimeout = Duration.milliseconds(45)
    /// Has no effect: a root announces another round until all nodes have its entries.
    public var keepaliveThreshold = 5

    /// Whether entries for whose replication a client waits leave before the next round or batch.
    package var replicatesAtOnce = false

    public init(window: Duration) { self.window = window }

    /// The maximum wait of an acknowledgement, in windows. It is more than one, so that under load a round
    /// always carries it.
    private static let acknowledgementDelayInWindows = Ratio(5, 4)
    private static let minimumAcknowledgementDelay = Duration.seconds(1)
    private static let batchMarginInWindows = Ratio(1, 16)
    private static let patienceInWindows = Ratio(1, 10)
    /// The minimum difference, in windows, between a lost root's new stamp and the one known when it was lost. Only
    /// then does the new stamp prove that the root is alive: stamps that were in transit at the loss are older.
    static let newRootStamp = Ratio(1, 2)
    /// The number of peers that an election asks because of their rank, and in total.
    static let candidates = (byRank: 3, total: 8)
    /// The number of random bits at the end of an incarnation. They distinguish two starts within a
    /// millisecond.
    static let incarnationRandomBits = 8

    /// The time after which a node asks for an acknowledgement that no batch or round has carried.
    var acknowledgementDelay: Duration {
      max(Self.minimumAcknowledgementDelay, tick, window * Self.acknowledgementDelayInWindows)
    }

    /// The time by which a batch leaves earlier than needed, because a busy machine sometimes delays it.
    var batchMargin: Duration { min(window * Self.batchMarginInWindows, maximumBatchMargin) }

    /// The lateness that is tolerated of any round. The longer the window, the less it matters.
    var patience: Duration { max(suspicionTimeout, window * Self.patienceInWindows) }

    /// The maximum lateness of a round that still counts as the expected one.
    var halfWindow: Duration { window / 2 }

    /// Whether a missing round justifies a message. If the window is shorter than a tick, the next round
    /// arrives before silence is checked.
    var areRoundsRare: Bool { window >= tick }
  }
}
