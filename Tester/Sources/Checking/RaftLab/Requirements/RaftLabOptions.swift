/// A word of `--raft`. See docs/reference/raft-lab.md.
package enum RaftRequirement: String, CaseIterable, Sendable {
  case off
  // Each of these includes the requirements before it.
  case elections, replication, snapshots
  // Limits.
  case quiet, answers, efficient
  case smallDirectory = "small-directory"
  case logFreeReads = "log-free-reads"
  // Situations that must occur.
  case truncation, recovery, installation, retry
  case leaderChange = "leader-change"
  case rivalCandidates = "rival-candidates"
}

/// The options of a run that concern Raft nodes.
package struct RaftLabOptions: Equatable, Sendable {
  package var requirements: [RaftRequirement] = []
  /// `election_timeout_ms` of `init`; nil if the flag is not given.
  package var electionTimeout: Int?
  /// `snapshot_entries` of `init`.
  package var snapshotEntries: Int?
  package var retriesRequests = false
  package var forbidsServices = false

  package init() {}

  package var isOff: Bool { requirements.contains(.off) }

  /// Whether the run is a test of the lab, with its timeouts and its final phase.
  package var isLab: Bool { !requirements.isEmpty && !isOff }

  /// The election timeout that `init` announces, in milliseconds.
  package var announcedTimeout: Int? { electionTimeout ?? (isLab ? RaftStep.standardElectionTimeout : nil) }

  /// T, the shortest election timeout.
  package var timeout: Duration { .milliseconds(electionTimeout ?? RaftStep.standardElectionTimeout) }

  /// The time in which a cluster must elect a leader, catch up or answer.
  package var patience: Duration { timeout * 10 }

  /// The time that clients wait for a reply; nil for the workload's timeout.
  package var requestTimeout: Duration? { isLab ? timeout * 3 : nil }

  package func requires(_ requirement: RaftRequirement) -> Bool {
    switch requirement {
    case .elections: isLab
    case .replication:
      isLab && requirements.contains { [.replication, .snapshots, .logFreeReads].contains($0) }
    default: isLab && requirements.contains(requirement)
    }
  }
}
