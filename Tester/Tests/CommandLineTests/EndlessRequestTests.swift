import EddyCheckers
import EddyHistory
import EddyNode
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

/// A request that loops fails a challenge. A slow or lost one does not, whatever the nodes send periodically.
@Suite(.threaded) struct EndlessRequestTests {
  enum Work: Sendable {
    case staleCas, readsKey, rejectedByPeer, ignoredByPeer, peerLoops, backAndForth, nothing, dropsEverywhere
  }

  /// Echoes. For its fifth request, n0 first works for the given time, or forever.
  private final class LoopingNode: Handler {
    let work: Work
    let pause: Duration
    let duration: Duration?
    var count: Int = 0
    var isDone: Bool = false

    init(_ work: Work, pause: Duration, duration: Duration?) {
      (self.work, self.pause, self.duration) = (work, pause, duration)
    }

    func receive(_ message: Message, on node: Node) throws(RPCError) {
      let echo: String = message.body["echo"]?.text ?? ""
      switch message.type {
      case "lock": throw .crash("busy")
      case "forward": return loop(.staleCas, echo, on: node)
      case "bounce":
        node.after(pause) { $0.send(to: message.source, type: "bounce") { $0.field("echo", echo) } }
      case "echo":
        count += 1
        if count == 1 { startPeriodicWork(on: node) }
        let answer: (Node) -> Void = { $0.reply(to: message, type: "echo_ok") { $0.field("echo", echo) } }
        guard count == 5, node.id == "n0" || work == .dropsEverywhere else { return answer(node) }
        loop(work, echo, on: node)
        guard let duration else { return }
        node.after(duration) {
          self.isDone = true
          answer($0)
        }
      default: break
      }
    }

    private func startPeriodicWork(on node: Node) {
      KeyValueStore.linearizable.write("log", 0, on: node) { _, _ in }
      node.every(.seconds(1)) { node in
        node.send(to: node.id == "n0" ? "n1" : "n0", type: "gossip")
        KeyValueStore.sequential.read("missing", on: node) { _, _ in }
      }
    }

    private func loop(_ work: Work, _ echo: String, on node: Node) {
      func again(_ node: Node) {
        guard pause > .zero else { return loop(work, echo, on: node) }
        node.after(pause) { self.loop(work, echo, on: $0) }
      }
      switch isDone ? .nothing : work {
      case .staleCas: KeyValueStore.linearizable.compareAndSet("log", from: 1, to: 2, on: node) { again($1) }
      case .readsKey: KeyValueStore.linearizable.read("log", on: node) { again($1) }
      case .rejectedByPeer: node.call("n1", type: "lock", then: { again($1) })
      case .ignoredByPeer: node.call("n1", type: "copy", then: { again($1) })
      case .peerLoops: node.send(to: "n1", type: "forward")
      case .backAndForth: node.send(to: "n1", type: "bounce") { $0.field("echo", echo) }
      case .nothing, .dropsEverywhere: break
      }
    }
  }

  private func run(
    _ work: Work, pause: Duration = .milliseconds(500), for duration: Duration? = nil,
    flags: [String: String] = [:]
  ) throws -> Results {
    let common: [String: String] = [
      "workload": "echo", "seed": "1", "node-count": "2", "concurrency": "4", "time-limit": "2", "rate": "30",
      "latency": "2", "challenge-rules": "yes",
    ]
    let plan = try SimulationPlan(common.merging(flags) { $1 })
    let outcome = plan.run(makeHandler: { _ in LoopingNode(work, pause: pause, duration: duration) })
    return try require(outcome).results
  }

  @Test(arguments: [
    (Work.staleCas, "Its `from` was unchanged"), (.readsKey, "n0 sent the same `read` to lin-kv"),
    (.rejectedByPeer, "`lock` to n1"), (.ignoredByPeer, "`copy` to n1"),
    (.peerLoops, "n1 sent the same `cas`"),
    (.backAndForth, "`bounce`"),
  ])
  func aLoopIsNamedWithItsRequest(work: Work, words: String) throws {
    let results = try run(work)
    expectEqual(results.anomalies.map(\.name), ["endless-request"])
    expectContains(results.consoleText, "n0 never answered `echo`")
    expectContains(results.consoleText, words)
  }

  @Test func nodesThatAreNeverIdleMayStillGossip() throws {
    try expectEqual(run(.dropsEverywhere).validity, .valid)
  }

  @Test(arguments: [["latency": "20"]]) func aLoopNeedsNoPause(flags: [String: String]) throws {
    let results = try run(.staleCas, pause: .zero, flags: flags)
    expectEqual(results.anomalies.map(\.name), ["endless-request"])
  }

  @Test(arguments: [Work.staleCas, .readsKey, .rejectedByPeer]) func aSlowRequestPasses(work: Work) throws {
    try expectEqual(run(work, for: .seconds(30)).validity, .valid)
  }

  @Test(arguments: [[:], ["nemesis": "partition"]])
  func periodicMessagesAreNoLoop(flags: [String: String]) throws {
    try expectEqual(run(.nothing, flags: flags).validity, .valid)
  }
}
