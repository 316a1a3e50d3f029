import EddyHistory
import EddyWire

/// The faults that one seed of a swarm concentrates on.
///
/// A kind of fault is active for half of the time, so with many kinds nothing would succeed. Kinds also hide each other: a
/// restart refreshes a stale token, and ends a deadlock.
struct Scenario: Sendable {
  /// Consecutive seeds take the possible rows in turn, and then again those with a greater weight.
  static let table: [Scenario] = [
    Scenario(weight: 1, if: [.ownLoad], [.kill, .partition], every: [1, 2, 4]),
    Scenario(weight: 2, if: [.ownLoad], [.powerLoss], every: [0.5, 1, 2], .anotherFault),
    Scenario(weight: 2, if: [.calls], [.stall], atCalls: [0.15, 0.3], .locks),
    Scenario(weight: 1, if: [.ownLoad], [.reset, .split, .close], every: [1, 2]),
    Scenario(weight: 2, if: [.calls], [.kill], every: [0.5, 1], atCalls: [0.15, 0.3]),
    Scenario(weight: 1, if: [.ownLoad], [.loss, .cut], every: [1, 2], .clockJumps),
    Scenario(weight: 1, if: [.ownLoad], [.stop, .dns], every: [0.5, 1]),
    Scenario(weight: 2, if: [.ownLoad], [.wipe], every: [2, 4], .anotherFault),
    Scenario(weight: 1, if: [.pausableServers], .longPause),
    Scenario(weight: 3, if: [.ownLoad, .longRun], [.pause], every: [15, 20], atCalls: [0.15], .longFaults),
    Scenario(weight: 2, if: [.calls], [.partition, .kill], every: [3, 4], atCalls: [0.15, 0.3]),
    Scenario(weight: 1, if: [.ownLoad], [.pause], every: [1, 4, 4], .anotherFault),
    Scenario(weight: 1, if: [.calls], [.stall, .split], atCalls: [0.15, 0.3]),
    Scenario(weight: 1, if: [.calls], [.stop, .kill], every: [1, 2], atCalls: [0.15]),
    Scenario(weight: 1, if: [.calls], [.powerLoss], every: [1, 2], atCalls: [0.15, 0.3]),
    Scenario(weight: 1, if: [.ownLoad], [.close, .cut], every: [1, 2], .anotherFault),
    Scenario(weight: 1, if: [.ownLoad, .longRun], [.partition], every: [15, 30], .longFaults),
    Scenario(weight: 1, if: [.ownLoad], [.partition], every: [0.5, 1, 2], .anotherFault),
    Scenario(weight: 1, if: [.calls], .locks),
    Scenario(weight: 1, if: [.longRun, .backend(.kill)], .outage(.kill)),
    Scenario(weight: 1, if: [.longRun, .backend(.partition)], .outage(.partition)),
    Scenario(weight: 1, if: [.ownLoad], [.kill, .partition, .dns], every: [1, 2, 4]),

    Scenario(weight: 6, if: [.hardened, .disks], .script { $0.crashAllAtOnce(hasDisks: true, &$1) }),
    Scenario(weight: 6, if: [.hardened, .stateless], .script { $0.crashAllAtOnce(hasDisks: false, &$1) }),
    Scenario(weight: 2, if: [.hardened, .majority, .disks], .script { $0.wipeBesideStaleNodes(&$1) }),
    Scenario(
      weight: 3, if: [.hardened, .gossip, .disks, .freeLength], .script { $0.rebootAcrossPartition(&$1) }),
    Scenario(
      weight: 3, if: [.hardened, .replicaAck, .disks, .freeLength], .script { $0.restartWhileIsolated(&$1) }),
    Scenario(
      weight: 2, if: [.hardened, .gossip, .disks, .freeLoad], .script { $0.catchUpOverNarrowLinks(&$1) }),
    Scenario(
      weight: 1, if: [.hardened, .gossip, .disks, .freeLoad], .script { $0.killSenderOfBacklog(&$1) }),
    Scenario(weight: 1, if: [.hardened, .majority, .freeLoad], .script { $0.rebootHundredsOfTimes(&$1) }),
  ]

  /// The seeds of a Maelstrom workload are short, so most of them try a random set of faults.
  static let anyFaults = Scenario(weight: 24, if: [], .anyFaults)

  /// What a row requires of the test and of the given flags. See `Swarm.meets`.
  enum Need: Sendable {
    /// The programs generate the load.
    case ownLoad
    /// Faults may start at system calls.
    case calls
    /// Eddy's own nodes, at least three, with faults that the swarm chooses.
    case hardened
    case gossip, majority, replicaAck, disks
    /// The nodes keep their data in a service, or have none.
    case stateless
    /// The swarm may choose the time limit; the interval of faults too; or the time limit, the nodes and their traffic.
    case freeLength, longRun, freeLoad
    /// All servers can be paused, and a test command can run afterwards.
    case pausableServers
    /// The fault can hit a service that a server depends on.
    case backend(Fault)
  }

  enum Extra: Sendable {
    /// Each kind of fault has a chance.
    case anyFaults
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
    /// A sequence of faults that random ones rarely form.
    case script(@Sendable (inout SimulationPlan, inout SeededGenerator) -> Void)
  }

  let weight: Int
  let needs: [Need]
  let faults: [Fault]
  /// The choices for `--nemesis-interval`, in seconds.
  let intervals: [Double]
  /// The choices for `--at-calls`. With a high chance, faults would start only at the first calls of a request.
  let callChances: [Double]
  let extra: Extra?

  var isScript: Bool { if case .script? = extra { true } else { false } }

  private init(
    weight: Int, if needs: [Need], _ faults: [Fault], every intervals: [Double] = [1],
    atCalls: [Double] = [0],
    _ extra: Extra? = nil
  ) {
    assert(weight > 0 && !intervals.isEmpty && !atCalls.isEmpty, "a scenario needs a turn, and choices")
    self.weight = weight
    self.needs = needs
    self.faults = faults
    self.intervals = intervals
    callChances = atCalls
    self.extra = extra
  }

  private init(weight: Int, if needs: [Need], _ extra: Extra) {
    self.init(weight: weight, if: needs, [], extra)
  }

  /// It has no other fault, which could exceed what the project may lose.
  static func failover(_ turn: Int) -> Scenario { Scenario(weight: 1, if: [], .failover(turn: turn)) }

  /// The rows, each as often as its weight says.
  ///
  /// - Parameters:
  ///   - filler: A scenario whose turns are spread evenly between those of the rows.
  ///   - failovers: The number of turns at failover, which take every second place.
  static func cycle(of rows: [Scenario], filler: Scenario?, failovers: Int) -> [Scenario] {
    var turns: [Scenario] = []
    for round in 0..<(rows.map(\.weight).max() ?? 0) { turns += rows.filter { $0.weight > round } }
    var cycle: [Scenario] = filler.map { Array(repeating: $0, count: $0.weight) } ?? []
    let length: Int = cycle.count + turns.count
    for (index, turn) in turns.enumerated() { cycle.insert(turn, at: (index + 1) * length / turns.count - 1) }
    for turn in 0..<failovers { cycle.insert(failover(turn), at: min(2 * turn + 1, cycle.count)) }
    assert(!cycle.isEmpty, "a scenario without faults is always possible")
    return cycle
  }
}
