import EddyNode
import EddyTiming

/// Reads the shards of unreachable nodes from `seq-kv` while clients read the counter.
///
/// A node can store an add and die before it has told another node. Nobody notices that in a quiet cluster, so a read there
/// starts a roll call, which finds the unreachable nodes. Without reads nothing is sent.
final class CounterCatchUp {
  /// The time after a read for which unreachable nodes are looked up. A roll call needs a part of it.
  private static let interest = Duration.seconds(5)
  private static let checkInterval = Duration.milliseconds(500)
  /// The first and the longest time between two reads of the same shards, in windows.
  private static let interval = (first: 1, longest: 3)

  private let gossip: Gossip
  private let shard: CounterShard
  private let totals: ShardTotals
  private let window: Duration

  private var lastRead = Instant.zero
  private var isChecking = false
  /// The number of reads of shards that have no reply yet, or 1 while the write before them has none.
  private var outstanding = 0
  /// The nodes whose shards were read last, and the time at which they are read again.
  private var fetched: (nodes: [Int], next: Instant) = ([], .zero)
  private var backoff = Backoff()

  init(gossip: Gossip, shard: CounterShard, totals: ShardTotals, window: Duration) {
    (self.gossip, self.shard, self.totals) = (gossip, shard, totals)
    self.window = max(window, .seconds(1))
  }

  /// Notes that a client has read the counter.
  func noteRead(on node: Node) {
    guard node.cluster.count > 1 else { return }
    lastRead = node.now
    gossip.callRollIfQuiet(on: node)
    if !isChecking { check(on: node) }
  }

  private func check(on node: Node) {
    isChecking = node.now - lastRead <= Self.interest
    guard isChecking else { return }
    node.after(Self.checkInterval) { [unowned self] in check(on: $0) }
    let unreached: [Int] = gossip.star.contacts.filter(\.isSilent).map(\.index)
    if !Set(unreached).isSubset(of: fetched.nodes) {
      backoff.reset()
      fetched.next = .zero
    }
    fetched.nodes = unreached
    guard !unreached.isEmpty, outstanding == 0, fetched.next <= node.now else { return }
    fetched.next =
      node.now + backoff.next(timeout: window * Self.interval.first, longest: window * Self.interval.longest)
    outstanding = 1
    shard.synchronize(on: node) { [unowned self] node in
      outstanding = unreached.count
      for peer in unreached { fetchShard(of: peer, on: node) }
    }
  }

  /// Reads a shard, and spreads its state if that is newer than the known one.
  private func fetchShard(of peer: Int, on node: Node) {
    CounterShard.store.read(CounterShard.key(of: node.cluster[peer]), attempts: 1, on: node) {
      [unowned self] result, node in
      outstanding -= 1
      guard case .success(let value?) = result, let state = CounterShard.State(value),
        totals.isNews(state, of: peer)
      else { return }
      gossip.publish(ShardTotals.entry(state, of: peer), on: node)
    }
  }
}
