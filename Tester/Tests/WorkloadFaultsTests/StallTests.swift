import EddyNode
import EddySimulatedRuns
import EddyTiming
import EddyWorkloads
import TesterSupport
import Testing

@testable import WorkloadsTests

/// A process that was frozen finds its input, and its timers, long due.
@Suite(.threaded) struct StallTests {
  /// Messages between 25 nodes in the second after one of them has been frozen.
  func thaw(_ victim: Int, after duration: Duration) -> (total: Int, byVictim: Int) {
    let cluster = Simulation(nodes: 25, seed: 7) { Broadcast(.init(window: .milliseconds(400))) }
    var value = 0
    func publish(for duration: Duration, except frozen: Int? = nil) {
      let end = cluster.now + duration
      while cluster.now < end {
        let node = value % 25
        if node != frozen { cluster.post(cluster.nodes[node], "broadcast", ["message": JSONValue(value)]) }
        value += 1
        cluster.advance(by: .milliseconds(10))
      }
    }
    publish(for: .seconds(5))
    cluster.pause(victim)
    publish(for: duration, except: victim)
    let before = cluster.messages(ofType: "gossip").count
    cluster.resume(victim)
    publish(for: .seconds(1))
    let after = cluster.messages(ofType: "gossip").dropFirst(before)
    return (after.count, after.count { $0.source == cluster.nodes[victim] })
  }

  @Test(arguments: [Duration.seconds(3)])
  func aRootThatWasFrozenSendsAFewMessagesAPeer(duration: Duration) {
    let messages = thaw(0, after: duration)
    expectAtMost(messages.byVictim, 10 * 24)
    expectAtMost(messages.total, 18 * 24)
  }

  /// Whichever of the two the event loop sees to first.
  @Test(arguments: [true, false])
  func aStalledNodeAnswersAPeerOnceHoweverOftenItHasAsked(timersFirst: Bool) throws {
    let node = ScriptedNode(Broadcast())
    let peer = ScriptedPeer("n1")
    node.receive("broadcast", ["message": 1])
    let round = try require(node.take("gossip"))
    let vector = try round.value("has")
    try peer.answer(round, to: node, having: vector)
    node.advance(by: .seconds(1))
    while node.take("gossip") != nil {}
    node.stall(for: .seconds(45))
    if timersFirst { node.advance(by: .zero) }
    for _ in 0..<22 { peer.say(["has": vector, "ask": true], to: node) }
    node.advance(by: .seconds(1))
    expectNotNil(node.take("gossip"))
    expectNil(node.take("gossip"))
  }
}
