import EddyRun
import EddyTiming
import EddyVerdicts
import EddyVirtualKernel
import EddyWire

/// Decides which threads of a node are delayed, and for how long.
///
/// A **short** delay lasts up to 4 ms, and hits every visit of a chosen site in the code. A **long** one lasts up to 128 ms
/// or `--max-delay`, and hits a single visit of any site. It has an ID of its own.
///
/// **Invariant.** A visit that delays no thread leaves the run unchanged, and a delay that is left out still uses up the budget.
/// So a rerun with only the sites that came first is the same run up to the next site, and a bisection can find the sites that
/// matter.
final class ThreadDelays {
  enum Kind: UInt64, CaseIterable {
    /// An instruction, or a place at which CPython may switch threads.
    case code
    /// A call on a file, a socket or a lock, or a log line.
    case call
    case start
    /// The end of a wait for another thread or a descriptor, and that of a wait whose time has run out.
    case wakeup, timeout

    /// Whether a test may sleep to wait for it. There are few such visits, and the delay must outlast the sleep.
    var racesWithSleeps: Bool { self == .start || self == .timeout }
  }

  struct Delay {
    let length: Duration
    /// Whether the run has asked for its description.
    let isDescribed: Bool
  }

  /// Calls take no virtual time, so without a limit, any number of them would fit into the shortest delay.
  private static let callsPerDelay: Int = 256
  /// A thread that spins may wait for something else than the delayed thread.
  private static let longestPause: Duration = .milliseconds(4)
  /// The IDs of long delays have this bit, which those of sites in the code lack.
  private static let longMark: UInt64 = 1 << 48

  let selection: SiteSelection
  let report: (NodeEvent) -> Void
  var budget: DelayBudget
  /// Nil without `--delay-threads`.
  private(set) var instructions: InstructionSites?
  private(set) var python: PythonSites?
  private let plan: DelayPlan
  private let salt: UInt64
  private let mayStall: Bool
  /// Nil while faults are off.
  private var longDelaysStart: Instant?
  private var firstLongDelay: Instant?
  private var visitCounts: [UInt64: Int] = [:]
  private var delayCounts: [UInt64: Int] = [:]
  private var codeVisitCount: Int = 0
  private var longCount: Int = 0
  private var lastDelayEnd: Instant = .zero
  private var callsDuringDelay: (count: Int, time: Instant) = (0, .zero)

  init(
    _ selection: SiteSelection, _ plan: DelayPlan, node: Int, seed: UInt64,
    report: @escaping (NodeEvent) -> Void
  ) {
    (self.selection, self.plan, self.report) = (selection, plan, report)
    budget = DelayBudget(limit: plan.longest ?? .zero)
    salt = RandomStream.stalls.seed(from: seed)
    mayStall = plan.nodes.contains(node)
    guard plan.hasCodeSites else { return }
    instructions = InstructionSites(of: self, seed: seed)
    python = PythonSites(of: self, salt: salt)
  }

  /// Like other faults, long delays spare the setup and the final checks.
  func allowLongDelays(_ areAllowed: Bool, at now: Instant) {
    if areAllowed, firstLongDelay == nil { firstLongDelay = now + plan.quietTime }
    longDelaysStart = areAllowed && mayStall ? firstLongDelay : nil
  }

  /// Whether visits of a kind can lead to a long delay.
  func wants(_ kind: Kind, at now: Instant) -> Bool {
    guard let start = longDelaysStart, start <= now else { return false }
    return selection.longKinds.contains(kind) || kind == .call && plan.needsCalls
  }

  // MARK: Visits

