import EddyCheckers
import EddyTiming
import EddyWire
import TesterSupport
import Testing

@testable import EddyRaftLab
@testable import RaftLabTests

/// Compares the checker, which sees only state lines, with the definitions of the rules on whole logs.
@Suite(.threaded) enum NaiveCheckerTests {
  @Suite(.long) struct Long {
    @Test func bothCheckersFindTheSameFirstViolation() {
      var found: [String: Int] = [:]
      for seed in 0..<600 {
        var cluster = SloppyCluster(
          count: 3 + seed % 3, mistake: seed / 3 % 12, random: SeededGenerator(seed: UInt64(seed)))
        var naive = NaiveChecker(nodes: cluster.nodes)
        var lines = cluster.nodes.indices.map { "0 n\($0) \(cluster.nodes[$0].line)" }
        var broken: Set<RaftRule> = []
        var step = 0
        while broken.isEmpty, step < 400 {
          step += 1
          let node = cluster.step()
          guard cluster.nodes[node] != naive.nodes[node] else { continue }
          lines.append("\(step) n\(node) \(cluster.nodes[node].line)")
          broken = naive.check(node, cluster.nodes[node])
        }
        let finding = TraceScript(lines.joined(separator: "\n"), nodes: cluster.nodes.count).violation
        found[finding?.name ?? "none", default: 0] += 1
        let agrees = finding.map {
          broken.map(\.rawValue).contains($0.name) && $0.moment?.time == .zero + .milliseconds(step)
        }
        expectTrue(
          agrees ?? broken.isEmpty,
          "seed \(seed): \(broken), \(finding?.facts ?? []), after \(lines.suffix(8))")
        #expect(cluster.mistake < 10 || broken.isEmpty, "seed \(seed) has no mistake")
      }
      let expected = RaftRule.allCases.filter { $0 != .snapshotWentBack && $0 != .acknowledgedWithoutCommit }
      expectEqual(Set(found.keys), Set(expected.map(\.rawValue) + ["none"]), "\(found)")
    }
  }
}

private struct WholeState: Equatable {
  var role = "follower"
  var term = 0
  var vote: Int?
  /// The term of every entry, even of the entries in the snapshot.
  var log: [Int] = []
  var commit = 0
  var snapshot = 0

  var isLeader: Bool { role == "leader" }

  var line: String {
    let ends = log.indices.filter { $0 >= snapshot && ($0 + 1 == log.count || log[$0] != log[$0 + 1]) }
    return "role=\(role) term=\(term) vote=\(vote.map { "n\($0)" } ?? "-") commit=\(commit) "
      + "snapshot=\(snapshot):\(snapshot > 0 ? log[snapshot - 1] : 0) log="
      + ends.map { "\($0 + 1):\(log[$0])" }.joined(separator: ",")
  }
}

private struct NaiveChecker {
  var nodes: [WholeState]
  var past: [(node: Int, state: WholeState)] = []
  var logs: Set<[Int]> = []
  /// Each committed entry's term, and the term in which it was committed.
  var committed: [(term: Int, during: Int)] = []

  mutating func check(_ node: Int, _ new: WholeState) -> Set<RaftRule> {
    let old = nodes[node]
    nodes[node] = new
    past.append((node, new))
    let sameTerm = past.filter { $0.state.term == new.term }
    let isElection = new.isLeader && !(old.isLeader && old.term == new.term)
    let earlier = committed
    committed += new.log.prefix(new.commit).dropFirst(earlier.count).map { ($0, new.term) }
    func has(_ state: WholeState, _ index: Int) -> Bool {
      index < state.log.count && state.log[index] == committed[index].term
    }
    let rules: [RaftRule: Bool] = [
      .termWentBack: new.term < old.term,
      .twoVotes: Set(sameTerm.filter { $0.node == node }.compactMap(\.state.vote)).count > 1,
      .twoLeaders: Set(sameTerm.filter(\.state.isLeader).map(\.node)).count > 1,
      .leaderWithoutVotes: isElection
        && Set(sameTerm.filter { $0.state.vote == node }.map(\.node) + [node]).count * 2 <= nodes.count,
      .logsDoNotMatch: logs.insert(new.log).inserted
        && (new.log != new.log.sorted() || logs.contains { !Self.match($0, new.log) }),
      .leaderRewroteLog: new.isLeader && !isElection && !new.log.starts(with: old.log),
      .committedWithoutMajority: committed.indices.contains { index in
        nodes.count { has($0, index) } * 2 <= nodes.count
      },
      .leaderLacksCommitted: isElection
        && earlier.indices.contains { earlier[$0].during < new.term && !has(new, $0) },
      .oldTermCommitted: new.isLeader && committed.count > earlier.count && committed.last!.term < new.term
        && nodes.contains { !has($0, committed.count - 1) },
      .appliedDiffers: (0..<min(new.commit, new.log.count)).contains { !has(new, $0) },
    ]
    return Set(rules.filter(\.value).keys)
  }

