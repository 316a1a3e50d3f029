import EddyNode
import EddyTiming

/// A graceful stop: the node stays until a peer that is not stopping has all of its entries.
struct HandOver {
  /// The entries that the node had when it was stopped; empty if all were forgotten.
  let versions: VersionVector
  /// By peer: the first stamp after the stop. An older echo may be from a process that has exited since.
  let stamps: [Instant]

  /// The two peers that a tick asks: those that have waited longest for a message.
  func nextPeers(_ delegation: Delegation) -> ArraySlice<Peer> {
    delegation.ranked.sorted { $0.lastSent ?? .zero < $1.lastSent ?? .zero }.prefix(2)
  }
}

extension Gossip {
  /// The bytes up to which a node at the end of its input sends its whole log.
  private static let longLog = 4 << 20

  private var confirmed: VersionVector {
    delegation.ranked.filter { !$0.isLeaving }.reduce(into: VersionVector()) { $0.merge($1.has) }
  }

  /// Whether the node was stopped with an acknowledged entry that no staying peer is known to have.
  var holdsLastCopy: Bool {
    guard let handOver else { return false }
    return log.runs(beyond: confirmed).contains { run in
      let origin = log.index(of: run.origin)
      let isAcknowledged = origin != local.origin || run.first < replicas?.confirmed[origin] ?? .max
      return !run.isForgotten && run.first < handOver.versions[origin] && isAcknowledged
    }
  }

  func stop(on node: Node) {
    // Even a node with nothing to hand over must say `leaving`, or a peer could leave its entries to it.
    let versions = log.keptCount > 0 ? log.versions : VersionVector()
    handOver = HandOver(versions: versions, stamps: delegation.peers.map { $0.nextStamp(at: node.now) })
    guard log.keptCount > 0 else { return }
    journal?.store(log, on: node)

    // There may be no time for slices, so three peers get the unconfirmed entries in one message. A node that gets no answers
    // cannot know who has restarted, and sends its whole log unless that is long.
    func doubt(_ peer: Peer) -> Int { peer.health == .silent ? 2 : peer.isLeaving ? 1 : 0 }
    let heirs = delegation.ranked.sorted { doubt($0) < doubt($1) }.prefix(3)
    let limit: Int = node.awaitsAnswers ? Outflow.unasked : Self.longLog
    let isLong: Bool = log.length(of: log.ranges(beyond: VersionVector()), within: limit) == nil
    for peer in heirs {
      let known: VersionVector =
        !isLong ? VersionVector() : peer.isUsable && !node.awaitsAnswers ? peer.has : confirmed
      var message: GossipMessage = state([.ask, .urgent], for: peer, on: node)
      message.entries = log.runs(beyond: known)
      peer.outflow.presume(log.versions)
      send(message, to: peer, on: node)
    }
    for link in delegation.links where !heirs.contains(where: { $0 === link }) {
      send([.ask, .urgent], to: link, on: node)
    }
  }

  /// Whether a staying peer has confirmed the entries, or the whole cluster is stopping.
  var isHandedOver: Bool {
    guard let handOver, handOver.versions != VersionVector() else { return true }
    let answered = delegation.ranked.filter { $0.hasEchoed(handOver.stamps[$0.index]) }
    return answered.count(where: \.isLeaving) == delegation.ranked.count
      || answered.contains { !$0.isLeaving && $0.has.covers(handOver.versions) }
  }
}
