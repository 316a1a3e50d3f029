import EddyTiming

/// What a node knows about how far its entries have spread.
///
/// The two claims are stored as revisions of the log, so a new entry withdraws them.
struct Coverage {
  /// The revision at which every node of the cluster had all entries, except for ``unreached``; nil if that is not known.
  private(set) var settledRevision: Int? = 0
  /// The revision at which every responsive node below this one had all entries; nil if that is not known.
  private(set) var subtreeRevision: Int? = 0
  /// The nodes that the root cannot reach and that may lack entries, ascending.
  private(set) var unreached: [Int] = []
  /// Whether no round has carried the current ``unreached`` yet.
  private(set) var hasNews = false

  /// What the latest message to the parent said about the nodes below this one.
  private(set) var reported: (below: [Int], isPending: Bool) = ([], false)
  /// The stamp of the latest report that the parent must confirm before this node is settled.
  private(set) var reportStamp = Timestamp.zero
  /// The last time at which this node was settled, changed its parent or saw a newer stamp of its root.
  private(set) var lastSignOfRoot = Instant.zero
  /// The revision of the log at the latest tick, and the first tick that saw it.
  private(set) var lastGrowth = (revision: 0, time: Instant.zero)

  /// Two earlier states of the log. The first probe to a node assumes that the node has the older one.
  private(set) var older = VersionVector()
  private var newer = VersionVector()
  private var lastSnapshot = Instant.zero

  mutating func noteSettled(at revision: Int) { settledRevision = revision }
  mutating func noteSubtreeDone(at revision: Int) { subtreeRevision = revision }
  mutating func withdrawSettled() { settledRevision = nil }
  mutating func withdrawSubtree() { subtreeRevision = nil }

  /// Withdraws both claims, because the tree has changed.
  mutating func unsettle() {
    withdrawSettled()
    withdrawSubtree()
  }

  mutating func setUnreached(_ nodes: [Int]) {
    unreached = nodes
    hasNews = true
  }

  mutating func awaitConfirmation(of report: Timestamp) {
    reportStamp = report
    withdrawSettled()
  }

  mutating func noteRound() { hasNews = false }
  mutating func noteReport(below: [Int], isPending: Bool = false) { reported = (below, isPending) }
  mutating func noteSignOfRoot(at now: Instant) { lastSignOfRoot = now }
  mutating func noteGrowth(to revision: Int, at now: Instant) { lastGrowth = (revision, now) }

  /// Takes a snapshot of the log's versions once per interval.
  mutating func age(_ versions: VersionVector, at now: Instant, interval: Duration) {
    guard now - lastSnapshot >= interval else { return }
    (older, newer, lastSnapshot) = (newer, versions, now)
  }

  /// Notes that an origin's local index is given to another origin.
  mutating func reset(_ origin: Int) {
    older.reset(origin)
    newer.reset(origin)
  }
}
