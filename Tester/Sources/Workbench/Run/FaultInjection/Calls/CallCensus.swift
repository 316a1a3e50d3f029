import EddyTiming

/// The calls that programs have made in a run, in order. A swarm finds its sites in them.
package struct CallCensus: Sendable {
  struct Visit: Sendable {
    /// The index in ``CallCensus/sites``.
    let site: Int
    let node: Int
    let time: Instant
    let disk: DiskUse
    let isInSetup: Bool
    /// Whether a fault may start here. Other calls only count for the numbers of later ones.
    let isOpen: Bool
    /// Whether the node has restarted.
    let isAfterCrash: Bool
    /// The number of calls since the last message that any node has sent.
    let placeInRequest: Int
    /// The number of states that a power loss after the call can leave, if the census counts them.
    var stateCount: Int = 0
  }

  package struct Point: Sendable {
    /// The index in ``CallCensus/visits``.
    let visit: Int
    let time: Instant
    package let crash: CrashPoint
    package let kind: CallKind
    /// The number of calls so far whose effects are not on the disk: messages, and changes of other files.
    let effectCount: Int
  }

  /// With the names that the programs have used.
  package private(set) var sites: [CallSite] = []
  private(set) var visits: [Visit] = []
  package private(set) var points: [Point] = []
  /// The calls of the test that change files which are not on a simulated disk.
  package private(set) var callsOffDisk: [NamedCall] = []
  private var effectCount: Int = 0
  /// By thread.
  private var lastVisits: [Int32: Int] = [:]
  private var indices: [CallSite: Int] = [:]

  /// Why the saved states cannot be trusted; nil if they can.
  package var inexactness: String? {
    guard points.contains(where: \.crash.isInexact) else { return nil }
    return
      "Eddy cannot follow each change of the files. Their names must be UTF-8 and differ by more than Unicode "
      + "normalization, and the host needs free space."
  }

  /// The number of calls that change files.
  package var changeCount: Int { visits.count { sites[$0.site].call.kind.isOfFile } }

  mutating func add(
    _ call: TrappedCall, of node: Int, at time: Instant, isInSetup: Bool, isOpen: Bool, isAfterCrash: Bool
  ) {
    let index: Int = indices[call.site] ?? sites.count
    if index == sites.count {
      sites.append(call.site)
      indices[call.site] = index
    }
    let kind: CallKind = call.site.call.kind
    let isOffDisk: Bool = call.disk.contains(.misses) && !isInSetup
    if isOffDisk { callsOffDisk.append(call.site.call) }
    if isOffDisk || kind == .send { effectCount += 1 }
    let place: Int = visits.last.map { sites[$0.site].call.kind == .send ? 0 : $0.placeInRequest + 1 } ?? 0
    lastVisits[call.thread] = visits.count
    visits.append(
      Visit(
        site: index, node: node, time: time, disk: call.disk, isInSetup: isInSetup, isOpen: isOpen,
        isAfterCrash: isAfterCrash, placeInRequest: place))
  }

  func isLastCallInSetup(of call: TrappedCall) -> Bool {
    lastVisits[call.thread].map { visits[$0].isInSetup } ?? false
  }

  /// Adds a crash point at the last call of a thread.
  mutating func add(_ crash: CrashPoint, at call: TrappedCall, time: Instant) {
    guard let visit = lastVisits[call.thread] else { preconditionFailure("the census has listed the call") }
    guard crash.stateCount == 0 else {
      visits[visit].stateCount = crash.stateCount
      return
    }
    points.append(
      Point(visit: visit, time: time, crash: crash, kind: call.site.call.kind, effectCount: effectCount))
  }

  /// Without the services that the test has added with `eddy-ctl`, which a plan cannot name.
  func limited(to nodeCount: Int) -> CallCensus {
    var census: CallCensus = self
    census.visits.removeAll { $0.node >= nodeCount }
    return census
  }

  /// The number that `on PATTERN#N in NODE` must have to select a visit. O(sites + visits).
  func ordinal(ofVisit index: Int, among pattern: CallSite) -> Int {
    let (own, isMatch): (Visit, [Bool]) = (visits[index], sites.map(pattern.matches))
    return visits[...index].count { $0.node == own.node && $0.isInSetup == own.isInSetup && isMatch[$0.site] }
  }
}
