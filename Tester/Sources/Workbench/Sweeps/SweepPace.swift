import EddyEventLoop
import EddyHistory
package import EddyTiming

/// The real time that the seeds of a sweep take. The seeds of a findings file do not count.
package struct SweepPace {
  var now: () -> Instant = { System.monotonicNow }
  var start: Instant = System.monotonicNow
  /// The end of `--budget`.
  package var deadline: Instant?
  /// The time of the slowest seed that has finished.
  package private(set) var longest: Duration = .zero
  private(set) var count: Int = 0

  var isOutOfTime: Bool { deadline.map { now() >= $0 } ?? false }

  mutating func finishSeed(startedAt time: Instant) {
    longest = max(longest, now() - time)
    count += 1
  }

  /// The seeds of a swarm differ in length, and a busy machine can stall a short seed.
  func suggestsHang(_ time: Duration) -> Bool {
    time.nanoseconds > max(longest.nanoseconds * 5, 2_000_000_000)
  }

  /// Such as `about 3 min left`; nil while it is too early to tell.
  func timeLeft(for seeds: Int) -> String? {
    let elapsed: Double = now().inSeconds - start.inSeconds
    guard count > 0, seeds > 0, elapsed >= 1 else { return nil }
    let limit: Double = deadline.map { $0.inSeconds - now().inSeconds } ?? 1e15
    let seconds: Int = max(1, Int(min(elapsed / Double(count) * Double(seeds), limit)))
    let (size, unit): (Int, String) = seconds < 90 ? (1, "s") : seconds < 7200 ? (60, "min") : (3600, "h")
    return "about \((seconds + size / 2) / size) \(unit) left"
  }
}
