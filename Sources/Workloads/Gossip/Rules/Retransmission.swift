import EddyTiming

/// Rule 4: whom a tick of the retransmit timer asks, and when a link counts as silent.
final class Retransmission {
  private static let blindRetriesPerTick = 4
  private static let probesPerTick = 8
  private static let longestProbeInterval = Duration.seconds(1)

  private var lastWave: (size: Int, time: Instant)?
  private var lastProbe: Instant?
  /// The entries that have had time to spread, and those that will count as old next.
  private(set) var oldEntries = VersionVector()
  private var aging = (entries: VersionVector(), since: Instant.zero)

  /// Marks the links whose answers are long overdue, and returns them.
  func markSilentLinks(_ delegation: Delegation, _ pacing: Pacing, at now: Instant) -> [Peer] {
    let silent = delegation.links.filter { link in
      guard link.health != .silent, let asked = link.questions?.lowerBound else { return false }
      if link === delegation.hub, Watch.hasFailed(link, pacing, at: now) { return true }
      let isAlive = link.heard.map { $0 > asked || link.roundTrips == nil } ?? false
      return now - asked >= pacing.patience * (isAlive ? 2 : 1)
    }
    for link in silent { link.health = .silent }
    return silent
  }

  /// The links that get their unconfirmed entries now, with a request to answer.
  func takeDue(_ delegation: Delegation, _ log: GossipLog, _ pacing: Pacing, at now: Instant) -> [Peer] {
    if now - aging.since >= pacing.options.window + .seconds(1) {
      (oldEntries, aging) = (aging.entries, (log.versions, now))
    }
    var blindRetries = 0
    let overdue = delegation.links.filter { link in
      guard link.isUsable else { return false }
      guard let first = link.questions?.lowerBound else {
        return link === delegation.hub && link.hasWork(log) && Watch.isOverdue(link, log, pacing, at: now)
      }
      let last = max(first, link.lastRetry ?? first)
      guard now - last >= max(pacing.timeout, (last - first) * 2) else { return false }
      // Unless a later message has been answered, this one may wait in a queue, which retries would lengthen.
      if pacing.latestEcho ?? last > last { return true }
      blindRetries += 1
      return blindRetries <= Self.blindRetriesPerTick
    }
    let untried = delegation.links.filter { !$0.isUsable && $0.questions == nil && $0.hasWork(log) }
    return overdue + takeWave(of: untried, pacing, at: now) + takeProbes(delegation, pacing, at: now)
  }

  /// The new links to ask: four, then sixteen, and so on. One answer from a low rank makes further questions unnecessary.
  private func takeWave(of untried: [Peer], _ pacing: Pacing, at now: Instant) -> [Peer] {
    if untried.isEmpty { lastWave = nil }
    guard !untried.isEmpty, lastWave.map({ now - $0.time >= pacing.slack }) ?? true else { return [] }
    let wave = Array(untried.prefix(pacing.isCongested ? 2 : 4 * (lastWave?.size ?? 1)))
    lastWave = (wave.count, now)
    return wave
  }

  /// The silent links to probe. The longer a link has been silent, the longer the pause.
  private func takeProbes(_ delegation: Delegation, _ pacing: Pacing, at now: Instant) -> [Peer] {
    let shortestPause = max(pacing.options.maximumRetryInterval, pacing.patience)
    func pause(since asked: Instant) -> Duration {
      max(shortestPause, min((now - asked) / 16, Self.longestProbeInterval))
    }
    var due: [(link: Peer, asked: ClosedRange<Instant>)] = []
    for link in delegation.links where link.health == .silent {
      guard let asked = link.questions else { continue }
      if now - asked.upperBound >= pause(since: asked.lowerBound) { due.append((link, asked)) }
    }
    due.sort { $0.asked.upperBound < $1.asked.upperBound }
    guard let (link, asked) = due.first else { return [] }
    if delegation.hub == nil, !pacing.isCongested, delegation.links.contains(where: \.isUsable) {
      return due.prefix(Self.probesPerTick).map(\.link)
    }
    // Many nodes may be doing the same: all links of a hub, or all nodes of an overloaded network.
    let share = min((now - asked.lowerBound) / 2, Self.longestProbeInterval * delegation.peers.count)
    let wait = max(pause(since: asked.lowerBound), delegation.hub == nil ? .zero : share)
    // A link whose silence has doubled need not wait its turn: it may be the only way to a peer, and have lost a message.
    let doubled = due.first { now - $0.asked.upperBound >= $0.asked.upperBound - $0.asked.lowerBound }
    let early: Peer? = delegation.hub == nil || pacing.isCongested ? nil : doubled?.link
    if early == nil, let lastProbe, now - lastProbe < wait { return [] }
    lastProbe = now
    return [early ?? link]
  }
}
