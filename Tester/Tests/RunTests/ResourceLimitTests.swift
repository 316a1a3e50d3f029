import EddyNode
import EddyTiming
import TesterSupport
import Testing

@testable import EddyHistory
@testable import EddyNetwork
@testable import EddyRun
@testable import EddySimulatedRuns
@testable import EddySimulation

/// Nodes that send or log without end cost a bounded amount of memory, and the run says who they are.
@Suite(.threaded) struct ResourceLimitTests {
  /// Sends every peer a message for each that it gets from one, at once and without end.
  private final class Storm: Handler {
    func receive(_ message: Message, on node: Node) throws(RPCError) {
      if message.type == "echo" { node.reply(to: message, type: "echo_ok") { $0.field("echo", 1) } }
      for peer in node.peers { node.send(to: peer, type: "rumour") }
    }
  }

  /// Passes on each copy of a value, or sends each value that it has to each peer again and again.
  private final class Repeater: Handler {
    private let period: Duration?

    init(every period: Duration?) { self.period = period }

    func receive(_ message: Message, on node: Node) throws(RPCError) {
      if message.type == "echo" { node.reply(to: message, type: "echo_ok") { $0.field("echo", 1) } }
      if message.type == "echo" || period == nil { spread(on: node) }
    }

    private func spread(on node: Node) {
      for peer in node.peers { node.send(to: peer, type: "rumour") { $0.field("value", 7) } }
      if let period { node.after(period) { self.spread(on: $0) } }
    }
  }

  /// Passes on each copy of a value until its hops are used up.
  private final class BoundedFlood: Handler {
    private let body: String
    private var hasBegun = false

    /// - Parameter body: JSON in which a final 0 stands for the hops.
    init(body: String) { self.body = body }

    func receive(_ message: Message, on node: Node) throws(RPCError) {
      guard message.type == "echo" else {
        let digit = try message.raw("body").description.last(where: \.isNumber)
        return spread(hops: (digit?.wholeNumberValue ?? 0) - 1, on: node)
      }
      node.reply(to: message, type: "echo_ok") { $0.field("echo", 1) }
      if !hasBegun { spread(hops: 7, on: node) }
      hasBegun = true
    }

    private func spread(hops: Int, on node: Node) {
      guard hops > 0 else { return }
      guard let json = try? RawJSON(parsing: body.replacing("0", with: "\(hops)")) else { return }
      for peer in node.peers { node.send(to: peer, type: "rumour") { $0.field("body", json) } }
    }
  }

  /// Logs a line each millisecond.
  private final class Chatterer: Handler {
    func start(on node: Node) { chatter(node) }

    func receive(_ message: Message, on node: Node) throws(RPCError) {
      node.reply(to: message, type: "echo_ok") { $0.field("echo", 1) }
    }

    private func chatter(_ node: Node) {
      node.log(.error, "nothing to say")
      node.after(.milliseconds(1)) { self.chatter($0) }
    }
  }

  private func failure(
    nodes: Int, deliveryOrder: DeliveryOrder = .independent, latency: Latency.Distribution = .constant,
    faults: [Fault] = [], limits: ResourceLimits, makeHandler: @escaping () -> any Handler
  ) -> (RunFailure?, TestRun) {
    var options = TestOptions(
      workload: "echo", nodes: TestOptions.nodeNames(nodes), timeLimit: .seconds(20),
      latency: Latency(mean: 10, distribution: latency))
    (options.deliveryOrder, options.faults) = (deliveryOrder, faults)
    let run = TestRun(options, workload: EchoWorkload(options))
    run.limits = limits
    SimulatedRun(run) { _ in makeHandler() }.runToEnd()
    if case .failed(let failure) = run.phase { return (failure, run) }
    return (nil, run)
  }

