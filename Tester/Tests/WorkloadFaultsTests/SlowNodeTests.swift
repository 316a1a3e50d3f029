import EddyHistory
import EddyNode
import EddyRun
import EddyTiming
import TesterSupport
import Testing

@testable import EddySimulatedRuns
@testable import EddySimulation
@testable import WorkloadsTests

/// Compares what the clients of healthy nodes see while other nodes are slow, stopping or dead.
///
/// n0 begins as the Raft leader, the gossip hub and the kafka owner. n4 has no special role.
@Suite(.threaded) struct SlowNodeTests {
  enum Trouble: Sendable {
    case healthy, dead, stopping
    /// Each message from a peer is so many milliseconds late.
    case lagging(Int)
    /// Each message to a peer is so many milliseconds late.
    case slowOutput(Int)
    /// A round trip to a peer takes so many milliseconds longer, half in each direction.
    case distant(Int)
    /// All input is late by a random time of up to so many milliseconds, as with `--slow-nodes`.
    case overloaded(Int)

    var delay: Duration {
      switch self {
      case .lagging(let time), .slowOutput(let time), .distant(let time), .overloaded(let time):
        .milliseconds(time)
      default: .zero
      }
    }

    var delaysOutput: Bool {
      switch self {
      case .slowOutput, .distant: true
      default: false
      }
    }
  }

  @Test(arguments: [("lin-kv", .lagging(600)), ("kafka", .stopping)] as [(Subject, Trouble)])
  func `an ordinary node delays replies no more than a dead one`(subject: Subject, trouble: Trouble) throws {
    let replies = try Scene(subject, trouble, of: 4).replies()
    let dead = try Scene(subject, .dead, of: 4).replies()
    expectEqual(replies.failures, 0)
    // Unlike a dead node, a running one has requests of its own, which share the batches.
    let healthy = try Scene(subject, .healthy, of: 4).replies()
    // A kafka node whose records reach the owner late stores them itself, and so competes with it.
    let margin = Scene.roundTrip * (subject.name == "kafka" && trouble.delaysOutput ? 5 : 1)
    expectAtMost(replies.median, max(dead.median, healthy.median) + margin)
    expectAtMost(replies.longest, max(dead.longest, healthy.longest) + margin)
  }

  @Test(arguments: ["broadcast"] as [Subject], [Trouble.distant(1200)])
  func `two nodes delay updates no more than two dead ones`(subject: Subject, trouble: Trouble) throws {
    let dead = try Scene(subject, .dead, of: 3, 4).longestSpread()
    let spread = try Scene(subject, trouble, of: 3, 4).longestSpread()
    expectAtMost(spread, dead + Scene.pollInterval)
  }

  @Test(arguments: 1...4) func `a stopping leader does not hand over to a slow follower`(follower: Int) throws
  {
    let scene = try Scene("lin-kv", .lagging(150), of: follower)
    scene.beginTrouble()
    try scene.subject.add(0, at: 0, scene.cluster)
    scene.cluster.advance(by: .seconds(5))
    scene.cluster.stop(0)
    scene.cluster.advance(by: .seconds(1))
    let start = scene.cluster.now
    try scene.subject.add(1, at: follower % 4 + 1, scene.cluster)
    expectAtMost(scene.cluster.now - start, Scene.roundTrip * 3)
  }
}

/// A cluster in which some nodes get into trouble.
struct Scene {
  struct Replies {
    var median: Duration
    var longest: Duration
    /// The number of requests that got an error or no reply.
    var failures: Int
  }

  static let roundTrip = Duration.milliseconds(10)
  static let pollInterval = Duration.milliseconds(50)

  let subject: Subject
  let cluster: Simulation
  private let trouble: SlowNodeTests.Trouble
  private let victims: [Int]
  private let handlers: [LaggingHandler]

