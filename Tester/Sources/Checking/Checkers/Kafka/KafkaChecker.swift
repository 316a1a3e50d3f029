public import EddyHistory
public import EddyVerdicts
import EddyWire

/// Checks append-only logs: every message keeps its one offset, no message is lost, and every client polls
/// each log in order and without gaps.
///
/// The verdict is that of Jepsen's `tests/kafka.clj` as Maelstrom configures it, with two exceptions. A poll
/// of a message that no client sent makes the history invalid; Jepsen's analysis throws and the verdict is
/// unknown. A history in which no poll returns a record is unknown; in Jepsen it is valid. Polls need not return recent
/// messages, but every acknowledged message must have been polled by the end of the history.
/// Unlike Jepsen, it also rejects a listed offset that skips an uncommitted record.
///
/// - Complexity: O(n log n) in the size of the history, and the cost of `KafkaLag.worst`.
public struct KafkaChecker: Checker {
  public init() {}

  public func check(_ history: History) -> CheckResult {
    let analysis = KafkaAnomalies(KafkaHistory(history))
    let report = KafkaReport(analysis, history)
    let listings = KafkaListings.uncommittedOffsets(in: history)
    let isValid = listings.isEmpty && analysis.findings.allSatisfy { $0.kind.isAllowed }
    let operations = analysis.history.operations
    let polled = operations.reduce(0) {
      $1.outcome == .ok ? $1.reads.reduce($0) { $0 + $1.sightings.count } : $0
    }
    if isValid, let record: Int = analysis.undecidedRecord {
      return CheckResult.unknown(
        "several sends have the record \(analysis.history.records[record].message.excerpt), and the offsets do not tell them apart. "
          + "Send each record to a key only once.", cause: "repeated")
    }
    if isValid, let record: Int = analysis.unplacedRecord {
      return CheckResult.unknown(
        "no reply gives the offset of the polled record \(analysis.history.records[record].message.excerpt), "
          + "so its order was not checked. Record each polled record as [offset, record].", cause: "offsets")
    }
    return CheckResult(
      !isValid ? .invalid : polled > 0 ? .valid : .unknown, details: report.details,
      anomalies: report.anomalies + listings,
      reason: operations.contains { !$0.writes.isEmpty } ? "no poll returned a record." : "nothing was sent.",
      needsMore: true
    ).covering(
      "\(polled.counted("polled record")) compared across \(analysis.history.keys.count.counted("log"))")
  }
}

/// One anomaly in a history of kafka clients, with Jepsen's name.
///
/// Keys, records and operations are indices into the arrays of ``KafkaHistory``.
struct KafkaFinding {
  /// The kinds. One that may cause others comes before them: a message that is polled as another one is also
  /// missing at its offset.
  enum Kind: String, CaseIterable {
    /// A poll returned a message that no client sent. (Jepsen's analysis throws on such a history.)
    case unwrittenRead = "unwritten-read"
    /// An offset holds several messages.
    case inconsistentOffsets = "inconsistent-offsets"
    /// A message is at several offsets.
    case duplicate
    /// A message was acknowledged and never polled, but a later one was.
    case lostWrite = "lost-write"
    /// A message was polled although its send failed.
    case abortedRead = "G1a"
    /// An operation polled a message that it sent itself.
    case precommittedRead = "precommitted-read"
    /// A message was polled before it was sent.
    case prematureRead = "G1c-realtime"
    /// A process's poll skipped messages after its previous poll.
    case pollSkip = "poll-skip"
    /// A process's poll went back behind its previous poll.
    case nonmonotonicPoll = "nonmonotonic-poll"
    /// One operation skipped messages of a key.
    case internalPollSkip = "int-poll-skip"
    /// One operation polled a key out of order.
    case internalNonmonotonicPoll = "int-nonmonotonic-poll"
    /// A process's messages have another order in the log than it sent them.
    case nonmonotonicSend = "nonmonotonic-send"
    /// One operation's messages have another order in the log than it sent them.
    case internalNonmonotonicSend = "int-nonmonotonic-send"
    /// Another operation's message lies between two messages of one operation.
    case internalSendSkip = "int-send-skip"
    /// A message was acknowledged and never polled.
    case unseen

    /// Whether a valid history may have it. Sends of several clients may interleave; all other kinds are
    /// forbidden if clients are assigned their keys, as in Maelstrom.
    var isAllowed: Bool { self == .internalSendSkip }

    var category: AnomalyCategory {
      switch self {
      case .unwrittenRead: .fabricated
      case .duplicate: .duplicated
      case .lostWrite: .lost
      case .unseen: .unread
      case .abortedRead, .precommittedRead: .dirtyRead
      case .prematureRead: .interleaved
      case .inconsistentOffsets, .pollSkip, .nonmonotonicPoll, .internalPollSkip, .internalNonmonotonicPoll,
        .nonmonotonicSend, .internalNonmonotonicSend, .internalSendSkip:
        .stale
      }
    }
  }

  var kind: Kind
  var key: Int
  /// The records concerned; for a pair the first and the second.
  var records: [Int]
  /// The operations that prove it, in the order that the kind's explanation expects.
  var operations: [Int]
  /// The offsets concerned: with several messages, of a duplicate message, or skipped, depending on the kind.
  var offsets: [Int] = []
  /// A rank among findings of the kind. Greater is worse.
  var severity = 0
  /// The offsets that the replies give the two records of a pair.
  var ends: [Int] = []
}