  @Test(arguments: DeliveryOrder.allCases, Latency.Distribution.allCases)
  func aStormEndsTheRunAndItsSendersAreNamed(deliveryOrder: DeliveryOrder, distribution: Latency.Distribution)
    throws
  {
    var limits = ResourceLimits()
    limits.inFlight = NetworkLoad(messages: 2_000, bytes: 1 << 30)
    let (failure, run) = failure(
      nodes: 5, deliveryOrder: deliveryOrder, latency: distribution, limits: limits
    ) {
      Storm()
    }
    let words = try require(failure).description
    expectEqual(run.network.load.messages, 2_001)
    expectContains(words, "sent the last of 2,001 messages (0 MiB) that are in flight at once")
    expectContains(words, "The limit is 2,000 messages or 1024 MiB")
    expectContains(words, "per operation), n")
    expectContains(words, #" of them "rumour" to n"#)
  }

  @Test(arguments: [3, 5, 25], Latency.Distribution.allCases)
  func aStormOfValuesEndsLongBeforeTheLimits(nodes: Int, distribution: Latency.Distribution) throws {
    let (failure, run) = failure(nodes: nodes, latency: distribution, limits: ResourceLimits()) {
      Repeater(every: nil)
    }
    try expectContains(require(failure).description, "keep sending each other the same messages")
    expectAtMost(run.network.journal.messageCount, 140_000)
  }

  @Test(arguments: [[], [Fault.partition]]) func frequentRetriesAreNoStorm(faults: [Fault]) {
    let (failure, run) = failure(nodes: 3, faults: faults, limits: ResourceLimits()) {
      Repeater(every: .milliseconds(50))
    }
    expectNil(failure)
    expectContains(30_000..., run.network.journal.messageCount)
  }

  @Test(arguments: [#"{"value":7,"hops":0}"#, "[7,0]", #""7:0""#])
  func aFloodThatCountsItsHopsIsNoStorm(body: String) {
    let (failure, run) = failure(nodes: 5, limits: ResourceLimits()) { BoundedFlood(body: body) }
    expectNil(failure)
    expectContains(100_000..., run.network.journal.messageCount)
  }

  @Test func bytesInFlightAreBoundedToo() {
    var limits = ResourceLimits()
    limits.inFlight = NetworkLoad(messages: 1_000_000, bytes: 10_000)
    let (failure, run) = failure(nodes: 5, limits: limits) { Storm() }
    expectNotNil(failure)
    expectContains((10_001...10_200), run.network.load.bytes)
  }

  @Test func alsoMessagesAtOneInstantNameTheirSenders() throws {
    var limits = ResourceLimits()
    limits.messagesPerInstant = 2_000
    let options = TestOptions(workload: "echo", nodes: ["n0", "n1", "n2"], latency: Latency(mean: 0))
    let run = TestRun(options, workload: EchoWorkload(options))
    run.limits = limits
    SimulatedRun(run) { _ in Storm() }.runToEnd()
    guard case .failed(let failure) = run.phase else {
      Issue.record("the run ended as \(run.phase)")
      return
    }
    let words = "\(failure)"
    expectContains(words, "The nodes sent 2,")
    expectContains(words, "Of the last 1,000 messages, n")
  }

  /// A node that logs much may be a correct one.
  @Test func logsInMemoryAreBounded() throws {
    var limits = ResourceLimits()
    limits.logsInMemory = 10_000
    let options = TestOptions(workload: "echo", nodes: ["n0", "n1"], timeLimit: .seconds(2))
    let run = TestRun(options, workload: EchoWorkload(options))
    run.limits = limits
    let cluster = SimulatedRun(run) { _ in Chatterer() }
    cluster.runToEnd()
    expectEqual(run.phase, .finished)
    for (node, log) in cluster.log.byNode(of: 2).enumerated() {
      expectLess(log.reduce(0) { $0 + $1.utf8.count }, 5_000)
      // The beginning, a note, and the end.
      let gap = try require(log.firstIndex { $0.hasPrefix("… ") })
      let omitted = try require(Int(log[gap].dropFirst(2).prefix { $0 != " " }))
      expectGreater(gap, 5, "node \(node)")
      expectGreater(log.count - gap, 5, "node \(node)")
      expectGreater(omitted + log.count, 1_900, "node \(node)")
    }
    let times = cluster.log.map(\.time)
    expectEqual(times, times.sorted())
    expectGreater(times.last!, .zero + .milliseconds(1900))
  }

  @Test func whatAPausedNodeOfASimulationHasNotReadIsBounded() {
    let host = NodeHost(count: 1, seed: 1, logLevel: .info, watch: StepWatch(seed: 1, names: ["n0"])) { _ in
      Chatterer()
    }
    host.limits.unreadInput = 1_000
    var unread: [Int] = []
    host.observeFailures { cause, _, _ in
      if case .unreadInput(let bytes) = cause { unread.append(bytes) }
    }
    host.start(0, at: .zero)
    host.pause(0)
    let line = [UInt8](repeating: UInt8(ascii: " "), count: 300)
    for _ in 0..<4 { host.deliver(line, to: 0, at: .zero) }
    expectEqual(unread, [1_200])
    host.resume(0, at: .zero)
    host.pause(0)
    for _ in 0..<3 { host.deliver(line, to: 0, at: .zero) }
    expectEqual(unread, [1_200], "what it has read counts no more")
  }

  /// Whatever becomes of messages, what is counted as in flight is what is there.
  @Test(arguments: DeliveryOrder.allCases, 0..<40)
  func theLoadIsWhatIsInFlight(deliveryOrder: DeliveryOrder, seed: UInt64) {
    var random = SeededGenerator(seed: seed)
    var network = Network(
      nodes: 3, latency: Latency(mean: 20, distribution: .uniform), deliveryOrder: deliveryOrder,
      random: random.split())
    var now = Instant.zero
    func send(from source: Network.Endpoint, to destination: Network.Endpoint, _ type: String) {
      let line = #"{"src":"a","dest":"b","body":{"type":"\#(type)","msg_id":1}}"#
      network.send(Array(line.utf8), from: source, to: destination, at: now)
    }
    for _ in 0..<300 {
      let node = random.below(3)
      switch random.below(12) {
      case 0: network.kill(node, at: now)
      case 1:
        network.kill(node, at: now)
        network.start(node)
        send(from: .client(0), to: .node(node), "init")
      case 2: network.admit(node)
      case 3: network.loss = random.below(2) == 0 ? 0 : 0.3
      case 4: network.duplication = random.below(2) == 0 ? 0 : 0.3
      case 5: network.partition.drop(from: node, to: random.below(3))
      case 6: network.partition = Partition(nodes: 3)
      case 7: send(from: .node(node), to: .service("lin-kv"), "read")
      case 8: send(from: .node(node), to: .client(1), "reply")
      default: send(from: .node(node), to: .node(random.below(3)), "gossip")
      }
      now = now + .milliseconds(random.below(8))
      while network.deliver(at: now) != nil {}
    }
    for node in 0..<3 { network.kill(node, at: now) }
    while network.deliver(at: now + .seconds(60)) != nil {}
    expectEqual(network.load, NetworkLoad())
  }
}
