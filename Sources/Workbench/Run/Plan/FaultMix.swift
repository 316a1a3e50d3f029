import EddyHistory

/// The faults that one seed of a self-driven swarm concentrates on.
///
/// A kind of fault is active for half of the time, so with many kinds nothing would succeed. Kinds also hide each other: a
/// restart refreshes a stale token, and ends a deadlock.
struct FaultMix: Sendable {
  /// Consecutive seeds take the rows in turn, and then again those with a greater weight.
  static let table: [FaultMix] = [
    FaultMix(weight: 1, [.kill, .partition], every: [1, 2, 4]),
    FaultMix(weight: 2, [.powerLoss], every: [0.5, 1, 2], .anotherFault),
    FaultMix(weight: 2, [.stall], every: [1], atCalls: [0.15, 0.3], .locks),
    FaultMix(weight: 1, [.reset, .split, .close], every: [1, 2]),
    FaultMix(weight: 2, [.kill], every: [0.5, 1], atCalls: [0.15, 0.3]),
    FaultMix(weight: 1, [.loss, .cut], every: [1, 2], .clockJumps),
    FaultMix(weight: 1, [.stop, .dns], every: [0.5, 1]),
    FaultMix(weight: 2, [.wipe], every: [2, 4], .anotherFault),
    FaultMix(weight: 1, [], every: [1], .longPause),
    FaultMix(weight: 3, [.pause], every: [15, 20], atCalls: [0.15], .longFaults),
    FaultMix(weight: 2, [.partition, .kill], every: [3, 4], atCalls: [0.15, 0.3]),
    FaultMix(weight: 1, [.pause], every: [1, 4, 4], .anotherFault),
    FaultMix(weight: 1, [.stall, .split], every: [1], atCalls: [0.15, 0.3]),
    FaultMix(weight: 1, [.stop, .kill], every: [1, 2], atCalls: [0.15]),
    FaultMix(weight: 1, [.powerLoss], every: [1, 2], atCalls: [0.15, 0.3]),
    FaultMix(weight: 1, [.close, .cut], every: [1, 2], .anotherFault),
    FaultMix(weight: 1, [.partition], every: [15, 30], .longFaults),
    FaultMix(weight: 1, [.partition], every: [0.5, 1, 2], .anotherFault),
    FaultMix(weight: 1, [], every: [1], .locks),
    FaultMix(weight: 1, [], every: [1], .outage(.kill)),
    FaultMix(weight: 1, [], every: [1], .outage(.partition)),
    FaultMix(weight: 1, [.kill, .partition, .dns], every: [1, 2, 4]),
  ]

  enum Extra: Sendable {
    /// Half of the seeds add a kind of fault at random, so that any pair can occur.
    case anotherFault
    /// Threads switch at free locks.
    case locks
    case clockJumps
    /// An hour passes.
    case longPause
    /// The run is long enough for faults that outlast a lease or a session.
    case longFaults
    /// A backend is down or cut off for long enough to exhaust its clients' retries, and TCP's.
    case outage(Fault)
    /// Services that the project may lose stay down or cut off. The turn selects them.
    case failover(turn: Int)
  }

  let weight: Int
  let faults: [Fault]
  /// The choices for `--nemesis-interval`, in seconds.
  let intervals: [Double]
  /// The choices for `--at-calls`. With a high chance, faults would start only at the first calls of a request.
  let callChances: [Double]
  let extra: Extra?

  private init(
    weight: Int, _ faults: [Fault], every intervals: [Double], atCalls: [Double] = [0], _ extra: Extra? = nil
  ) {
    self.weight = weight
    self.faults = faults
    self.intervals = intervals
    callChances = atCalls
    self.extra = extra
  }

  /// The rows that can take effect, each as often as its weight says. The row without a fault is always among them.
  ///
  /// - Parameter failovers: The number of turns at failover, which take every second place.
  static func cycle(failovers: Int = 0, where isPossible: (FaultMix) -> Bool) -> [FaultMix] {
    let rows: [FaultMix] = table.filter(isPossible)
    let rounds: Int = rows.map(\.weight).max() ?? 0
    var cycle: [FaultMix] = []
    for round in 0..<rounds { cycle += rows.filter { $0.weight > round } }
    for turn in 0..<failovers { cycle.insert(failover(turn), at: min(2 * turn + 1, cycle.count)) }
    return cycle
  }

  /// It has no other fault, which could exceed what the project may lose.
  static func failover(_ turn: Int) -> FaultMix { FaultMix(weight: 1, [], every: [1], .failover(turn: turn)) }
}
