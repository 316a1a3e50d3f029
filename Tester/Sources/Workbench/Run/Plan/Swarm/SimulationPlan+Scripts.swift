import EddyHistory
import EddyNetwork
import EddyTiming
import EddyWire

// The scripts of ``Scenario/table``. Each replaces the faults of a plan with at least three built-in nodes.

extension SimulationPlan {
  /// A wipe after which only paused nodes have the latest writes. If the wiped node votes, the
  /// others elect a leader without them.
  mutating func wipeBesideStaleNodes(_ random: inout SeededGenerator) {
    let nodes: [String] = random.shuffle(options.nodes)
    let middle = nodes.count / 2
    let tenth = Duration.milliseconds(options.timeLimit.nanoseconds / 10_000_000)
    let wipe: Duration = tenth * 5
    let restart: Duration = wipe + .milliseconds(1)
    let script: [ScriptedFault] = [
      ScriptedFault(.kill, of: Array(nodes[(middle + 1)...]), from: tenth, to: restart),
      ScriptedFault(.pause, of: Array(nodes[..<middle]), from: wipe, to: restart + tenth * 4),
      ScriptedFault(.wipe, of: [nodes[middle]], from: wipe, to: restart),
    ]
    replaceFaults(with: script)
    giveDisks()
  }

  /// All nodes are killed or lose power at the same instant, up to three times. No peer then has in memory what a node has
  /// acknowledged and not stored.
  mutating func crashAllAtOnce(hasDisks: Bool, _ random: inout SeededGenerator) {
    let count: Int = 1 + random.below(3)
    let quarter: Duration = options.timeLimit / (4 * count)
    let script: [ScriptedFault] = (0..<count).map { turn in
      let start: Duration =
        .milliseconds(Int((quarter * (4 * turn + 1)).milliseconds)) + drawTime(below: quarter * 2, &random)
      let end: Duration = start + .milliseconds(1) + drawTime(below: quarter, &random)
      return ScriptedFault(random.pick([.kill, .powerLoss])!, of: options.nodes, from: start, to: end)
    }
    replaceFaults(with: script)
    if hasDisks { giveDisks() } else { removeDisks() }
  }

  /// A host reboots, and its node then starts twice without data, each time on another side of a
  /// partition. Neither its clock, its disk nor its peers can tell the last process about the one before.
  mutating func rebootAcrossPartition(_ random: inout SeededGenerator) {
    let nodes: [String] = random.shuffle(options.nodes)
    let victim: [String] = [nodes[0]]
    let split: Int = 2 + random.below(nodes.count - 2)
    let sides: [[String]] = [Array(nodes[1..<split]), Array(nodes[split...])]
    var script: [ScriptedFault] = [ScriptedFault(.powerLoss, of: victim, from: .seconds(1), to: .seconds(2))]
    for turn in 0..<2 {
      let wipe: Duration = .seconds(8 + 8 * turn)
      let restart: Duration = wipe + .milliseconds(1)
      script += [
        ScriptedFault(.stop, of: victim, from: wipe - .seconds(4), to: restart),
        ScriptedFault(.wipe, of: victim, from: wipe, to: restart),
        ScriptedFault(
          .partition([victim + sides[turn], sides[1 - turn]]), from: wipe, to: restart + .seconds(8)),
      ]
    }
    replaceFaults(with: script, timeLimit: .seconds(25))
  }

  /// An isolated node restarts, gets its clients' retries, and loses its disk after their last
  /// attempts. It must neither acknowledge nor show a value that only it has.
  mutating func restartWhileIsolated(_ random: inout SeededGenerator) {
    let nodes: [String] = random.shuffle(options.nodes)
    let victim: [String] = [nodes[0]]
    drawRetries(&random)
    let script: [ScriptedFault] = [
      ScriptedFault(.partition([victim, Array(nodes[1...])]), from: .seconds(1), to: .seconds(30)),
      ScriptedFault(.kill, of: victim, from: .seconds(4), to: .seconds(5)),
      ScriptedFault(.wipe, of: victim, from: .milliseconds(29_500), to: .seconds(30)),
    ]
    replaceFaults(with: script, timeLimit: .seconds(33))
  }

  /// A node misses about 100 KB, and its links take several seconds to carry that.
  mutating func catchUpOverNarrowLinks(_ random: inout SeededGenerator) {
    let kill = ScriptedFault(.kill, of: [random.pick(options.nodes)!], from: .seconds(1), to: .seconds(20))
    replaceFaults(with: [kill], timeLimit: .seconds(30))
    (options.rate, options.valueSize, options.maximumLineLength) = (15, 8000, 65_536)
    options.bandwidth = 200_000
  }

  /// The last node misses values of up to a megabyte. The hub dies for good while it sends them, shortly
  /// before the final reads.
  mutating func killSenderOfBacklog(_: inout SeededGenerator) {
    options.nodes = TestOptions.nodeNames(3)
    let script: [ScriptedFault] = [
      ScriptedFault(.kill, of: ["n2"], from: .seconds(1), to: .seconds(6)),
      ScriptedFault(.kill(["n0"]), from: .milliseconds(6100)),
    ]
    replaceFaults(with: script, timeLimit: .milliseconds(6200))
    (options.rate, options.concurrency, options.readOnlyNodes) = (10, 12, 0)
    (options.valueSize, options.maximumLineLength, options.bandwidth) = (1_000_000, nil, 100_000_000)
    (options.latency, options.keepsFaults, options.livenessBound) = (Latency(mean: 5), true, nil)
  }

  /// A node without a disk reboots 200 times, and its clients write in between.
  mutating func rebootHundredsOfTimes(_ random: inout SeededGenerator) {
    options.nodes = TestOptions.nodeNames(3)
    let victim: [String] = [random.pick(options.nodes)!]
    let script: [ScriptedFault] = (0..<200).map { boot in
      let start: Duration = .milliseconds(1000 + 400 * boot)
      return ScriptedFault(.powerLoss, of: victim, from: start, to: start + .milliseconds(10))
    }
    replaceFaults(with: script, timeLimit: .seconds(82))
    (options.rate, options.concurrency, options.latency) = (20, 30, Latency(mean: 1))
    options.livenessBound = options.livenessBound ?? .seconds(15)
    removeDisks()
  }

  private mutating func replaceFaults(with script: [ScriptedFault]) {
    options.faults.removeAll { $0 != .duplicate }
    options.script = script
    conditions.disks?.syncsFail = false
  }

  private mutating func replaceFaults(with script: [ScriptedFault], timeLimit: Duration) {
    giveDisks()
    replaceFaults(with: script)
    (options.timeLimit, options.rate) = (timeLimit, min(options.rate, 20))
  }
}
