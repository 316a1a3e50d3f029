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
  }

  /// With the names that the programs have used.
  private(set) var sites: [CallSite] = []
  private(set) var visits: [Visit] = []
  private var indices: [CallSite: Int] = [:]

  mutating func add(
    _ call: TrappedCall, of node: Int, at time: Instant, isInSetup: Bool, isOpen: Bool, isAfterCrash: Bool
  ) {
    let index: Int = indices[call.site] ?? sites.count
    if index == sites.count {
      sites.append(call.site)
      indices[call.site] = index
    }
    visits.append(
      Visit(
        site: index, node: node, time: time, disk: call.disk, isInSetup: isInSetup, isOpen: isOpen,
        isAfterCrash: isAfterCrash))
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
