import EddyHistory
import EddyTiming
import EddyWire

/// Places the errors of `--disk-faults fail` and `full` at the calls of programs.
///
/// Each node gets about one error of each kind per round, however often it writes. A lottery chooses the call, so that a busy
/// log does not draw all errors away from a rare checkpoint.
struct DiskErrors {
  private struct Series {
    let node: Int
    let kind: DiskUse
    var random: SeededGenerator
    var round: Int = 0
    var trap: CallTrap?

    mutating func beginRound(at start: Instant) {
      round += 1
      let wait: Duration = DiskErrors.roundLength * (0.4 + 0.6 * random.unit())
      let lottery = CallTrap.Lottery(
        chance: DiskErrors.chance, seed: random.next(), disk: [kind, .mayFail], deadline: start + wait)
      trap = CallTrap(
        .diskError(kind, round: round), node: node, period: start..<Instant(nanoseconds: .max),
        .random(lottery),
        stopsBefore: true)
    }
  }

  private static let roundLength: Duration = .seconds(5)
  /// With a higher chance, the calls of the first request would get nearly all errors.
  private static let chance: Double = 0.1

  private var series: [Series] = []

  init() {}

  init(_ conditions: DiskConditions, _ options: TestOptions, start: Instant) {
    var random = SeededGenerator(seed: options.randomSeed, stream: .diskErrors)
    for node in options.nodes.indices {
      for (kind, isWanted) in [
        (DiskUse.syncs, conditions.syncsFail), (.allocates, conditions.faults.contains(.full)),
      ] {
        var one = Series(node: node, kind: kind, random: random.split())
        one.beginRound(at: start)
        if isWanted { series.append(one) }
      }
    }
  }

  var traps: [CallTrap] { series.compactMap(\.trap) }

  /// Nil if another thread has got the error of this round.
  mutating func take(_ owner: CallTrap.Owner, on node: Int, at now: Instant) -> CallOutcome? {
    guard let index = series.firstIndex(where: { $0.node == node && $0.trap?.owner == owner }),
      let start = series[index].trap?.period.lowerBound
    else { return nil }
    let end: Instant =
      now + .nanoseconds(1 + series[index].random.below(DiskConditions.longestFullness.nanoseconds))
    series[index].beginRound(at: max(start + Self.roundLength, end))
    return series[index].kind == .syncs ? .fail : .fillDisk(until: end)
  }
}
