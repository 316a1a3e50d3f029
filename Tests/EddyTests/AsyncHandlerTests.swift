import Eddy
import EddyNetwork
import EddySimulation
import Foundation
import TestSupport
import Testing

/// Answers each type of request by a function of its own.
private final class Scripted: AsyncHandler {
  typealias Step = (Message, Node, Scripted) async throws -> Void
  private let steps: [String: Step]
  /// What has happened, in order.
  var notes: [String] = []
  var waiting: CheckedContinuation<Void, Never>?

  init(_ steps: [String: Step]) { self.steps = steps }

  func handle(_ request: Message, on node: Node) async throws {
    guard let step = steps[request.type] else { throw RPCError.notSupported(type: request.type) }
    try await step(request, node, self)
  }
}

private func makeCluster(nodes count: Int = 3, seed: UInt64 = 1, _ steps: [String: Scripted.Step])
  -> Simulation
{
  let name: Scripted.Step = { request, node, _ in
    node.reply(to: request, type: "name_ok") { $0.field("name", node.id) }
  }
  return Simulation(nodes: count, seed: seed, latency: Latency(mean: 10)) {
    Scripted(steps.merging(["name": name, "silent": { _, _, _ in }]) { $1 })
  }
}

extension Simulation {
  /// What a request that is expected to fail is answered.
  fileprivate func error(_ type: String) -> RPCError? {
    do throws(RPCError) {
      try request("n0", type)
      return nil
    } catch { return error }
  }
}

@Suite(.threaded) struct AsyncHandlerTests {
  @Test func aHandlerWaitsForTheReplyOfAnotherNode() throws {
    let cluster = makeCluster([
      "ask": { request, node, _ in
        let name = try await node.call("n2", type: "name").string("name")
        node.reply(to: request, type: "ask_ok") { $0.field("name", name) }
      }
    ])
    let reply = try cluster.request("n0", "ask")
    expectEqual(reply["name"], "n2")
  }

  @Test func anErrorThatIsThrownIsTheReply() {
    struct Surprise: Error {}
    let cluster = makeCluster([
      "refuse": { _, _, _ in throw RPCError.preconditionFailed("not now") },
      "surprise": { _, _, _ in throw Surprise() },
      "passOn": { _, node, _ in _ = try await node.call("n1", type: "refuse") },
    ])
    expectEqual(cluster.error("refuse")?.code, 22)
    expectEqual(cluster.error("surprise"), .crash("Surprise()"))
    expectEqual(cluster.error("passOn"), .preconditionFailed("not now"))
    expectEqual(cluster.error("unheard")?.code, 10)
  }

  @Test func aCallEndsAfterItsTimeout() {
    let cluster = makeCluster([
      "ask": { _, node, _ in _ = try await node.call("n1", type: "silent", timeout: .milliseconds(300)) }
    ])
    cluster.advance(by: .seconds(1))
    let start = cluster.now
    expectEqual(cluster.error("ask")?.code, 0)
    expectAtLeast(cluster.now - start, .milliseconds(300))
    expectLess(cluster.now - start, .milliseconds(400))
  }

  @Test func severalCallsWaitAtOnceInATaskGroupAndAsConstants() throws {
    let cluster = makeCluster(
      nodes: 5,
      [
        "group": { request, node, _ in
          let names = try await withThrowingTaskGroup { group in
            for peer in node.peers {
              group.addTask { try await node.call(peer, type: "name").string("name") }
            }
            var names: [String] = []
            for try await name in group { names.append(name) }
            return names.sorted()
          }
          node.reply(to: request, type: "group_ok") { $0.field("names", names) }
        },
        "pair": { request, node, _ in
          async let a = node.call("n1", type: "name")
          async let b = node.call("n2", type: "name")
          let names = [try await a.string("name"), try await b.string("name")]
          node.reply(to: request, type: "pair_ok") { $0.field("names", names) }
        },
      ])
    cluster.advance(by: .seconds(1))
    let start = cluster.now
    let group = try cluster.request("n0", "group")
    expectEqual(group["names"], ["n1", "n2", "n3", "n4"])
    // One way after the other would take 80 ms.
    expectLess(cluster.now - start, .milliseconds(30))
    let pair = try cluster.request("n0", "pair")
    expectEqual(pair["names"], ["n1", "n2"])
  }

