package import EddyTiming
import EddyWire

/// A family of system calls at which a fault can start, as named in `--fault`.
package enum CallKind: String, CaseIterable, Sendable, BitwiseCopyable {
  case open, write, truncate, fsync, rename, link, unlink, mkdir, connect, send, log, lock
}

/// A request that a node report some of its system calls. It has no references, so it can be sent to the tracer.
package struct CallTrap: Equatable, Sendable {
  package enum Owner: Hashable, Sendable {
    /// A random fault, by its number.
    case fault(Int)
    /// A rule of `--fault`, by its index among the rules.
    case rule(Int)
  }

  package enum Selection: Equatable, Sendable {
    case every(CallKind)
    /// The nth visit of a point is selected with `chance / n`, so that rare paths get about as many faults as hot ones.
    case random(chance: Double, seed: UInt64, prefersRequests: Bool)
  }

  package let owner: Owner
  package let node: Int
  package let period: Range<Instant>
  package let selection: Selection
  /// Whether the thread stops before the call. Otherwise it stops after it, before its next call.
  package let isForStall: Bool

  package init(_ owner: Owner, node: Int, period: Range<Instant>, _ selection: Selection, isForStall: Bool) {
    self.owner = owner
    self.node = node
    self.period = period
    self.selection = selection
    self.isForStall = isForStall
  }

  /// Whether the trap selects a visit of a point, counted from 1. Visits of other points do not change the answer.
  package func selects(_ kind: CallKind, isRequest: Bool, point: UInt64, visit: Int) -> Bool {
    switch selection {
    case .every(let wanted): return kind == wanted
    case .random(let chance, let seed, let prefersRequests):
      // Log lines and locks change nothing that outlasts a crash, or that other nodes see.
      if !isForStall, kind == .log || kind == .lock { return false }
      var random = SeededGenerator(seed: (seed ^ point) &+ UInt64(visit))
      let weight: Double = prefersRequests && !isRequest ? 0.125 : 1
      return random.chance(weight * chance / Double(visit))
    }
  }
}

/// A call that a trap has selected. Its thread does not continue at the same instant.
package struct TrappedCall: Sendable {
  package let owner: CallTrap.Owner
  package let node: Int
  /// The host's ID of the thread, which differs between runs.
  package let thread: Int32
  /// Such as `unlink /data/journal`.
  package let text: String

  package init(_ owner: CallTrap.Owner, node: Int, thread: Int32, text: String) {
    self.owner = owner
    self.node = node
    self.thread = thread
    self.text = text
  }
}
