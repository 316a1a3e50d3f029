/// A safety rule of Raft. Its raw value is the name of the anomaly that breaks it.
package enum RaftRule: String, CaseIterable, Sendable {
  case termWentBack = "term-went-back"
  case twoVotes = "two-votes"
  case twoLeaders = "two-leaders"
  case leaderWithoutVotes = "leader-without-votes"
  case logsDoNotMatch = "logs-do-not-match"
  case leaderRewroteLog = "leader-rewrote-log"
  case committedWithoutMajority = "committed-without-majority"
  case leaderLacksCommitted = "leader-lacks-committed"
  case oldTermCommitted = "old-term-committed"
  case appliedDiffers = "applied-differs"
  case snapshotWentBack = "snapshot-went-back"
  case acknowledgedWithoutCommit = "acknowledged-without-commit"

  /// The section of the Raft paper that explains the rule.
  var section: String {
    switch self {
    case .termWentBack: "5.1"
    case .twoVotes, .twoLeaders, .leaderWithoutVotes: "5.2"
    case .logsDoNotMatch, .leaderRewroteLog, .committedWithoutMajority, .acknowledgedWithoutCommit: "5.3"
    case .leaderLacksCommitted: "5.4.1"
    case .oldTermCommitted: "5.4.2"
    case .appliedDiffers: "5.4.3"
    case .snapshotWentBack: "7"
    }
  }

  /// The rules that compare the states of different nodes at one time, which needs virtual time.
  static let needingOrder: [RaftRule] = [
    .committedWithoutMajority, .leaderLacksCommitted, .oldTermCommitted, .acknowledgedWithoutCommit,
  ]
}
