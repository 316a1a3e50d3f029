import EddyTiming

/// Rule 4: whom a tick of the retransmit timer asks, and when a link counts as silent.
final class Retransmission {
  private static let blindRetriesPerTick = 4
  private static let probesPerTick = 8
  private static let longestProbeInterval = Duration.seconds(1)

  private let options: Gossip.Options
  /// The link from whose timing a new link starts: the hub, or the latest to be heard if this node is the hub.
  var typicalLink: Peer?
  private var lastWave: (size: Int, time: Instant)?
  private var lastProbe: Instant?
  /// The entries that have had time to spread, and those that will count as old next.
  private(set) var oldEntries = VersionVector()
  private var aging = (entries: VersionVector(), since: Instant.zero)

  init(options: Gossip.Options) { self.options = options }

  /// Marks the links whose answers are long overdue, and returns them.
  func markSilentLinks(_ delegation: Delegation, at now: Instant) -> [Peer] {
    let silent = delegation.links.filter { link in
      guard link.health != .silent, let asked = link.questions?.lowerBound else { return false }
      if link === delegation.hub, Watch.hasFailed(link, options, at: now) { return true }
      let isAlive = link.heard.map { $0 > asked || link.timing.roundTrip == nil } ?? false
      return now - asked >= link.timing.patience * (isAlive ? 2 : 1)
    }
    for link in silent { link.health = .silent }
    return silent
  }

  /// The links that get their unconfirmed entries now, with a request to answer.
  func takeDue(_ delegation: Delegation, _ log: GossipLog, at now: Instant) -> [Peer] {
    if now - aging.since >= options.window + .seconds(1) {
      (oldEntries, aging) = (aging.entries, (log.versions, now))
    }
    let untried = delegation.links.filter { !$0.isUsable && $0.questions == nil && $0.hasWork(log) }
    if let typical = typicalLink?.timing {
      for link in untried { link.timing.start(from: typical) }
      for link in delegation.links where link.timing.roundTrip == nil { link.timing.start(from: typical) }
    }
    return overdueLinks(delegation, log, at: now) + takeWave(of: untried, at: now)
      + takeProbes(delegation, at: now)
  }

  private func overdueLinks(_ delegation: Delegation, _ log: GossipLog, at now: Instant) -> [Peer] {
    var blindRetries = 0
    return delegation.links.filter { link in
      guard link.isUsable else { return false }
      guard let first = link.questions?.lowerBound else {
        return link === delegation.hub && link.hasWork(log) && Watch.isOverdue(link, log, options, at: now)
      }
      let last = max(first, link.lastRetry ?? first)
      guard now - last >= max(link.timing.timeout, (last - first) * 2) else { return false }
      // Unless a later message has been answered, this one may wait in a queue, which retries would lengthen.
      if delegation.links.contains(where: { $0.hasEchoed(last + .microseconds(1)) }) { return true }
      blindRetries += 1
      return blindRetries <= Self.blindRetriesPerTick
    }
  }

  /// The new links to ask: four, then sixteen, and so on. One answer from a low rank makes further questions unnecessary.
  private func takeWave(of untried: [Peer], at now: Instant) -> [Peer] {
    guard let timing = untried.first?.timing else {
      lastWave = nil
      return []
    }
    if let lastWave, now - lastWave.time < timing.slack { return [] }
    let wave = Array(untried.prefix(timing.isCongested ? 2 : 4 * (lastWave?.size ?? 1)))
    lastWave = (wave.count, now)
    return wave
  }

  // MARK: Probes

  /// The silent links to probe, those first that have waited longest.
  ///
  /// A hub probes for all its followers. Other nodes probe one link at a time, because many may be doing the same.
  private func takeProbes(_ delegation: Delegation, at now: Instant) -> [Peer] {
    guard !delegation.unreached.isEmpty else { return [] }
    let due: [Peer] = delegation.links.filter { link in
      link.health == .silent && now - link.lastQuestion >= probeInterval(of: link, delegation)
    }.sorted { $0.lastQuestion < $1.lastQuestion }
    guard let first = due.first else { return [] }

    let isInTouch: Bool = delegation.links.contains { $0.isUsable && !$0.timing.isCongested }
    if isInTouch { return Array(due.prefix(delegation.hub == nil ? Self.probesPerTick : 1)) }
    if let lastProbe, now - lastProbe < probeInterval(of: first, delegation) { return [] }
    lastProbe = now
    return [first]
  }

  /// It grows slowly at a hub. At a follower, which only looks for a detour, it doubles until all followers together send
  /// one probe per second.
  private func probeInterval(of link: Peer, _ delegation: Delegation) -> Duration {
    let silence: Duration = link.questions.map { $0.upperBound - $0.lowerBound } ?? .zero
    let backoff: Duration =
      delegation.hub == nil
      ? min(silence / 16, Self.longestProbeInterval)
      : min(silence, Self.longestProbeInterval * (delegation.peers.count * delegation.unreached.count))
    return max(options.maximumRetryInterval, link.timing.patience, backoff)
  }
}
