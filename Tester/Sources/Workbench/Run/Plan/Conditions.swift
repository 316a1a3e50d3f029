package import EddyCheckers
public import EddyHistory
import EddyNetwork
import EddyTiming
import EddyWire

/// Conditions of a simulated run from start to end, in addition to the faults of the nemesis.
public struct Conditions: Sendable, Equatable {
  /// The longest time for which a host has been up at the start, in days.
  package var longestUptime = 0
  /// The clock skew in milliseconds. At the start, each node's clock is ahead by between 0 and twice this much.
  public var clockSkew = 0
  /// The largest deviation of a clock's speed, in parts per million.
  public var clockDrift = 0
  /// The largest jump of a node's wall clock, in milliseconds; 0 for none. For programs only: Eddy's own nodes read no
  /// wall clock.
  public var clockJump = 0
  package var clockJumpTarget = ClockJumpTarget.all
  /// The number of slow nodes. Each delays a message by up to ``processingDelay``.
  public var slowNodes = 0
  /// The largest processing delay of slow nodes, in milliseconds.
  public var processingDelay = 50

  /// The longest time for which a busy machine does not run a node, in milliseconds; 0 if it always does. Each node
  /// stalls about once a second, mostly for much less. Of Eddy's own nodes only.
  public var longestStall = 0

  /// The largest deviation of a link's latency from the mean, in per cent.
  public var linkSpread = 0

  /// The order in which the threads of a node's programs run.
  package var threadOrder = ThreadOrder.fair
  /// Whether threads also switch, and can be delayed, before they take a lock of the C library.
  package var switchesAtLocks = false
  /// Whether threads are delayed at sites that the seed chooses.
  package var delaysThreads: Bool = false
  /// The IDs of the only sites that delay threads; nil for all.
  package var delaySites: Set<UInt64>?
  /// In milliseconds: the length of every delay instead of a random one, and the length to which longer ones are cut.
  package var delayLength: Double?
  package var longestDelay: Double?
  package var delayProbe: DelayProbe<UInt64>?

  /// The nodes' disks; nil if they have none.
  public var disks: DiskConditions?
  /// Whether a power loss only reboots the host, instead of bringing default disks.
  package var rebootsWithoutDisks: Bool = false

  package var otherTiming: OtherTiming?
  /// A rerun of a self-driven test ends as soon as its assertions and test commands have shown all of these failures.
  package var awaitedFailures: Set<FailureSignature>?
  /// Set in a rerun without some conditions.
  var originalDraws: Draws?

  /// The conditions that take numbers from a generator that they share with something else.
  package struct Draws: Sendable, Equatable {
    package let clocks: Bool
    package let clockJumps: Bool
    package let slowNodes: Int

    /// The size of a removed jump or delay. It still takes its numbers, but is too small to matter.
    package static let negligible: Duration = .nanoseconds(1)
  }

  package var draws: Draws {
    originalDraws
      ?? Draws(clocks: clockSkew > 0 || clockDrift > 0, clockJumps: clockJump > 0, slowNodes: slowNodes)
  }

  /// Creates conditions without offsets, drift, slow nodes, spread or disks.
  public init() {}

  /// Gives the nodes disks, unless they have some.
  mutating func giveDisks() { if disks == nil { disks = DiskConditions() } }

  /// The disks of a run with these options: a wipe or a power loss brings some. Beside power losses, a kill loses nothing.
  package func disks(with options: TestOptions) -> DiskConditions? {
    let areNeeded = Fault.needingDisks.contains(where: options.has) || options.controlNeeds.contains(.disk)
    guard areNeeded, self.disks != nil || !rebootsWithoutDisks else { return self.disks }
    var disks = disks ?? DiskConditions()
    if options.has(.powerLoss) { disks.areKillsHarmless = true }
    return disks
  }
}

/// Whose wall clocks jump, and when.
package enum ClockJumpTarget: String, CaseIterable, Sendable {
  /// Those of all nodes, during the whole run.
  case all
  /// Those of ``TestOptions/servers``, during the faults. The test's own deadlines and timestamps stay reliable.
  case servers
}

/// How the next thread of a node is chosen.
package enum ThreadOrder: CaseIterable, Sendable {
  /// Threads take turns.
  case fair
  /// `--random-schedule`
  case random
  /// `--thread-priorities`
  case priorities
}
