package import EddyHistory
package import EddyTiming
import EddyWire

/// What a call does on its node's simulated disk.
package struct DiskUse: OptionSet, Hashable, Sendable, BitwiseCopyable {
  package let rawValue: UInt8

  package init(rawValue: UInt8) { self.rawValue = rawValue }

  /// Its file is on the disk.
  package static let touches = DiskUse(rawValue: 1)
  /// It waits until data is durable.
  package static let syncs = DiskUse(rawValue: 2)
  /// It needs a new block.
  package static let allocates = DiskUse(rawValue: 4)
  /// The program has finished starting, so it may get a disk error.
  package static let mayFail = DiskUse(rawValue: 8)
  /// It changes a file that is not on the disk.
  package static let misses = DiskUse(rawValue: 16)
}

/// A request that a node report some of its system calls.
package struct CallTrap: Equatable, Sendable {
  package enum Owner: Hashable, Sendable {
    /// A random fault, by its number.
    case fault(Int)
    /// A rule of `--fault`, by its index among the rules.
    case rule(Int)
    /// The nth error of a kind that `--disk-faults` gives the node.
    case diskError(DiskUse, round: Int)
    /// The list of a run's sites.
    case census(isOfSetup: Bool)
    /// The same list. The call has a ``CrashPoint``.
    case crashPoint
  }

  /// Selects the nth visit of a point with `chance / n`, so that rare paths get about as many faults as hot ones.
  package struct Lottery: Equatable, Sendable {
    let chance: Double
    let seed: UInt64
    var prefersRequests: Bool = false
    /// What a call must do to take part.
    var disk: DiskUse = []
    /// From this time on, the next call is selected.
    var deadline: Instant?
  }

  package enum Selection: Equatable, Sendable {
    case matching(CallSite)
    case random(Lottery)
    /// All calls on files, and all sends.
    case sites(CensusRequest)
  }

  package let owner: Owner
  package let node: Int
  package let period: Range<Instant>
  package let selection: Selection
  /// Whether the thread stops before the call. Otherwise it stops after it, before its next call.
  package let stopsBefore: Bool
  /// The number of selected calls that are only reported. Their threads run on, as they do without the trap.
  package let passing: Int
  /// Whether the other threads of the node stop too, so that a crash finds the disk as the call has left it.
  package var haltsNode: Bool = false
  /// The number of the state that a power loss at the call leaves.
  package var state: Int?

  package init(
    _ owner: Owner, node: Int, period: Range<Instant>, _ selection: Selection, stopsBefore: Bool,
    passing: Int = 0
  ) {
    (self.owner, self.node, self.period) = (owner, node, period)
    (self.selection, self.stopsBefore, self.passing) = (selection, stopsBefore, passing)
  }

  /// Whether it may select the exit of a test command, which is no call for other traps and for delays.
  package var watchesExits: Bool {
    if case .matching(let pattern) = selection { pattern.call.kind == .exit } else { listsCommand }
  }

  /// Whether it is the census of the command of `eddy crash`.
  package var listsCommand: Bool {
    if case .sites(let request) = selection { request.isOfCommand } else { false }
  }

  /// Whether the trap selects a visit of a point, counted from 1. Visits of other points do not change the answer.
  package func selects(_ call: TrappedCall, isRequest: Bool, point: UInt64, visit: Int, at now: Instant)
    -> Bool
  {
    let kind: CallKind = call.site.call.kind
    switch selection {
    case .matching(let pattern): return pattern.matches(call.site)
    case .sites(let request):
      return kind.isOfFile || kind == .send || kind == .exit && request.isOfCommand
        || kind == .log && request.hasOutput
    case .random(let lottery):
      // Log lines and locks change nothing that outlasts a crash, or that other nodes see.
      guard kind != .log, kind != .lock, kind != .exit, call.disk.isSuperset(of: lottery.disk) else {
        return false
      }
      var random = SeededGenerator(seed: (lottery.seed ^ point) &+ UInt64(visit))
      let weight: Double = lottery.prefersRequests && !isRequest ? 0.125 : 1
      return random.chance(weight * lottery.chance / Double(visit))
        || lottery.deadline.map { now >= $0 } == true
    }
  }
}

/// A call that a node reports to the owner of a trap.
package struct TrappedCall: Sendable {
  /// The host's ID of the thread, which differs between runs.
  package let thread: Int32
  /// As the history has it, such as `unlink /data/journal`.
  package var text: String
  package var site: CallSite
  package var disk: DiskUse = []
  /// Whether a test command has made the call.
  package var isByTest: Bool = false
  /// Whether another node has connected to this one.
  package var isServing: Bool = false
  /// If the thread has stopped after the call: the node's last calls, and the thread's next one.
  package var recent: [NamedCall] = []
  package var next: NamedCall?
  package var steps: [LastCalls.Step] = []
  package var crashPoint: CrashPoint?

  package init(thread: Int32, text: String, site: CallSite) {
    (self.thread, self.text, self.site) = (thread, text, site)
  }
}

/// What happens to a call before which its thread has stopped.
package enum CallOutcome: Sendable {
  case stall(until: Instant)
  /// It fails with EIO.
  case fail
  /// It finds the disk full.
  case fillDisk(until: Instant)
}
