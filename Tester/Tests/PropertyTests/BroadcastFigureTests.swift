import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyNode
import EddyRegistry
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

/// What broadcast costs and how fast it is, in simulated runs: the figures of the README, and what
/// they must not rise to in rougher waters.
@Suite(.threaded) struct BroadcastFigureTests {
  struct Figures {
    var messagesAnOperation: Double
    /// In milliseconds.
    var median: Int
    var longest: Int
    /// The longest among nodes that were connected, also after a partition has healed.
    var longestConnected: Int?
  }

  func run(
    nodes: Int = 25, seed: UInt64, seconds: Int = 20, latency: Latency = Latency(mean: 100),
    faults: [Fault] = [],
    partitions: [Partition.Kind] = [], interval: Duration = .seconds(5), topology: Topology? = nil,
    stalls: Int = 0, receivers: DeliveryOrder? = nil,
    arguments: [String] = []
  ) throws -> Figures {
    var options = TestOptions(
      workload: "broadcast", nodes: TestOptions.nodeNames(nodes), timeLimit: .seconds(seconds), rate: 100,
      latency: latency, faults: faults, partitions: partitions, nemesisInterval: interval, seed: seed)
    if let topology { options.topology = topology }
    if let receivers { options.deliveryOrder = receivers }
    let makeHandler = try require(try HandlerRegistry.factory("broadcast", arguments: arguments))
    var conditions = Conditions()
    conditions.longestStall = stalls
    let plan = SimulationPlan(options, conditions: conditions)
    let results = try require(plan.run { _ in makeHandler() }).results
    expectEqual(results.workload.validity, .valid)
    let stable = try require(results.workload.details["stable-latencies"])
    return Figures(
      messagesAnOperation: try require(Self.double(results.net.details["servers"]?["msgs-per-op"])),
      median: try require(Self.integer(stable["0.5"])), longest: try require(Self.integer(stable["1"])),
      longestConnected: Self.integer(results.workload.details["connected-latencies"]?["1"]))
  }

  private static func double(_ value: JSONValue?) -> Double? {
    if case .double(let number)? = value { number } else { nil }
  }

  private static func integer(_ value: JSONValue?) -> Int? {
    if case .integer(let number)? = value { number } else { nil }
  }

  /// Fly.io's challenge 3d asks for less than 30 messages an operation, 400 ms and 600 ms.
  @Test(arguments: [UInt64(1)])
  func aWindowOf400MeetsChallenge3dWithFewerMessages(seed: UInt64) throws {
    let figures = try run(seed: seed, arguments: ["--window", "400"])
    expectAtMost(figures.messagesAnOperation, 1.25)
    expectLess(figures.median, 400)
    expectLess(figures.longest, 550)
  }

  @Test(arguments: [(1, 0, 5), (1, 150, 5)] as [(UInt64, Int, Int)])
  func `the default meets challenge 3d on a busy machine too`(seed: UInt64, stalls: Int, seconds: Int) throws
  {
    let figures = try run(seed: seed, seconds: seconds, stalls: stalls)
    expectAtMost(figures.messagesAnOperation, seconds < 20 ? 2.5 : 2.1)
    expectLess(figures.median, 400)
    expectLess(figures.longest, stalls == 0 ? 400 : 600)
  }

  /// Fly.io's challenge 3e asks for less than 20 messages an operation, 1 s and 2 s.
  @Test func aLongWindowMeetsChallenge3eInHalfAMessagePerOperation() throws {
    let figures = try run(seed: 1, arguments: ["--window", "1550"])
    expectAtMost(figures.messagesAnOperation, 0.5)
    expectLess(figures.median, 1000)
    expectLess(figures.longest, 2000)
  }

  /// A batch that a busy machine had delayed waited for another window: 2,971 ms.
  @Test func aBusyMachineKeepsTheFiguresOfALongWindow() throws {
    let figures = try run(seed: 1, stalls: 100, arguments: ["--window", "1550"])
    expectAtMost(figures.messagesAnOperation, 0.5)
    expectLess(figures.longest, 2000)
  }

  @Test(arguments: [5]) func directBroadcastTakesOneLatency(seconds: Int) throws {
    let figures = try run(seed: 1, seconds: seconds, arguments: ["--direct"])
    expectAtMost(figures.messagesAnOperation, 13)
    expectAtMost(figures.longest, 105)
  }

  /// Every node hears another majority here, so values need detours.
  @Test(arguments: [(5, 1)] as [(Int, UInt64)])
  func valuesSpreadThroughARingOfMajorities(nodes: Int, seed: UInt64) throws {
    let figures = try run(
      nodes: nodes, seed: seed, faults: [.partition], partitions: [.majoritiesRing],
      arguments: ["--window", "400"])
    try expectAtMost(require(figures.longestConnected), 4000)
    expectAtMost(figures.messagesAnOperation, nodes == 5 ? 0.6 : 13)
  }

  @Test(arguments: [UInt64(8)], [4])
  func `the default takes a detour within 13 messages per operation`(seed: UInt64, seconds: Int) throws {
    let figures = try run(
      seed: seed, seconds: seconds, faults: [.partition], partitions: [.majoritiesRing],
      receivers: .independent)
    try expectAtMost(require(figures.longestConnected), 4000)
    expectAtMost(figures.messagesAnOperation, 13)
  }
}
