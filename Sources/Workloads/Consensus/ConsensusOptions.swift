import EddyRaft

/// Options of a replicated state machine.
public struct ConsensusOptions: Sendable {
  /// The least time between two rounds of the leader, unless all known clients wait. With zero, no request waits
  /// for others.
  public var window: Duration
  /// The time that a request waits for a leader before it is answered with error 11, if it is certain that it
  /// was not and will not be executed.
  public var patience: Duration
  /// Whether the node has been a member before, so that an empty data directory is a lost disk.
  package var rejoins = false
  /// The least growth of the log between two snapshots, in bytes.
  var compactionThreshold = RaftOptions().compactionThreshold
  /// The length in bytes above which a command is proposed in pieces.
  var pieceLength = 1 << 20

  public init(window: Duration = .zero, patience: Duration = .milliseconds(900)) {
    self.window = window
    self.patience = patience
  }
}
