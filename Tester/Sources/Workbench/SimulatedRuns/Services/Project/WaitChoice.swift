import EddyHistory
import EddyTiming

/// Chooses the waits that may explain a failure. Most waits are those of idle servers, pools and long polls.
struct WaitChoice {
  /// A shorter wait may be a request in progress.
  private static let shortest: Duration = .seconds(1)
  /// A wait without a timeout that lasts so long is suspect in any service.
  private static let long: Duration = .seconds(5)

  private let now: Instant
  private let waits: [Wait]
  /// For each wait to which unanswered requests lead from the failed program, the number of those requests.
  private var depths: [Int: Int] = [:]

  /// - Parameters:
  ///   - command: Nil if the node's own program has failed.
  ///   - start: When the failed program started.
  ///   - isStuck: Whether it has failed by not ending or by being unhealthy.
  init(_ all: [Wait], at now: Instant, node: Int, command: Int?, start: Instant, isStuck: Bool) {
    self.now = now
    var seen: Set<[String]> = []
    waits = all.filter { (wait: Wait) -> Bool in
      let state: Wait.State = wait.state
      guard wait.abandonedAfter ?? (now - state.since) >= Self.shortest else { return false }
      // A server that reads from a client is idle, unless that keeps it from accepting others.
      guard !state.isServer || state.need == .room || wait.isBlocked && state.backlog > 0 else {
        return false
      }
      // Several threads may poll one connection.
      return state.need == .lock || seen.insert(wait.addresses + ["\(state.node)"]).inserted
    }
    var level: [Int] = waits.indices.filter { [waits] (index: Int) -> Bool in
      let wait: Wait = waits[index]
      guard wait.state.node == node else { return false }
      guard let time = wait.abandonedAfter else {
        return isStuck && wait.state.command == command && (wait.isPending || wait.isBlocked)
      }
      // A program that gave up long ago has got over it.
      return wait.state.since >= start && now - (wait.state.since + time) <= time
    }
    var depth: Int = 0
    while !level.isEmpty {
      for index in level { depths[index] = depth }
      let callers: [Wait] = level.map { waits[$0] }.filter { !$0.isHalfOpen }
      level = waits.indices.filter { depths[$0] == nil && callers.contains(where: waits[$0].mayDelay) }
      depth += 1
    }
  }

  /// The most telling wait, which stands for those like it. A second one only if it is as telling.
  var result: [Wait] {
    let ranked: [(wait: Wait, rank: [Int])] = waits.indices.compactMap { (index: Int) in
      rank(of: index).map { (waits[index], $0) }
    }
    let best: [Int]? = ranked.map(\.rank).max { $0.lexicographicallyPrecedes($1) }
    var chosen: [Wait] = []
    for wait in ranked.filter({ $0.rank == best }).map(\.wait).sorted(by: { $0.state.since < $1.state.since })
    {
      if let index = chosen.firstIndex(where: wait.isLike) {
        chosen[index].count += 1
      } else {
        chosen.append(wait)
      }
    }
    return Array(chosen.prefix(2))
  }

  /// Nil for a wait that healthy programs have too.
  private func rank(of index: Int) -> [Int]? {
    let wait: Wait = waits[index]
    let isEndless: Bool = wait.state.manner == .blocked(timeout: nil)
    let order: [Int] = [depths[index] ?? -1, isEndless ? 1 : 0, wait.isPending ? 1 : 0]
    if wait.abandonedAfter != nil { return depths[index] == nil ? nil : [2] + order }
    if wait.isHalfOpen, wait.isBlocked || wait.isPending { return [4] + order }
    if depths[index] != nil { return [3] + order }
    // In an event loop, a subscription looks like an idle connection of a pool.
    if wait.isHalfOpen {
      return [depths.keys.contains { waits[$0].state.peer == wait.state.node } ? 3 : 1] + order
    }
    return isEndless && wait.isPending && now - wait.state.since >= Self.long ? [0] + order : nil
  }
}

extension Wait {
  fileprivate var isBlocked: Bool { if case .blocked = state.manner { true } else { false } }
  fileprivate var abandonedAfter: Duration? {
    if case .abandoned(let time) = state.manner { time } else { nil }
  }

  /// Whether it is the peer's turn.
  fileprivate var isPending: Bool { state.need != .data || state.isServer }

  /// An event loop serves a request whatever it was waiting for before, but a blocked thread may be the one that is needed.
  fileprivate func mayDelay(_ caller: Wait) -> Bool {
    guard state.node == caller.state.peer, state.command == nil, isPending, abandonedAfter == nil,
      caller.state.need != .lock, [.open, .unaccepted].contains(caller.state.peerState)
    else { return false }
    return isBlocked || state.since >= caller.state.since
  }

  fileprivate func isLike(_ other: Wait) -> Bool {
    (state.node, state.peer, state.port, state.need, file)
      == (other.state.node, other.state.peer, other.state.port, other.state.need, other.file)
  }
}
