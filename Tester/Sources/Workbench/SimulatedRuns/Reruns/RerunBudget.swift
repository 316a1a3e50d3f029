import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyRun

/// Decides how many reruns one failure gets. It counts messages instead of time, so every machine has the same reruns.
///
/// The search for faults comes first, and can use up any amount. So each later step has a share of its own.
struct RerunBudget {
  enum Purpose {
    /// These three draw on one share.
    case faults, conditions, deliveries
    case timings, keptWrites, delays
    /// The user has asked for it, so only the attempts of ``Shrinker`` limit it.
    case shrinking
  }

  /// The runs that the search gets if nothing else can explain the failure, up to ten times the limit. It is enough to
  /// find one fault among a hundred.
  private static let leastRuns: Int = 15
  /// Without reruns under other timings, a cause is only a guess.
  private static let timingRuns: Int = 12
  /// Often only a rerun that keeps writes can identify a file.
  private static let keepingRuns: Int = 14
  /// Enough to find four sites among a few hundred, to describe them, and to find the shortest delay.
  private static let delayRuns: Int = 100

  private let limit: Int
  /// Only reruns tell which faults an abort or a self-driven test needs.
  private let isOnlyEvidence: Bool
  private var spent: Int = 0
  /// The largest cost of a run so far, which is expected of the next one.
  private var longest: Int
  /// The shares of the later steps.
  private var runsLeft: [Purpose: Int]
  /// Whether the search for faults was refused a rerun.
  private(set) var isCutShort: Bool = false

  /// - Parameter limit: The share of the search, in messages.
  init(for outcome: SimulationOutcome, limit: Int) {
    let cost: Int = max(1, outcome.cost)
    self.limit = limit
    isOnlyEvidence = outcome.results.clients == nil || outcome.failure != nil
    longest = outcome.cost
    func share(_ runs: Int) -> Int { runs * min(cost, limit) / cost }
    runsLeft = [
      .timings: Self.timingRuns, .keptWrites: share(Self.keepingRuns), .delays: share(Self.delayRuns),
      .shrinking: .max,
    ]
  }

  /// It follows the longest run, because a rerun goes on where the failed run has stopped.
  private var searchLimit: Int {
    guard isOnlyEvidence else { return limit }
    return max(limit, min(Self.leastRuns * longest, limit.multipliedReportingOverflow(by: 10).partialValue))
  }

  mutating func admits(_ purpose: Purpose) -> Bool {
    if let left = runsLeft[purpose] { return left > 0 }
    // Deliveries only add to an explanation.
    let fits: Bool = spent + longest <= (purpose == .deliveries ? searchLimit / 2 : searchLimit)
    if !fits, purpose == .faults { isCutShort = true }
    return fits
  }

  /// - Parameter cost: Nil if the rerun has not ended.
  mutating func spend(_ cost: Int?, on purpose: Purpose) {
    if let left = runsLeft[purpose] {
      assert(left > 0, "a rerun must be admitted")
      runsLeft[purpose] = left - 1
    } else {
      spent += cost ?? longest
    }
    longest = max(longest, cost ?? 0)
  }
}

extension RunVariant {
  var purpose: RerunBudget.Purpose {
    if delaySites != nil { return .delays }
    if timing != nil { return .timings }
    if !keptWrites.isEmpty { return .keptWrites }
    if !deliveries.isEmpty { return .deliveries }
    return removedConditions.isEmpty ? .faults : .conditions
  }
}

extension SimulationOutcome {
  /// The cost of a run, in messages. The start of programs takes as long as some ten thousand messages, and a segment
  /// between their sockets as long as twenty.
  var cost: Int {
    let network = run.network
    return network.journal.messageCount + 19 * network.transmissionCount
      + (reproducibility == nil ? 0 : 40_000)
  }
}