  @Test func enoughRepliesAreEnough() throws {
    let cluster = makeCluster(
      nodes: 5,
      [
        "majority": { request, node, _ in
          let replies = try await node.call(node.peers, type: "name", enough: 2)
          node.reply(to: request, type: "majority_ok") { $0.field("count", replies.count) }
        }
      ])
    cluster.advance(by: .seconds(1))
    cluster.kill(3)
    cluster.kill(4)
    let reply = try cluster.request("n0", "majority")
    expectEqual(reply["count"], 2)
    cluster.kill(2)
    expectEqual(cluster.error("majority")?.code, 0)
  }

  @Test func aCancelledTaskGoesOnWithAnError() throws {
    let cluster = makeCluster([
      "race": { request, node, handler in
        await withTaskGroup { group in
          for peer in ["n1", "n2"] {
            group.addTask { (try? await node.call(peer, type: "silent", timeout: .seconds(60))) == nil }
          }
          group.addTask { (try? await node.sleep(for: .milliseconds(100))) == nil }
          _ = await group.next()
          group.cancelAll()
        }
        handler.notes.append("\(Task.isCancelled)")
        node.reply(to: request, type: "race_ok")
      }
    ])
    cluster.advance(by: .seconds(1))
    let start = cluster.now
    try cluster.request("n0", "race")
    expectLess(cluster.now - start, .milliseconds(150))
  }

  /// A loop that tries again whatever the error is, as many are written, would never let another step run.
  @Test func aCancelledTaskThatNeverGivesUpDoesNotStopTheNode() throws {
    let cluster = makeCluster([
      "stubborn": { _, node, _ in
        let task = node.task { node in
          while (try? await node.call("n1", type: "silent")) == nil,
            node.now < Instant(nanoseconds: 3_000_000_000)
          {}
        }
        task.cancel()
      }
    ])
    cluster.advance(by: .seconds(2))
    cluster.post("n0", "stubborn")
    // The simulation would report a node that sets timers without end at one instant.
    cluster.kill(0)
    cluster.advance(by: .seconds(1))
    let reply = try cluster.request("n1", "name")
    expectEqual(reply["name"], "n1")
  }

  @Test func aContinuationOfTheHandlersOwnMayBeResumedOutsideOfATask() throws {
    final class Gate: Handler {
      var waiting: CheckedContinuation<Void, Never>?
      func receive(_ request: Message, on node: Node) {
        if request.type == "open" { return waiting.take()?.resume() ?? () }
        node.task { node in
          await withCheckedContinuation { self.waiting = $0 }
          node.reply(to: request, type: "enter_ok")
        }
      }
    }
    let cluster = Simulation(nodes: 1, seed: 1) { Gate() }
    let entering = cluster.post("n0", "enter")
    cluster.advance(by: .seconds(1))
    expectNil(cluster.reply(to: entering))
    cluster.post("n0", "open")
    cluster.advance(by: .milliseconds(1))
    expectEqual(cluster.reply(to: entering)?.type, "enter_ok")
  }

