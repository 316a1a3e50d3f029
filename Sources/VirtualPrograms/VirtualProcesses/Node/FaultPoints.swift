import EddyRun
import EddyTiming
import EddyVirtualKernel

/// A call at which a fault can start.
struct FaultPoint {
  let kind: CallKind
  /// The file or the peer; empty if there is none.
  var object = ""
  /// Tells apart points with the same words. It must be the same in every run.
  var site: UInt64 = 0
  /// Whether the call is on the client's side of a connection.
  var isRequest = false

  var text: String { object.isEmpty ? kind.rawValue : "\(kind.rawValue) \(object)" }

  /// Digits do not count, so that numbered files are one point.
  var identity: UInt64 {
    var hash: UInt64 = site ^ 0xCBF2_9CE4_8422_2325
    for byte in text.utf8 where byte < UInt8(ascii: "0") || byte > UInt8(ascii: "9") {
      hash = (hash ^ UInt64(byte)) &* 0x100_0000_01B3
    }
    return hash
  }
}

/// The traps of a node, and the visits that each has seen.
struct FaultPoints {
  /// A selected call that is still running.
  struct Pending {
    let thread: VirtualThread
    let owners: [CallTrap.Owner]
    let point: FaultPoint
    let call: Syscall?
  }

  var report: (NodeEvent) -> Void = { _ in }
  var pending: [Pending] = []
  private(set) var traps: [CallTrap] = []
  private var visits: [CallTrap.Owner: [UInt64: Int]] = [:]

  mutating func setTraps(_ traps: [CallTrap]) {
    self.traps = traps
    let owners: [CallTrap.Owner] = traps.map(\.owner)
    visits = visits.filter { owners.contains($0.key) }
    pending.removeAll { entry in !entry.owners.contains { owners.contains($0) } }
  }

  /// Counts a visit, and returns the traps that select it. The same call after another call is another point.
  mutating func visit(_ point: FaultPoint, by thread: VirtualThread, at now: Instant) -> [CallTrap] {
    let identity = point.identity
    let key: UInt64 = identity ^ (thread.lastFaultPoint &* 31)
    if point.kind != .lock { thread.lastFaultPoint = identity }
    var selecting: [CallTrap] = []
    for trap in traps where trap.period.contains(now) {
      let count: Int = (visits[trap.owner]?[key] ?? 0) + 1
      visits[trap.owner, default: [:]][key] = count
      if trap.selects(point.kind, isRequest: point.isRequest, point: key, visit: count) {
        selecting.append(trap)
      }
    }
    return selecting
  }
}
