import EddyRaftLab

/// What a run's options imply for its clients, its final phases and its verdict.
///
/// Only this type knows how a test of the Raft lab differs from other runs.
package struct RunPolicy: Sendable {
  /// The liveness bound of a run with lasting faults, unless `--liveness` is given.
  private static let standardBound = Duration.seconds(10)

  /// `election_timeout_ms` of `init`; nil for none. The built-in nodes log commits and snapshots only if they get it.
  let electionTimeout: Int?
  /// `snapshot_entries` of `init`; nil for none.
  let snapshotEntries: Int?
  /// The time that clients wait for a reply; nil for the workload's timeout.
  let requestTimeout: Duration?
  let retriesRequests: Bool

  /// The time that the nodes get to recover from the last fault.
  package let recoveryTime: Duration
  /// Whether that time comes before the liveness probes, instead of between the probes and the final operations.
  let recoversBeforeProbes: Bool
  /// The time within which nodes must answer probes; nil if they are not probed.
  let livenessBound: Duration?
  /// Whether nodes are probed only if too few requests succeeded. The added delays have ended by then, so the probes tell
  /// a slow node from one that a race has broken.
  let probesAfterFailures: Bool
  /// Whether the run waits at its end for unanswered requests; see ``LoopWatch``.
  let looksForLoops: Bool
  /// Whether the final reads of transactions go to every node.
  let readsEverywhere: Bool
  /// Whether only one client of each node does final operations. Hundreds at once would be a test of throughput.
  let hasOneFinalClientPerNode: Bool

  /// Whether the nodes must log Raft states. These are then part of the run's outcome, and its history may be empty.
  package let requiresRaftStates: Bool
  /// The fewest nodes to which a failing run may be shrunk.
  package let smallestCluster: Int

  package init(_ options: TestOptions) {
    let raft = options.raft
    let isLab = raft.isLab
    electionTimeout = raft.announcedTimeout
    snapshotEntries = raft.snapshotEntries
    requestTimeout = raft.requestTimeout
    retriesRequests = raft.retriesRequests
    recoveryTime = isLab ? raft.patience + raft.timeout : TestOptions.recoveryTime
    recoversBeforeProbes = isLab
    probesAfterFailures =
      options.hasChallengeRules && options.finalLatency != nil && options.livenessBound == nil
      && !options.keepsFaults && !ProgressRule(options).needsMajority
    looksForLoops =
      options.hasChallengeRules && !options.keepsFaults && !raft.retriesRequests
    if let bound = options.livenessBound {
      livenessBound = bound
    } else if isLab, options.rate > 0 {
      livenessBound = raft.patience
    } else if probesAfterFailures || options.keepsFaults && !ProgressRule(options).comparesFinalReads {
      livenessBound = Self.standardBound
    } else {
      livenessBound = nil
    }
    readsEverywhere = options.keepsFaults || isLab
    hasOneFinalClientPerNode = isLab
    requiresRaftStates = isLab
    // A smaller Raft cluster tolerates no fault, and would miss the requirements for other reasons.
    smallestCluster = isLab ? 3 : 1
  }

  /// The wait between the end of the probes, or of the faults if there are no probes, and the final operations.
  var waitBeforeFinalOperations: Duration { recoversBeforeProbes ? .zero : recoveryTime }
}
