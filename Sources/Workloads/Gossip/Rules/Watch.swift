import EddyTiming

/// Rule 3: a node stays responsible for what it has delegated, because the delegate may fail before it has passed entries on.
///
/// A delegate says `pending` while it has work. That promises another round, even without new entries, so a missing round shows
/// a fault. The last round is not `pending`, and after it the cluster is silent.
enum Watch {
  /// Whether this node has work that the peer may have delegated. Silent links do not count: they are listed as `unreached`.
  static func isPending(toward peer: Peer, _ delegation: Delegation, _ log: GossipLog) -> Bool {
    delegation.links.contains { link in
      link.health != .silent && (link.place.isDescendant || !peer.place.isAncestor) && link.hasWork(log)
    }
  }

  /// Whether a promised round is so late that waiting for the answer to a question would only delay all entries.
  static func hasFailed(_ hub: Peer, _ options: Gossip.Options, at now: Instant) -> Bool {
    hub.timing.isSteady && !hub.timing.isFast && hub.hasPromisedRound
      && lateness(of: hub, at: now) >= hub.timing.tolerance + options.tick
  }

  /// Whether a hub that has work should have confirmed a batch, or have sent a round, by now.
  static func isOverdue(_ hub: Peer, _ log: GossipLog, _ options: Gossip.Options, at now: Instant) -> Bool {
    let batch: Instant = hub.outflow.oldestUnconfirmed ?? now
    if now - batch >= hub.lead(options) + hub.timing.tolerance { return true }
    // An idle hub owes nothing before it gets the batch.
    return (hub.isPending || !hub.lacks(log)) && lateness(of: hub, at: now) >= hub.timing.tolerance
  }

  private static func lateness(of hub: Peer, at now: Instant) -> Duration {
    guard let heard = hub.heard else { return .zero }
    // A hub that leaves this node to another one sends it no rounds, and has to be asked.
    let pause = hub.hasPromisedRound ? FlushSchedule.quietPause : FlushSchedule.quietPause / 2
    return now - max(hub.nextRound?.arrival ?? heard, heard + pause)
  }
}
