import EddyTiming

/// The nodes that the tree does not reach, and when this node probes each of them.
///
/// The first probe of a node leaves at once, because an update may be waiting for it. Repeated probes back off, and a node
/// sends only a few of them per retry interval. So neither a
/// dead node nor an overloaded network attracts more and more traffic.
struct Search {
  /// A node that is searched for.
  private struct Target {
    let peer: Int
    /// The start of the backoff.
    var since: Instant
    /// Whether the node has not been probed since then.
    var isFresh = true
    /// Whether the next probe skips the backoff.
    var isHastened = false
  }

  /// A probe that is due.
  private struct Probe {
    /// The index of its target.
    let index: Int
    let lastAsked: Instant
    let isFirst: Bool
  }

  /// What the schedule needs to know about a target.
  struct Contact {
    let questions: PeerQuestions
    let timeout: Duration
  }

  /// The place from which a node searches.
  enum Place {
    /// Below a root. Each member of a tree probes rarely, because all of them do.
    case member
    case root
    /// At the root of half of the cluster or less. This node is probably the one that is cut off.
    case minorityRoot
  }

  /// The longest interval between two probes of a node by a root. Maelstrom's final reads come 10 s after a partition.
  private static let longestRootInterval = Duration.seconds(4)
  /// The time for which the root of a minority does not back off. Maelstrom's partitions last at most this long.
  private static let minorityHaste = Duration.seconds(20)
  /// After that it probes one node every other retry interval, so that it notices a heal soon, but no node more often than this.
  private static let shortestMinorityInterval = Duration.seconds(2)
  /// The number of first probes that all members of a tree together send per tick, at most.
  private static let probesPerTick = 2048

  private let options: Gossip.Options
  private let nodeCount: Int
  /// Ascending by node.
  private var targets: [Target] = []
  private var lastPaced: Instant?

  init(options: Gossip.Options, nodeCount: Int) { (self.options, self.nodeCount) = (options, nodeCount) }

  var isEmpty: Bool { targets.isEmpty }
  var count: Int { targets.count }

  /// Replaces the nodes to search for. Nodes that were targets before keep their backoff.
  ///
  /// - Parameter peers: Ascending.
  mutating func setTargets(_ peers: [Int], at now: Instant) {
    guard !peers.elementsEqual(targets.lazy.map(\.peer)) else { return }
    let known = Dictionary(uniqueKeysWithValues: targets.map { ($0.peer, $0) })
    targets = peers.map { known[$0] ?? Target(peer: $0, since: now) }
  }

  /// Lets the next probe of each node skip the backoff, because a new update waits for it.
  mutating func hasten() { for index in targets.indices { targets[index].isHastened = true } }

  /// The nodes to probe now. `isFirst` is false for the repetition of a probe that got no answer. O(targets).
  ///
  /// - Parameter contact: The state of a target; nil if it has all entries of this node.
  mutating func takeProbes(
    at now: Instant, from place: Place, contact: (Int) -> Contact?
  ) -> [(peer: Int, isFirst: Bool)] {
    let due = targets.enumerated().compactMap { index, target in
      contact(target.peer).flatMap { plan(target, index, $0, from: place, at: now) }
    }
    let limit = max(1, Self.probesPerTick / nodeCount) * (place == .member ? 1 : 16)
    let probes =
      due.filter(\.isFirst).prefix(limit) + takePaced(among: due.filter { !$0.isFirst }, from: place, at: now)
    for probe in probes {
      targets[probe.index].isHastened = false
      if probe.isFirst { (targets[probe.index].isFresh, targets[probe.index].since) = (false, now) }
    }
    return probes.map { (targets[$0.index].peer, $0.isFirst) }
  }

  /// The probe that is due for a target; nil if none is.
  private func plan(_ target: Target, _ index: Int, _ contact: Contact, from place: Place, at now: Instant)
    -> Probe?
  {
    guard let lastAsked = contact.questions.lastAsked else {
      return Probe(index: index, lastAsked: .zero, isFirst: true)
    }
    let isAnswered = contact.questions.openSince == nil
    let pause =
      switch (isAnswered, target.isFresh) {
      case (true, true): Duration.zero
      // A node that answers gets new entries about as often as a child does.
      case (true, false): min(options.window, options.maximumRetryInterval)
      case (false, true): contact.timeout
      case (false, false) where target.isHastened: max(contact.timeout, Self.shortestMinorityInterval / 2)
      case (false, false): max(contact.timeout, interval(after: now - target.since, from: place))
      }
    guard now - lastAsked >= pause else { return nil }
    return Probe(index: index, lastAsked: lastAsked, isFirst: isAnswered || target.isFresh)
  }

  /// Chooses the nodes that have waited longest, at most once per retry interval or window.
  private mutating func takePaced(
    among due: [Probe], from place: Place, at now: Instant
  ) -> [Probe] {
    guard let first = due.first else { return [] }
    let isRelaxed = place == .minorityRoot && now - targets[first.index].since >= Self.minorityHaste
    // Nobody expects an update sooner than a window, so a long window allows a slower pace.
    let pace = max(options.maximumRetryInterval * (isRelaxed ? 2 : 1), min(options.window, .seconds(1)))
    if let lastPaced, now - lastPaced < pace { return [] }
    lastPaced = now
    let oldest = due.sorted { ($0.lastAsked, $0.index) < ($1.lastAsked, $1.index) }
    // At first the silence may come from a full queue. Later, more probes at a time find a single healed link sooner.
    let isLasting = now - targets[oldest[0].index].since > Self.longestRootInterval
    return Array(oldest.prefix(isLasting ? max(1, due.count / 8) : 1))
  }

  /// The time between two probes of a node that has been silent for so long.
  private func interval(after silence: Duration, from place: Place) -> Duration {
    switch place {
    case .minorityRoot where silence < Self.minorityHaste: return options.maximumRetryInterval
    case .minorityRoot: return Self.shortestMinorityInterval
    case .root:
      return max(options.maximumRetryInterval, min(silence / 4, Self.longestRootInterval))
    case .member:
      // All members together send a dead node less than one probe per second.
      let longest = max(.seconds(6), .milliseconds(1500) * (nodeCount - 5))
      return max(.seconds(1), min(silence * Ratio(3, 4), longest))
    }
  }
}
