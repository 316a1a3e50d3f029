import EddyHistory
import EddyRun
import EddyText
import EddyTiming
import EddyVirtualKernel

/// A call at which a fault can start.
struct FaultPoint {
  let call: NamedCall
  /// The file or the peer, as the history names it; empty if there is none.
  var object = ""
  /// Tells apart points with the same words. It must be the same in every run.
  var site: UInt64 = 0
  /// Whether the call is on the client's side of a connection.
  var isRequest = false
  var disk: DiskUse = []
  /// The number of the disk's last change before the call.
  var lastChange: Int = 0

  var text: String { object.isEmpty ? call.kind.rawValue : "\(call.kind.rawValue) \(object)" }

  /// Digits do not count, so that numbered files are one point.
  var identity: UInt64 {
    text.utf8.filter { !$0.isDigit }.fnv1a(after: site ^ [].fnv1a())
  }

  /// The same call after another call is another point.
  func key(ofVisitBy thread: VirtualThread) -> UInt64 {
    let identity: UInt64 = identity
    defer { if call.kind != .lock { thread.lastFaultPoint = identity } }
    return identity ^ (thread.lastFaultPoint &* 31)
  }
}

/// The traps of a node, and the visits that each has seen.
struct FaultPoints {
  /// A selected call that is still running.
  struct Pending {
    let thread: VirtualThread
    let traps: [CallTrap]
    let trapped: TrappedCall
    let call: Syscall?
  }

  /// A running call after which a census records a crash point.
  struct OpenPoint {
    let thread: VirtualThread
    let call: TrappedCall
    let request: CensusRequest
  }

  /// A trap that has selected a visit, and whether it stops the thread.
  typealias Hit = (trap: CallTrap, stops: Bool)

  private struct Counts {
    var visits: [UInt64: Int] = [:]
    var selected: Int = 0
  }

  private static let recentLimit: Int = 4
  private static let stepLimit: Int = 200

  var report: (NodeEvent) -> Void = { _ in }
  var pending: [Pending] = []
  var open: [OpenPoint] = []
  var hasCrashPoint: Bool = false
  /// Whether a census has listed a change of permissions or times, which the disk does not count.
  var hasChangedAttributes: Bool = false
  /// More of the ``recent`` calls.
  private(set) var steps: [(call: NamedCall, lastChange: Int)] = []
  private(set) var traps: [CallTrap] = []
  /// The node's last calls on files and sends, without repetitions.
  private(set) var recent: [NamedCall] = []
  private var counts: [CallTrap.Owner: Counts] = [:]
  /// By the inner ID of a process: its last call on a file, and whether it has sent something since.
  private var predecessors: [Int: (file: NamedCall?, hasSent: Bool)] = [:]

  mutating func setTraps(_ traps: [CallTrap]) {
    let owners: [CallTrap.Owner] = traps.map(\.owner)
    // The sites of the test are the same whether or not the setup had traps.
    if !self.traps.contains(where: { owners.contains($0.owner) }) { predecessors = [:] }
    self.traps = traps
    counts = counts.filter { owners.contains($0.key) }
    pending.removeAll { entry in !entry.traps.contains { owners.contains($0.owner) } }
    if traps.isEmpty { open = [] }
  }

  mutating func noteStart() { (recent, steps, predecessors) = ([], [], [:]) }

  /// Counts a visit, and returns the traps that select it.
  mutating func visit(_ point: FaultPoint, key: UInt64, by thread: VirtualThread, at now: Instant) -> (
    TrappedCall, [Hit]
  ) {
    var call = TrappedCall(thread: thread.id, text: point.text, site: follow(point.call, in: thread.process))
    call.disk = point.disk
    var hits: [Hit] = []
    for trap in traps where trap.period.contains(now) {
      let visit: Int = (counts[trap.owner]?.visits[key] ?? 0) + 1
      counts[trap.owner, default: Counts()].visits[key] = visit
      guard trap.selects(call, isRequest: point.isRequest, point: key, visit: visit, at: now) else {
        continue
      }
      let earlier: Int = counts[trap.owner]?.selected ?? 0
      counts[trap.owner]?.selected = earlier + 1
      hits.append((trap, earlier >= trap.passing))
    }
    return (call, hits)
  }

  /// Notes a call that no trap has stopped.
  mutating func noteCall(at point: FaultPoint) {
    guard point.call.kind.isOfFile || point.call.kind == .send else { return }
    if recent.last != point.call { recent = recent.suffix(Self.recentLimit - 1) + [point.call] }
    endStep(lastChange: point.lastChange)
    if steps.count == 2 * Self.stepLimit { steps.removeFirst(Self.stepLimit) }
    steps.append((point.call, point.lastChange))
  }

  /// Drops the last step if it only repeats the one before. The disk makes one change of consecutive writes.
  mutating func endStep(lastChange: Int) {
    guard let last = steps.last, last.lastChange == lastChange, steps.dropLast().last?.call == last.call
    else { return }
    steps.removeLast()
  }

  /// Calls on files follow each other, whatever was sent in between. Otherwise each would be a site several times.
  private mutating func follow(_ call: NamedCall, in process: VirtualProcess) -> CallSite {
    let (file, hasSent) = predecessors[Int(process.innerID)] ?? (nil, false)
    if call.kind.isOfFile || call.kind == .send {
      predecessors[Int(process.innerID)] = call.kind == .send ? (file, true) : (call, false)
    }
    let previous: NamedCall? = hasSent && !call.kind.isOfFile ? NamedCall(.send) : file
    return CallSite(call, following: previous.map { .call($0) } ?? .nothing)
  }
}