  /// Whether two logs have the same entries before each term that both contain.
  private static func match(_ a: [Int], _ b: [Int]) -> Bool {
    Set(a).intersection(b).allSatisfy { term in a.prefix { $0 != term } == b.prefix { $0 != term } }
  }
}

/// Raft without messages: in each step, one node looks at another node. It sometimes makes one of ten mistakes.
private struct SloppyCluster {
  private(set) var nodes: [WholeState]
  let mistake: Int
  private var random: SeededGenerator

  init(count: Int, mistake: Int, random: SeededGenerator) {
    (nodes, self.mistake, self.random) = (Array(repeating: WholeState(), count: count), mistake, random)
  }

  /// Returns the node that may have changed.
  mutating func step() -> Int {
    let id = random.below(nodes.count)
    let peer = (id + 1 + random.below(nodes.count - 1)) % nodes.count
    let (other, slip) = (nodes[peer], random.chance(0.5) ? mistake : -1)
    var me = nodes[id]
    defer { nodes[id] = me }
    if random.chance(0.04) {
      (me.role, me.term, me.vote) = ("candidate", me.term + 1, id)
    } else if me.isLeader, random.chance(0.8) {
      lead(&me, slip: slip)
    } else if other.term > me.term || slip == 0 && other.term < me.term {
      (me.role, me.term, me.vote) = ("follower", other.term, nil)
    } else if other.term == me.term, other.isLeader {
      if slip == 1 { me.role = "leader" } else { follow(&me, other, slip: slip) }
    } else if me.role == "candidate" {
      if slip == 2 || nodes.count(where: { $0.term == me.term && $0.vote == id }) * 2 > nodes.count {
        me.role = "leader"
      }
    } else if other.term == me.term, other.role == "candidate", me.vote == nil || slip == 3,
      slip == 4 || (other.log.last ?? 0, other.log.count) >= (me.log.last ?? 0, me.log.count)
    {
      me.vote = peer
    }
    return id
  }

  private mutating func lead(_ me: inout WholeState, slip: Int) {
    if random.chance(0.3) { return me.log.append(me.term) }
    if slip == 5, me.log.count > me.commit { return me.log.removeLast(1) }
    let matches = nodes.map { $0.term == me.term ? zip($0.log, me.log).prefix { $0 == $1 }.count : 0 }
    let index = matches.sorted(by: >)[nodes.count / 2]
    if index > me.commit, me.log[index - 1] == me.term || slip == 6 { me.commit = index }
  }

  private mutating func follow(_ me: inout WholeState, _ leader: WholeState, slip: Int) {
    me.role = "follower"
    if slip == 7 {
      me.commit = max(me.commit, min(leader.commit, me.log.count))
      return
    }
    if slip == 8, me.log.count > me.commit { return me.log.removeLast(1) }
    let match = slip == 9 ? me.log.count : zip(me.log, leader.log).prefix { $0 == $1 }.count
    guard match < leader.log.count, match >= me.commit else { return }
    if random.chance(0.2) { me.snapshot = me.commit }
    me.log = Array(me.log[..<match] + leader.log[match...].prefix(1 + random.below(3)))
    me.commit = max(me.commit, min(leader.commit, me.log.count))
  }
}
