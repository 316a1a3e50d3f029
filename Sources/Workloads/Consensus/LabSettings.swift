import EddyNode
import EddyRaft

/// The fields that the Raft lab adds to `init`. All nodes of a cluster get the same values.
struct LabSettings {
  private(set) var electionTimeout: Duration?
  private(set) var snapshotEntries: Int?

  /// About the weight of an entry with one short command.
  private static let bytesPerEntry = 32

  init(_ message: Message?) {
    func number(_ field: String) -> Int? {
      (try? message?.optionalInteger(field)).flatMap { (1...1_000_000).contains($0) ? $0 : nil }
    }
    electionTimeout = number("election_timeout_ms").map { .milliseconds($0) }
    snapshotEntries = number("snapshot_entries")
  }

  func apply(to options: inout RaftOptions) {
    if let snapshotEntries { options.compactionThreshold = snapshotEntries * Self.bytesPerEntry }
    guard let timeout = electionTimeout else { return }
    options.window = timeout / 5
    options.fixedHeartbeat = options.window
    options.electionLease = timeout
    options.quorumTimeout = timeout * 4
    options.candidateSlot = timeout * 3 / 10
    options.campaignLead = timeout / 5
    options.probeInterval = timeout / 2
    // The lab expects a new leader even if no client needs one.
    options.fallsSilent = false
  }
}
