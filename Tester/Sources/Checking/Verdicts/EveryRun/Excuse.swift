import EddyHistory
import EddyTiming

/// A reason why an operation of a correct node may not have succeeded.
enum Excuse: CaseIterable {
  /// The answer follows from the data: there is no such key, it has another value, or a value is too long.
  case legalAnswer
  /// A fault was in force, or had ended not long before.
  case fault
  /// Messages between nodes take so long that clients give up before a node has asked others.
  case latency
  /// The run had just begun: a cluster may have to elect a leader first.
  case start
  /// The run ended before the node answered.
  case end

  /// The reason in a sentence.
  var sentence: String {
    switch self {
    case .legalAnswer: "Correct nodes can also return these errors."
    case .fault:
      "A fault was active during these requests, or had ended less than \(Excuses.patience.short) earlier."
    case .latency:
      "Network latency is so high that clients time out before a node can complete a few round trips to other nodes. "
        + "Use a lower latency to test more."
    case .start:
      "Nodes may still be electing a leader in the first \(Excuses.patience.short). Use a longer run to test more."
    case .end: "The run ended before these requests were answered."
    }
  }
}

/// Finds out whether operations without success show a mistake of the nodes.
///
/// A refusal of a request that nodes must serve, and a malformed reply, always do. Silence and temporary refusals do
/// unless something else explains them.
struct Excuses {
  /// The time that a cluster gets to serve requests, after its start and after a fault.
  static let patience = Duration.seconds(10)
  /// With this mean latency, in milliseconds, a few round trips take longer than clients wait.
  private static let slowLatency = 400.0

  /// Errors that say that the node may serve the same request later.
  private static let temporary: Set = [
    "net-timeout", "timeout", "temporarily-unavailable", "txn-conflict", "abort",
  ]
  /// Errors that no fault explains.
  private static let refusals: Set = [
    "node-not-found", "not-supported", "malformed-request", OperationError.malformedReply,
  ]

  private let history: History
  /// When faults were in force, or had ended not long before: disjoint, in order. The end is nil if a fault had none.
  private let disturbed: [(start: Instant, end: Instant?)]
  private let isSlow: Bool
  private let legalAnswers: LegalAnswers
  private let unread: UnreadOutput

  /// - Parameter latency: The mean latency between nodes, in milliseconds.
  init(_ history: History, latency: Double) {
    self.history = history
    disturbed = Self.disturbances(of: history)
    isSlow = latency >= Self.slowLatency
    legalAnswers = LegalAnswers(history)
    unread = UnreadOutput(history)
  }

  /// The reason why an operation may not have succeeded on a correct node; nil if there is none.
  ///
  /// - Parameter end: The last entry of the operation.
  func excuse(for end: Operation) -> Excuse? {
    guard end.kind != .invoke else { return .end }
    let name = end.error?.name ?? ""
    if legalAnswers.contains(end.index) || name == OperationError.tooLong { return .legalAnswer }
    guard !end.isReplyMalformed, !Self.refusals.contains(name) else { return nil }
    let start = history.invocation(of: end)?.time ?? end.time
    // The node would have been silent without any fault.
    if name == "net-timeout", unread.covers(start...max(start, end.time), of: end.node) { return nil }
    if isDisturbed(start...max(start, end.time)) { return .fault }
    guard Self.temporary.contains(name) else { return nil }
    let isEarly: Bool = start < Instant.zero + Self.patience
    guard name == "net-timeout" else { return isEarly ? .start : isSlow ? .latency : nil }
    if isSlow { return .latency }
    guard isEarly else { return nil }
    // A node that answers such requests later was still starting.
    let firstAnswer: Operation? = history.entries(of: end.function, .fail).first {
      $0.node == end.node && legalAnswers.contains($0.index)
    }
    return firstAnswer.map { start < $0.time } == true ? .start : nil
  }

  private static func disturbances(of history: History) -> [(start: Instant, end: Instant?)] {
    var merged: [(start: Instant, end: Instant?)] = []
    for fault in history.faults {
      let end = fault.end.map { $0 + patience }
      guard let last = merged.last, last.end.map({ fault.start <= $0 }) ?? true else {
        merged.append((fault.start, end))
        continue
      }
      merged[merged.count - 1].end = last.end.flatMap { known in end.map { max(known, $0) } }
    }
    return merged
  }

  /// O(log n) in the faults.
  private func isDisturbed(_ window: ClosedRange<Instant>) -> Bool {
    let next = disturbed.partitioningIndex { $0.start > window.upperBound }
    return next > 0 && disturbed[next - 1].end.map { window.lowerBound < $0 } ?? true
  }
}
