package import EddyHistory
import EddyTiming
import EddyWire

/// What the nemesis knows of the nodes' disks.
package struct DiskProbe {
  /// The mean time of a sync.
  let latency: Duration
  /// What a loss of power would meet on a node's disk now.
  let activity: (_ node: Int) -> DiskActivity

  package init(latency: Duration, activity: @escaping (_ node: Int) -> DiskActivity) {
    (self.latency, self.activity) = (latency, activity)
  }
}

/// Chooses the instant and the victims of a random loss of power by what the disks do.
///
/// A sync takes about a millisecond, so a loss at a random instant almost never tears one. Half of the losses wait for a
/// sync. Most losses prefer nodes that have something to lose; not all, because a node may also forget what it has never
/// written.
struct PowerLossAim {
  /// A server that syncs by the clock mostly does so once a second.
  private static let longestWait = Duration.seconds(1)
  /// The most looks at the disks for one loss, so that fast disks cost no more than slow ones.
  private static let mostLooks = 2_500

  private let count: Int
  /// The nodes that may be hit, in the order of preference among equals.
  private let candidates: [Int]
  private let waitsForSync: Bool
  private let prefersUnsynced: Bool

  /// - Parameter count: The number of victims.
  init(_ count: Int, of candidates: [Int], _ random: inout SeededGenerator) {
    (self.count, self.candidates) = (count, candidates)
    waitsForSync = random.chance(0.5)
    prefersUnsynced = random.chance(0.5) || waitsForSync
  }

  /// When to look at the disks again; nil if the power is to fail now.
  ///
  /// - Parameters:
  ///   - start: The time for which the loss was drawn.
  ///   - latest: The time by which it must have come.
  ///   - target: The only node that may be hit; nil for any.
  func nextLook(at now: Instant, since start: Instant, latest: Instant, _ disks: DiskProbe?, target: Int?)
    -> Instant?
  {
    guard waitsForSync, let disks, disks.latency > .zero else { return nil }
    // No sync is shorter than half of the mean.
    let step = max(disks.latency * 2 / 5, .nanoseconds(1))
    let deadline = min(latest, start + min(Self.longestWait, step * Self.mostLooks))
    let nodes = target.map { [$0] } ?? candidates
    guard now < deadline, nodes.allSatisfy({ disks.activity($0).syncEnd == nil }) else { return nil }
    return min(now + step, deadline)
  }

  /// The nodes that lose their power now, in ascending order.
  func victims(_ disks: DiskProbe?, target: Int?) -> [Int] {
    if let target { return [target] }
    guard prefersUnsynced, let disks else { return candidates.prefix(count).sorted() }
    let ranks = candidates.map(disks.activity).map { $0.syncEnd != nil ? 0 : $0.hasUnsynced ? 1 : 2 }
    let order = candidates.indices.sorted { (ranks[$0], $0) < (ranks[$1], $1) }
    return order.prefix(count).map { candidates[$0] }.sorted()
  }
}