  /// - Parameter point: Tells apart the places of a kind, so that rare ones get about as many delays as hot ones.
  func visit(_ kind: Kind, point: UInt64, at now: Instant) -> Delay? {
    guard wants(kind, at: now) else { return nil }
    let key: UInt64 = salt ^ point &* 0x9E37_79B9_7F4A_7C15 &+ kind.rawValue
    visitCounts[key, default: 0] += 1
    let visit: Int = visitCounts[key, default: 0]
    // A program has hundreds of sites in its code, which would use up the budget at their first visits.
    if kind == .code { codeVisitCount += 1 }
    let rank = Double(kind == .code ? codeVisitCount : visit)
    var random = SeededGenerator(seed: key ^ UInt64(visit) << 40)
    let site: UInt64 = Self.longMark | random.next() >> 16
    let lengths: [Duration] = (0..<(kind.racesWithSleeps ? 2 : 1)).map { _ in
      DelayBudget.longDelay(scale: random.next(), jitter: random.next())
    }
    let chance: Double = (plan.chance ?? selection.chance) * Double(lengths.count) / rank.squareRoot()
    let isChosen: Bool = random.chance(chance)
    // Calls are so many that they would use up the budget before the first thread starts.
    let share: Double = kind.racesWithSleeps ? 0.6 : kind == .call ? 0.05 : 0.25
    let length: Duration = budget.lengthen(lengths.reduce(.zero, max), share: share, draw: random.unit())
    let isDrawn: Bool = isChosen && longCount < plan.longLimit && budget.admitLongDelay(length, at: now)
    if isDrawn { longCount += 1 }
    // The budget may differ in a rerun, but the ID already says that this visit had a delay.
    guard plan.keptSites?.contains(site) ?? isDrawn else { return nil }
    return begin(length, at: site, now)
  }

  /// - Parameters:
  ///   - site: Its ID, which is the same on all nodes.
  ///   - key: Gives the site other lengths in each process.
  ///   - number: The number of the visit.
  func visit(code site: UInt64, key: UInt64, number: Int, at now: Instant) -> Delay? {
    var ofSite = SeededGenerator(seed: key)
    var ofVisit = SeededGenerator(seed: key ^ UInt64(number + 1) << 40)
    // Half of the sites hold all threads equally long, for races that need many threads in the same place.
    let scale: UInt64 = ofSite.chance(0.5) ? ofSite.next() : ofVisit.next()
    let length: Duration = budget.takeDelay(scale: scale, jitter: ofVisit.next(), at: now)
    if let long = visit(.code, point: site, at: now) { return long }
    return plan.keptSites?.contains(site) ?? true ? begin(length, at: site, now) : nil
  }

  private func begin(_ drawn: Duration, at site: UInt64, _ now: Instant) -> Delay? {
    delayCounts[site, default: 0] += 1
    let count: Int = delayCounts[site, default: 0]
    if count == 1 { report(NodeEvent(.delayed(site: site, isLong: site & Self.longMark != 0))) }
    let probe = plan.probe?.site == site ? plan.probe : nil
    guard count <= probe?.count ?? .max else { return nil }
    let wanted: Duration = plan.length ?? drawn
    let length: Duration = min(wanted, plan.longest ?? wanted)
    lastDelayEnd = max(lastDelayEnd, now + length)
    return Delay(length: length, isDescribed: count == probe?.count)
  }

  // MARK: Threads that wait for a delayed thread

  func isDelaying(at now: Instant) -> Bool { lastDelayEnd > now }

  /// Returns how long a spinning thread must sleep, if a thread is delayed. A yield would not let that delay end.
  func pauseInSpinWait(at now: Instant) -> Duration? {
    guard isDelaying(at: now) else { return nil }
    budget.spend(on: .spinProbe)
    return min(lastDelayEnd - now, Self.longestPause)
  }

  /// The same for a thread that is about to make a call, in a loop that may wait for a delayed thread.
  func pauseBeforeCall(at now: Instant) -> Duration? {
    guard isDelaying(at: now) else { return nil }
    callsDuringDelay = (callsDuringDelay.time == now ? callsDuringDelay.count + 1 : 1, now)
    return callsDuringDelay.count > Self.callsPerDelay ? pauseInSpinWait(at: now) : nil
  }
}