  init(_ subject: Subject, _ trouble: SlowNodeTests.Trouble, of victims: Int..., nodes: Int = 5) throws {
    var handlers: [LaggingHandler] = []
    cluster = try subject.cluster(nodes: nodes, latency: 5) {
      let handler = LaggingHandler($0)
      handlers.append(handler)
      return handler
    }
    (self.subject, self.trouble, self.victims, self.handlers) = (subject, trouble, victims, handlers)
  }

  func beginTrouble() { victims.forEach(beginTrouble) }

  private func beginTrouble(of victim: Int) {
    switch trouble {
    case .healthy: break
    case .dead: cluster.kill(victim)
    case .stopping: cluster.host.carryOut(.terminate, on: victim, at: cluster.now)
    case .lagging: delayMessages(of: victim, in: trouble.delay, out: .zero)
    case .slowOutput: delayMessages(of: victim, in: .zero, out: trouble.delay)
    case .distant: delayMessages(of: victim, in: trouble.delay / 2, out: trouble.delay / 2)
    case .overloaded: cluster.host.setProcessingDelay(trouble.delay, of: victim)
    }
  }

  private func delayMessages(of victim: Int, in input: Duration, out output: Duration) {
    for peer in handlers.indices where peer != victim {
      handlers[victim].delays[cluster.nodes[peer]] = input
      handlers[peer].delays[cluster.nodes[victim]] = output
    }
  }

  /// Sends updates to all nodes in turn, and times the replies of the healthy ones. The trouble begins under this load.
  func replies() throws -> Replies {
    var waiting: [(id: Int, sent: Instant)] = []
    var latencies: [Duration] = []
    var errors = 0
    func collect() -> Bool {
      waiting.removeAll { request in
        guard let reply = cluster.reply(to: request.id) else { return false }
        if reply.type == "error" { errors += 1 } else { latencies.append(cluster.now - request.sent) }
        return true
      }
      return false
    }
    for number in 0..<150 {
      if number == 20 { beginTrouble() }
      let node = number % cluster.nodes.count
      let (type, fields) = subject.update(number)
      let id = cluster.post("n\(node)", type, fields)
      if !victims.contains(node) { waiting.append((id, cluster.now)) }
      cluster.advance(until: collect, limit: .milliseconds(47))
    }
    cluster.advance(until: { collect() || waiting.isEmpty }, limit: .seconds(15))
    latencies.sort()
    let longest = try require(latencies.last)
    return Replies(median: latencies[latencies.count / 2], longest: longest, failures: errors + waiting.count)
  }

  /// The longest time from the acknowledgement of an update until clients read it at all healthy nodes.
  func longestSpread() throws -> Duration {
    let healthy = cluster.nodes.indices.filter { !victims.contains($0) }
    var longest = Duration.zero
    for number in 0..<10 {
      if number == 2 { beginTrouble() }
      try subject.add(number, at: healthy[number % healthy.count], cluster)
      let start = cluster.now
      while try healthy.contains(where: { try subject.count(at: $0, cluster) <= number }) {
        try #require(cluster.now - start < .seconds(10))
        cluster.advance(by: Self.pollInterval)
      }
      longest = max(longest, cluster.now - start)
    }
    return longest
  }
}

/// A handler that receives the messages of its peers late.
private final class LaggingHandler: Handler {
  /// By sender.
  var delays: [String: Duration] = [:]
  private let base: any Handler

  init(_ base: any Handler) { self.base = base }
  func start(on node: Node) { base.start(on: node) }
  func stop(on node: Node) { base.stop(on: node) }
  func isReadyToExit(on node: Node) -> Bool { base.isReadyToExit(on: node) }

  func receive(_ message: Message, on node: Node) throws(RPCError) {
    guard let delay = delays[message.source], delay > .zero else {
      return try base.receive(message, on: node)
    }
    node.after(delay) { [base] node in
      do { try base.receive(message, on: node) } catch { Issue.record(error) }
    }
  }
}
