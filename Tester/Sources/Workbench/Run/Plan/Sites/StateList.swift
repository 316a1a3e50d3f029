import EddyHistory
import EddyTiming

/// A crash that leaves one saved state.
package struct StateTrial: Sendable {
  /// The index among the crash points of the recorded run.
  package let point: Int
  package let state: SavedState
  package let output: BlobID
  /// The number of the call among those that the fault's rule counts.
  package let ordinal: Int
}

/// The distinct states that crashes of a single program can leave, in the order in which a sweep checks them.
///
/// Two states are the same if they have the same files, and the program had said the same. The list goes through the kinds of
/// state in rounds, so that a sweep that ends early has seen each kind.
struct StateList {
  struct Entry {
    /// The indices of the site, and of the crash point.
    let site: Int
    let point: Int
    let state: SavedState
  }

  private struct Identity: Hashable {
    let snapshot, output: BlobID
    let effectCount: Int
  }

  private struct Kind: Hashable {
    let site: Int
    let isEntering: Bool
    let number: Int
    /// A rare step, such as a compaction, has the same calls as a common one, but more of them.
    let placeInRequest: Int
  }

  private(set) var entries: [Entry] = []
  /// The number of entries in the first round, without those of a first start.
  private(set) var firstRoundCount: Int = 0

  /// - Parameters:
  ///   - isOfCommand: If so, kills come first, which are the easiest to explain, and the order is otherwise that of time.
  ///   - isIncluded: Whether a state may be checked, given its site and its crash point.
  init(
    of list: SiteList, isOfCommand: Bool, where isIncluded: (SiteList.Site, CrashPoint, SavedState) -> Bool
  ) {
    let census: CallCensus = list.census
    var sites: [Int: Int] = [:]
    for (index, site) in list.sites.enumerated() { for visit in site.visits { sites[visit] = index } }
    // A step of a command that changes only the times of files, as `touch` does, makes all later states new.
    var touches: [Int] = [0]
    for (earlier, later) in zip(census.points, census.points.dropFirst()) {
      let (old, new): (SavedState?, SavedState?) = (earlier.crash.states.first, later.crash.states.first)
      let isTouch: Bool = isOfCommand && old?.snapshot == new?.snapshot && old?.times != new?.times
      touches.append(touches[touches.count - 1] + (isTouch ? 1 : 0))
    }
    var known: Set<Identity> = []
    var kinds: [Kind: [Entry]] = [:]
    // A kill is the simplest way to reach a state.
    for isKill in [true, false] {
      for (index, point) in census.points.enumerated() {
        guard let site = sites[point.visit] else { continue }
        for state in point.crash.states
        where (state.number == SavedState.everything) == isKill
          && isIncluded(list.sites[site], point.crash, state)
        {
          let identity = Identity(
            snapshot: state.snapshot, output: point.crash.output,
            effectCount: point.effectCount + touches[index])
          guard known.insert(identity).inserted else { continue }
          let kind = Kind(
            site: site, isEntering: point.crash.isEntering, number: state.number,
            placeInRequest: census.visits[point.visit].placeInRequest)
          kinds[kind, default: []].append(Entry(site: site, point: index, state: state))
        }
      }
    }
    // Each site of a store gets a kill and a power loss, even if another site leads to the same state.
    for (site, own) in list.sites.enumerated() where !isOfCommand {
      let visit: Int? = list.lateVisit(of: own)
      guard let index = census.points.lastIndex(where: { $0.visit == visit && !$0.crash.isEntering }) else {
        continue
      }
      for number in [SavedState.everything, SavedState.nothing]
      where !kinds.keys.contains(where: { $0.site == site && !$0.isEntering && $0.number == number }) {
        // A point lists only distinct states.
        guard var state = census.points[index].crash.states.last(where: { $0.number <= number }) else {
          continue
        }
        state.number = number
        guard isIncluded(own, census.points[index].crash, state) else { continue }
        let kind = Kind(site: site, isEntering: false, number: number, placeInRequest: 0)
        kinds[kind] = [Entry(site: site, point: index, state: state)]
      }
    }
    let order: [(key: Kind, value: [Entry])] = kinds.sorted {
      ($0.key.site, $0.value.count, $0.value[0].point, $0.key.number)
        < ($1.key.site, $1.value.count, $1.value[0].point, $1.key.number)
    }
    var ranked: [(rank: [Int], entry: Entry)] = []
    // Kills, plain power losses and torn ones take turns.
    var turns: [Int: Int] = [:]
    for (kind, own) in order {
      let isInSetup: Bool = list.sites[kind.site].key.isInSetup
      let fault: Int = min(kind.number, SavedState.nothing + 1)
      turns[fault, default: 0] += 1
      if !isInSetup { firstRoundCount += 1 }
      // Early in a run there is little to lose.
      for (round, entry) in own.reversed().enumerated() {
        let rank: [Int] = [round, isInSetup ? 1 : 0, turns[fault, default: 0], fault]
        ranked.append((isOfCommand ? [fault, entry.point, kind.number] : rank, entry))
      }
    }
    entries = ranked.sorted { $0.rank.lexicographicallyPrecedes($1.rank) }.map(\.entry)
  }
}
