import EddyNode
import EddyTiming

/// A graceful stop: the node stays until a peer that is not stopping has all of its entries.
extension Gossip {
  struct HandOver {
    /// The entries that the node had when it was stopped.
    let versions: VersionVector
    /// An older acknowledgement may be from a process that has exited since.
    let since: Instant
    /// The first messages carry entries of any length. At the end of its input, the node cannot answer a fetch.
    var isFirstAttempt = true
  }

  /// The number of peers that are asked at a time, beside the neighbours.
  private static let handOverFanOut = 2
  private static let longLog = 4 << 20

  func stop(on node: Node) {
    guard log.revision > 0 else { return }
    journal?.store(log, on: node)
    handOver = HandOver(versions: log.offered, since: local.takeStamp(at: node.now).instant)
    // A neighbour may be down without this node knowing, so others get all entries too. Of a long log, they get only
    // what no peer has acknowledged.
    let neighbours = children + [tree.parent].compactMap(\.self)
    let others = staying.filter { !neighbours.contains($0) }.prefix(Self.handOverFanOut)
    let acknowledged = staying.reduce(into: VersionVector()) { $0.merge(peers[$1].progress.acknowledged) }
    for peer in neighbours + others { peers[peer].progress.resetToAcknowledged() }
    for peer in others where peers[peer].progress.entries(of: log, within: Self.longLog) == nil {
      peers[peer].progress.assumeDelivered(acknowledged)
    }
    carryOut(
      (neighbours + others).map { send(.probe, to: $0, at: node.now) }, on: node
    )
    handOver?.isFirstAttempt = false
  }

  /// Whether a staying peer has confirmed the entries, or the whole cluster is stopping.
  func isHandedOver(at now: Instant) -> Bool {
    guard let handOver else { return true }
    let answered = tree.peersByRank.filter { detector.hasProved($0, sentSince: handOver.since) }
    // The others have probably exited already, and the disk has everything.
    if answered.isEmpty, journal != nil, now - handOver.since > .milliseconds(1500) { return true }
    return answered.count { peers[$0].isLeaving } == peers.count - 1
      || answered.contains {
        !peers[$0].isLeaving
          && (peers[$0].progress.acknowledged.covers(handOver.versions) || hasEverything($0))
      }
  }

  /// Asks the peers that have waited longest for a question.
  func continueHandOver(at now: Instant) -> [Directive] {
    guard handOver != nil else { return [] }
    let asked = tree.peersByRank.map { (time: peers[$0].questions.lastAsked ?? .zero, peer: $0) }
    return asked.sorted { $0 < $1 }.prefix(Self.handOverFanOut).map {
      send(.probe, to: $0.peer, at: now)
    }
  }

  /// The peers that are not known to be stopping, the responsive ones first.
  private var staying: [Int] {
    let all = tree.peersByRank.filter { !peers[$0].isLeaving }
    return all.filter { !peers[$0].questions.isSilent } + all.filter { peers[$0].questions.isSilent }
  }
}