  @Test func servicesAndTheDiskAreWaitedFor() throws {
    let store = KeyValueStore.linearizable
    let cluster = Simulation(nodes: 1, seed: 1, disks: DiskConditions()) {
      Scripted([
        "count": { request, node, _ in
          let count = try await store.read("count", as: Int.self, on: node) ?? 0
          try await store.write("count", count + 1, on: node)
          try await store.compareAndSet("count", from: count + 1, to: count + 2, on: node)
          let stamps = [
            try await TimestampOracle().next(on: node), try await TimestampOracle().next(on: node),
          ]
          node.storage?.append([1])
          try await node.syncStorage()
          node.reply(to: request, type: "count_ok") {
            $0.field("count", count)
            $0.field("rises", stamps[0] < stamps[1])
          }
        }
      ])
    }
    try cluster.request("n0", "count")
    let reply = try cluster.request("n0", "count")
    expectEqual(reply["count"], 2)
    expectEqual(reply["rises"], true)
  }

  /// Each of ten nodes asks all others whenever it is asked, in many tasks at once.
  @Test(arguments: 1...5 as ClosedRange<UInt64>)
  func aSeedGivesTheSameStepsEachTime(seed: UInt64) {
    func transcript() -> String {
      let cluster = makeCluster(
        nodes: 10, seed: seed,
        [
          "spread": { request, node, handler in
            let depth = try request.integer("depth")
            await withTaskGroup { group in
              for peer in node.peers where depth > 0 && node.random.below(3) == 0 {
                group.addTask {
                  _ = try? await node.call(peer, type: "spread") { $0.field("depth", depth - 1) }
                }
              }
              while await group.next() != nil { handler.notes.append("\(node.now)") }
            }
            node.reply(to: request, type: "spread_ok") { $0.field("notes", handler.notes.count) }
          }
        ])
      cluster.loss = 0.05
      for node in cluster.nodes { cluster.post(node, "spread", ["depth": 3]) }
      cluster.advance(by: .seconds(5))
      return cluster.transcript()
    }
    let first = transcript()
    expectGreater(first.count, 10_000)
    expectEqual(first, transcript())
  }

  @Test func aTaskThatLeavesTheThreadEndsTheProcessWithTheReason() async throws {
    let sleeping = await #expect(processExitsWith: .failure, observing: [\.standardErrorContent]) {
      // Long enough that the task waits: one whose time is up before it does goes on without leaving the thread.
      let cluster = makeCluster(["sleep": { _, _, _ in try await ContinuousClock().sleep(for: .seconds(2)) }])
      cluster.advance(by: .seconds(1))
      cluster.post("n0", "sleep")
      // Keeps this thread: the task must not find it free.
      usleep(300_000_000)
    }
    let first = String(decoding: sleeping?.standardErrorContent ?? [], as: UTF8.self)
    expectContains(first, "wait with `node.sleep(for:)`")
    let foreign = await #expect(processExitsWith: .failure, observing: [\.standardErrorContent]) {
      let node = Node(Scripted([:]), seed: 1)
      _ = try await node.call("n1", type: "name")
    }
    let second = String(decoding: foreign?.standardErrorContent ?? [], as: UTF8.self)
    expectContains(second, "only a task of this node can wait")
  }

  /// What waits in a node that is killed would otherwise keep the node, its handler and itself forever.
  @Test func aKilledNodeReleasesItsTasks() {
    final class Waiting: AsyncHandler {
      func handle(_ request: Message, on node: Node) async throws {
        switch request.type {
        case "call": _ = try await node.call("n1", type: "sleep", timeout: .seconds(600))
        case "sleep": try await node.sleep(for: .seconds(600))
        default: _ = try await node.call(node.peers, type: "sleep", enough: 1, timeout: .seconds(600))
        }
      }
    }
    struct Reference { weak var handler: Waiting? }
    var made: [Reference] = []
    do {
      let cluster = Simulation(nodes: 2, seed: 1) {
        let handler = Waiting()
        made.append(Reference(handler: handler))
        return handler
      }
      for type in ["call", "sleep", "enough"] { cluster.post("n0", type) }
      cluster.advance(by: .seconds(1))
      expectEqual(made.count { $0.handler != nil }, 2)
      cluster.restart(0)
      expectEqual(made.count, 3)
      expectNil(made[0].handler)
    }
    expectEach(made) { $0.handler == nil }
  }
}
