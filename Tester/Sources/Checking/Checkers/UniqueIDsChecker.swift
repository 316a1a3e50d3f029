public import EddyHistory
import EddyTiming
public import EddyVerdicts
import EddyWire

/// Requires that no id is returned twice.
///
/// An id may be any JSON value. Ids are compared as `CanonicalJSON`: `"a"` and `"\u0061"` are one id,
/// `1` and `1.0` are two. Verdict and figures are those of Jepsen's `unique-ids`. O(n log n).
public struct UniqueIDsChecker: Checker {
  /// The function that requests an id.
  public var generate: String

  /// A checker for the ids that this function returns.
  public init(generate: String = "generate") { self.generate = generate }

  public func check(_ history: History) -> CheckResult {
    let attempts = history.entries { $0.isClient && $0.kind == .invoke }.count { $0.function == generate }
    var acknowledged = 0
    // The first completion with each id, and all of those that came again.
    var first: [CanonicalJSON: Int32] = [:]
    var again: [CanonicalJSON: [Int]] = [:]
    for operation in history.entries(where: { $0.isClient && $0.kind == .ok })
    where operation.function == generate {
      acknowledged += 1
      let id = CanonicalJSON(operation.id)
      if let earlier = first[id] {
        again[id, default: [Int(earlier)]].append(operation.index)
      } else {
        first[id] = Int32(operation.index)
      }
    }

    let duplicates = again.sorted { a, b in (b.value.count, a.key) < (a.value.count, b.key) }.map {
      $0.value.map { history[$0] }
    }
    let range = [first.keys.min(), first.keys.max()].map { bound in
      bound.flatMap { first[$0] }.map { history[Int($0)].id.decoded() } ?? .null
    }
    let details: JSONObject = [
      "attempted-count": JSONValue(attempts),
      "acknowledged-count": JSONValue(acknowledged),
      "duplicated-count": JSONValue(duplicates.count),
      "duplicated": .array(
        duplicates.prefix(48).map { ["id": $0[0].id.decoded(), "count": JSONValue($0.count)] }),
      "range": .array(range),
    ]
    let copies = duplicates.map(\.count).reduce(0, +)
    let anomalies = Anomaly.group(
      "duplicated", .duplicated, duplicates,
      "\(duplicates.count.grouped) IDs were returned more than once, \(copies.grouped) times in total."
    ) { explain($0) }.map { $0.remarking(Self.pattern(of: duplicates)) }
    return CheckResult(
      !anomalies.isEmpty ? .invalid : acknowledged > 1 ? .valid : .unknown, details: details,
      anomalies: anomalies, reason: "fewer than two IDs were generated, so uniqueness was not tested.",
      needsMore: true
    ).covering("\(acknowledged.counted("ID")) compared")
  }

  /// A sentence on what the duplicates have in common; nil if nothing is found.
  private static func pattern(of duplicates: [[Operation]]) -> String? {
    let copies = Array(duplicates.joined())
    for (unit, perSecond) in [
      ("second", 1.0), ("millisecond", 1e3), ("microsecond", 1e6), ("nanosecond", 1e9),
    ] {
      // The time at which the run began, by each id: one from 2001 to 2286, and the same for all.
      let starts = copies.compactMap { copy in
        copy.id.decoded().number.map { $0 / perSecond - Double(copy.time.nanoseconds) / 1e9 }
      }
      if starts.count == copies.count, let first = starts.min(), let last = starts.max(), first > 1e9,
        last < 1e10,
        last - first < 2
      {
        return "The IDs are timestamps in \(unit)s, so requests in the same \(unit) get the same ID."
      }
    }
    let isAcrossNodes = duplicates.allSatisfy { Set($0.compactMap(\.node)).count == $0.count }
    return isAcrossNodes
      ? "All collisions are between different nodes. Include the node's name in each ID." : nil
  }

  private func explain(_ completions: [Operation]) -> Anomaly.Example {
    let shown = completions.prefix(Anomaly.operationLimit)
    let rest = completions.count > shown.count ? [(completions.count - shown.count).counted("more time")] : []
    let cited = (shown.map(\.whereAndWhen) + rest).enumerated(limit: .max)
    return Anomaly.Example(
      "The ID \(completions[0].shortValue) was returned \(completions.count) times: \(cited).",
      operations: shown.reversed().map(\.index))
  }
}

extension Operation {
  fileprivate var id: RawJSON { value ?? RawJSON.null }
}
