import EddyHistory
import EddyTiming

// Timestamps that count from an unknown start do not tell their unit. That matters only to checkers that measure time.

extension AdaptedChecker {
  /// The result, which names the assumed unit. It is unknown if that unit is implausible and another gives another verdict.
  func checkingTimeUnit(_ result: CheckResult, of history: History) -> CheckResult {
    guard let unit = history.source.assumedTimeUnit, history.hasTimes, timeUse != .never,
      timeUse == .always || !history.indices.contains(where: { history.outline(of: $0).isFinal })
    else { return result }
    for other in Self.likelierUnits(than: unit, of: history)
    where self.result(of: Self.history(history, readAs: other, insteadOf: unit)).validity != result.validity {
      return CheckResult(
        .unknown,
        reason: "the verdict depends on whether \"time\" counts \(unit.name) or \(other.name). "
          + "Specify the unit, as in --time-unit \(other.rawValue).")
    }
    var result = result
    result.coverage.append("timestamps read as \(unit.name)")
    result.anomalies = result.anomalies.map {
      timeUse == .always || $0.category.needsFinalReads
        ? $0.remarking(
          "Eddy read the timestamps as \(unit.name). If they have another unit, specify --time-unit.") : $0
    }
    return result
  }

  /// The units that fit better, judging by how long the successful operations take.
  private static func likelierUnits(than unit: TimeUnit, of history: History) -> [TimeUnit] {
    let latencies = history.spans.compactMap { span in
      span.outcome == .ok ? span.end.map { ($0 - span.start).nanoseconds } : nil
    }.sorted()
    guard !latencies.isEmpty else { return [] }
    return switch unit {
    // Even among blocking acquires, the releases are quick.
    case .seconds where latencies[latencies.count / 4] > 1_000_000_000: [.milliseconds]
    case .nanoseconds where latencies[latencies.count / 2] < 20_000: [.milliseconds, .microseconds, .seconds]
    default: []
    }
  }

  private static func history(_ history: History, readAs other: TimeUnit, insteadOf unit: TimeUnit) -> History
  {
    var scaled = History()
    for var entry in history {
      let time = Int128(entry.time.nanoseconds) * Int128(other.inNanoseconds) / Int128(unit.inNanoseconds)
      entry.time = Instant(nanoseconds: Int(min(time, 1 << 60)))
      scaled.append(entry)
    }
    return scaled
  }
}
