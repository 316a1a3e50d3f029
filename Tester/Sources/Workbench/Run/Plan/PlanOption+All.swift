import EddyHistory
import EddyNetwork

extension PlanOption {
  /// Every option of a run, in the order of reading and writing: ``nodeCount`` overrides ``nodes``, and
  /// ``concurrency`` may depend on the number of nodes.
  package static let all: [PlanOption] =
    [
      workload, nodes, nodeCount, concurrency, initTimeout, timeLimit, rate, latency, latencyDistribution,
      deliveryOrder, capacity, bandwidth, staleSeqKV,
      topology, nemesis, nemesisTarget, nemesisInterval, nemesisDelay, partitions, fault, noHeal,
      availability, liveness,
      idle, readOnlyNodes, kafkaStart, challengeRules,
      keyCount, valueSize, maxLine,
      uniqueValues, maxTxnLength, maxWritesPerKey, finalReads, consistencyModels, operations, without, faults,
      withoutFaults, drop, deliver, delay, uptime, clockSkew, clockDrift, clockJump, clockJumpTarget,
      longPause,
      slowNodes, processingDelay,
      longestStall,
      linkSpread, finalLatency, disk, noDisk, diskLatency,
      diskFaults, keepWrites, keepContainers, atCalls, excludeFaults, optionalFaults, controlNeeds,
    ] + ofThreads + ofRaft + ofCheckers + [seed]

  private static let workloadsWithKeys = ["kafka", "lin-kv", "txn-list-append", "txn-rw-register"]
  private static let workloadsWithReads =
    workloadsWithKeys + ["broadcast", "g-set", "g-counter", "pn-counter"]
  /// The value of a switch.
  static let presence = OptionFormat<Bool>.word("yes")
  private static let transactional = ["kafka", "txn-list-append", "txn-rw-register"]

  // MARK: Cluster and load

  package static let workload = PlanOption(
    "workload", short: "w", \.options.workload, .workload, isAlwaysTyped: true,
    help: "The Maelstrom workload."
  ).limited(to: .clients)

  package static let nodeCount = PlanOption(
    "node-count", OptionFormat<Int>.integer(1...100_000), standard: nil, abbreviated: "nodes",
    help: "The number of nodes, named n0, n1, and so on. Overrides --nodes, --node and --nodes-file.",
    reader: { (text, plan) throws(OptionError) in
      plan.options.nodes = TestOptions.nodeNames(try OptionFormat.integer(1...100_000).parse(text))
    },
    writer: { plan in
      let nodes = plan.options.nodes
      return nodes == TestOptions.nodeNames(nodes.count) ? String(nodes.count) : nil
    }
  ).limited(to: .nodeNames)

  package static let nodes = PlanOption(
    "nodes", \.options.nodes, .nodeNames, help: "The names of the nodes, separated by commas."
  ).limited(to: .nodeNames)

  package static let concurrency = PlanOption(
    "concurrency", OptionFormat<Int>.integer(1...1_000_000), standard: "1n",
    help: """
      The number of concurrent clients or test commands. 3n means 3 clients per node. Test commands are \
      limited per kind.
      """,
    reader: { (text, plan) throws(OptionError) in
      let isPerNode = text.last == "n"
      guard let number = (isPerNode ? String(text.dropLast()) : text).clampedInteger else {
        throw OptionError("must be a whole number, or a number per node such as 3n")
      }
      guard number > 0 else { throw OptionError("must be positive") }
      let (count, overflow) = number.multipliedReportingOverflow(by: isPerNode ? plan.options.nodes.count : 1)
      guard !overflow, count <= 1_000_000 else { throw OptionError("must be at most 1000000") }
      plan.options.concurrency = count
    },
    writer: { String($0.options.concurrency) }
  ).limited(to: .load)

  package static let initTimeout = PlanOption(
    "init-timeout", \.options.initTimeout, .seconds,
    help:
      """
      The time for a node to answer init, or for a Compose service to report that setup is complete, in \
      seconds. Health checks get at least 300 s.
      """)

  package static let timeLimit = PlanOption(
    "time-limit", \.options.timeLimit, .seconds,
    help: "The test duration, such as 30 or 2m. Setup and final checks do not count.")

  package static let rate = PlanOption(
    "rate", \.options.rate, .number("number", atMost: TestOptions.highestRate),
    help: "Operations or test commands per second, for all clients together."
  ).limited(to: .load)

  package static let seed = PlanOption(
    "seed", OptionFormat<UInt64>.seed, standard: nil,
    help: "The random seed that determines operations, faults and latencies.",
    reader: { (text, plan) throws(OptionError) in plan.options.seed = try OptionFormat.seed.parse(text) },
    writer: { String($0.options.seed) })

  // MARK: Network

  package static let latency = PlanOption(
    "latency", \.options.latency.mean, .latency,
    help: "The mean network latency between nodes, in milliseconds.")

  package static let latencyDistribution = PlanOption(
    "latency-dist", \.options.latency.distribution, .choice,
    help: "The probability distribution of the network latency.")

  package static let finalLatency = PlanOption(
    "final-latency", \.options.finalLatency, .optional(.latency), onlySimulated: true,
    help: "The mean latency after the time limit, in milliseconds. Slow nodes also recover then."
  ).limited(to: .clients)

  package static let deliveryOrder = PlanOption(
    "receivers", \.options.deliveryOrder, .choice,
    help: """
      The order in which a node receives messages. blocking: as in Maelstrom, nothing overtakes the message \
      that it is waiting for. independent: each arrives after its own latency.
      """
  ).limited(to: .messages)

  package static let topology = PlanOption(
    "topology", \.options.topology, .choice, workloads: ["broadcast"],
    help: "The topology that the broadcast workload suggests to the nodes."
  ).limited(to: .clients)

  package static let capacity = PlanOption(
    "capacity", \.options.capacity, .optional(.integer(1...1_000_000_000, "messages")),
    help: "Limit the whole network to this many messages per second.")

  package static let bandwidth = PlanOption(
    "bandwidth", \.options.bandwidth, .optional(.bitRate),
    help: "Limit each link to this rate in each direction, such as 500kbit or 10mbit.")

  package static let staleSeqKV = PlanOption(
    switch: "stale-seq-kv", \.options.hasStaleRestarts,
    help: "Let seq-kv return stale values to a restarted node."
  ).limited(to: .clients)

  // MARK: Faults

  private static var randomFaultList: String {
    let items = Fault.inHelpOrder.map(\.help)
    return items.dropLast().joined(separator: ", ") + ", and \(items[items.count - 1])"
  }

  private static var faultsLikeKill: String {
    Fault.inHelpOrder.filter { $0.hitsNodes && $0 != .kill && $0 != .stall }.map(\.rawValue).enumerated(
      limit: .max)
  }

  package static let nemesis = PlanOption(
    "nemesis", \.options.faults, .list(of: .choice(of: Fault.random) { $0.rawValue }),
    help: "Inject random faults, separated by commas: \(randomFaultList).")

  package static let nemesisTarget = PlanOption(
    "nemesis-target", \.options.nemesisTarget, .choice,
    help: "Aim --nemesis at any node or at the leader, which must log role=leader.")

  package static let nemesisInterval = PlanOption(
    "nemesis-interval", \.options.nemesisInterval, .seconds(atLeast: TestOptions.shortestNemesisInterval),
    help: "The mean time between fault starts and stops, in seconds.")

  package static let nemesisDelay = PlanOption(
    "nemesis-delay", \.options.nemesisDelay, .optional(.seconds), onlySimulated: true,
    help: "The time before the first fault of --nemesis, in seconds.")

  package static let atCalls = PlanOption(
    "at-calls", \.options.callFaultChance, .number("chance", atMost: 1), onlySimulated: true,
    help: "Start the faults of --nemesis at system calls. Try a chance of 0.15."
  ).limited(to: .systemCalls)

  package static let partitions = PlanOption(
    "partitions", \.options.partitions, .list(of: .choice),
    help: "The kinds of network partition to choose from, separated by commas.")

  package static let fault = PlanOption(
    "fault", \.options.script, .script, onlySimulated: true,
    help: """
      Inject a fault at a fixed time, in seconds. Examples: 'partition n0,n1|n2 2..5', 'loss 30% 1..3', \
      'kill leader 3s..3500ms' (likewise \(faultsLikeKill)). Can be repeated. See docs/reference/faults.md for the \
      syntax.
      """)

  package static let noHeal = PlanOption(
    switch: "no-heal", \.options.keepsFaults,
    help: """
      Leave the last faults active, and check that connected nodes still serve requests. In a Compose test, keep \
      each --fault without an end time active during the final checks.
      """
  ).limited(to: .finalChecks)

  // MARK: Expectations and operations

  package static let idle = PlanOption(
    "idle", \.options.idlePeriod, .optional(.seconds),
    help:
      "Pause all clients periodically, for this many seconds."
  ).limited(to: .clients)

  package static let readOnlyNodes = PlanOption(
    "read-only-nodes", \.options.readOnlyNodes, .integer(0...100_000), workloads: workloadsWithReads,
    onlySimulated: true,
    help: "The number of nodes whose clients only read."
  ).limited(to: .clients)

  package static let availability = PlanOption(
    "availability", \.options.availability, .optional(.availability),
    help:
      "The fraction of operations that must succeed: 0 to 1, or 'total'."
  ).limited(to: .clients)

  package static let liveness = PlanOption(
    "liveness", \.options.livenessBound, .optional(.seconds),
    help: """
      Require every node to answer within this many seconds while no fault is active. With --no-heal, it \
      also applies during faults. In a Compose test, it is the timeout for test commands and health checks \
      (300 s by default).
      """
  )

  package static let challengeRules = PlanOption(
    switch: "challenge-rules", \.options.hasChallengeRules,
    help: "Also check what 'eddy challenge' requires, such as replication."
  ).limited(to: .clients)

  package static let kafkaStart = PlanOption(
    "kafka-start", \.options.kafkaStart, .choice, workloads: ["kafka"],
    help: "Where kafka clients start to read a newly assigned key."
  ).limited(to: .clients)

  package static let keyCount = PlanOption(
    "key-count", \.options.keyCount, .optional(.integer(1...1_000_000)), workloads: workloadsWithKeys,
    help: """
      The number of keys in use at a time. Defaults to 10 for kafka and transactions, and to clients / (2 x \
      nodes) for lin-kv.
      """
  ).limited(to: .clients)

  package static let valueSize = PlanOption(
    "value-size", \.options.valueSize, .optional(.integer(1...(1 << 26), "bytes")),
    workloads: ValuePadding.workloads,
    help: "Pad some values to at most this many bytes, and check that they come back intact."
  ).limited(to: .clients)

  package static let maxLine = PlanOption(
    "max-line", \.options.maximumLineLength, .optional(.integer(256...(1 << 40), "bytes")),
    help: "The maximum message size, in bytes."
  ).limited(to: .builtInFlags)

  package static let maxTxnLength = PlanOption(
    "max-txn-length", \.options.maxTxnLength, .integer(1...1_000_000), workloads: transactional,
    help: "The maximum number of reads and writes per transaction."
  ).limited(to: .clients)

  package static let maxWritesPerKey = PlanOption(
    "max-writes-per-key", \.options.maxWritesPerKey, .integer(1...1_000_000_000),
    workloads: transactional,
    help: "Stop using a key after this many writes to it."
  ).limited(to: .clients)

  package static let uniqueValues = PlanOption(
    switch: "unique-values", \.options.hasUniqueValues, workloads: ["lin-kv"],
    help: "Write each value only once, so that a stale read cannot look correct."
  ).limited(to: .clients)

  package static let finalReads = PlanOption(
    switch: "final-reads", \.options.finalReads, workloads: ["txn-list-append", "txn-rw-register"],
    help: "Read every key at the end of a transaction workload, as Jepsen 0.3.13 does."
  ).limited(to: .clients)

  package static let consistencyModels = PlanOption(
    "consistency-models", \.options.consistencyModels, .list(of: .choice),
    workloads: ["txn-list-append", "txn-rw-register"], isAlwaysTyped: true,
    help:
      "The consistency models (isolation levels) to check transactions for. Separate them with commas.")

  // MARK: Simulated runs

  package static let operations = PlanOption(
    "operations", \.options.operationLimit, .limit, onlySimulated: true,
    help: "Generate at most this many operations or test commands."
  ).limited(to: .load)

  package static let without = PlanOption(
    "without", \.options.skippedOperations, .numbers, onlySimulated: true,
    help:
      "Skip these operations or test commands, numbered from 0, as in 0-17,20."
  ).limited(to: .load)

  package static let faults = PlanOption(
    "faults", \.options.faultLimit, .limit, onlySimulated: true,
    help: "Inject at most this many faults.")

  package static let withoutFaults = PlanOption(
    "without-faults", \.options.skippedFaults, .numbers, onlySimulated: true,
    help: "Skip these faults, numbered from 0, as in 0,2-3.")

  package static let drop = PlanOption(
    "drop", \.options.messageChanges.drops, .numbers, onlySimulated: true,
    help: "Drop the messages with these IDs in messages.jsonl, as in 1042,7-9. Can be repeated.")

  package static let delay = PlanOption(
    "delay", \.options.messageChanges.delays, .delays, onlySimulated: true,
    help: "Delay these messages: 1042:250 delays message 1042 by 250 ms. Can be repeated.")

  package static let deliver = PlanOption(
    "deliver", \.options.messageChanges.deliveries, .numbers, onlySimulated: true,
    help: "Deliver these messages despite a partition or packet loss. Can be repeated.")

  package static let uptime = PlanOption(
    "uptime", \.conditions.longestUptime, .integer(0...3650, "days"), onlySimulated: true,
    help:
      "The maximum uptime of a host at the start, as a number of days. Monotonic clocks count from its boot.")

  package static let clockSkew = PlanOption(
    "clock-skew", \.conditions.clockSkew, .wholeMilliseconds(0...1_000_000_000), onlySimulated: true,
    help: "The clock skew, in milliseconds. Each node's clock is ahead by between 0 and twice this much.")

  package static let clockDrift = PlanOption(
    "clock-drift", \.conditions.clockDrift, .integer(0...999_999, "ppm"), onlySimulated: true,
    help: "The maximum clock drift of a node, in parts per million.")

  package static let clockJump = PlanOption(
    "clock-jump", \.conditions.clockJump, .wholeMilliseconds(0...1_000_000_000), onlySimulated: true,
    help:
      "The maximum jump of a node's wall clock, in milliseconds."
  ).limited(to: .wallClocks)

  package static let clockJumpTarget = PlanOption(
    "clock-jump-target", \.conditions.clockJumpTarget, .choice, onlySimulated: true,
    help: "Whose clocks jump. With servers, clients are spared, and so are the setup and the final checks."
  ).limited(to: .composeTests)

  package static let longPause = PlanOption(
    "long-pause", \.options.longPause, .optional(.seconds), onlySimulated: true,
    help: "After the other faults, pause all services for this many seconds. The test then continues."
  ).limited(to: .composeTests)

  package static let controlNeeds = PlanOption(
    "ctl-needs", \.options.controlNeeds, .list(of: .choice), onlySimulated: true,
    help: "Start with what calls of eddy-ctl need. Otherwise the run starts again at such a call."
  ).limited(to: .composeTests)

  package static let slowNodes = PlanOption(
    "slow-nodes", \.conditions.slowNodes, .integer(0...100_000), onlySimulated: true,
    help: "The number of nodes that process messages slowly.")

  package static let processingDelay = PlanOption(
    "processing-delay", \.conditions.processingDelay, .wholeMilliseconds(0...1_000_000_000),
    onlySimulated: true,
    help: "The maximum processing delay of --slow-nodes, in milliseconds.")

  package static let longestStall = PlanOption(
    "stalls", \.conditions.longestStall, .wholeMilliseconds(0...1_000_000), onlySimulated: true,
    help: "Freeze each node about once a second, for up to this many milliseconds."
  ).limited(to: .builtInNodes)

  package static let linkSpread = PlanOption(
    "link-spread", \.conditions.linkSpread, .integer(0...100, "percent"), onlySimulated: true,
    help: "How far a link's latency may differ from the mean, in percent.")

  // MARK: Disks

  private static let syncTime = OptionFormat<Duration>.milliseconds(atMost: 1e6)
  private static let diskFaultList = OptionFormat<[String]>.list(
    of: .choice(of: DiskConditions.allFaultNames) { $0 })

  package static let disk = PlanOption(
    "disk", presence, standard: nil, isAlwaysWritten: false, isSwitch: true,
    help: """
      Give each node a simulated disk, even in a run without crashes. A --bin program finds it at {dir} and \
      $EDDY_DATA_DIR, and a swarm then always crashes it.
      """,
    reader: { (text, plan) throws(OptionError) in
      _ = try presence.parse(text)
      plan.conditions.giveDisks()
    },
    writer: { presence.print($0.conditions.disks != nil) })

  /// The workloads whose built-in nodes get disks by default when they are killed.
  private static let durableWorkloads = [
    "broadcast", "g-set", "txn-rw-register", "lin-kv", "txn-list-append",
  ]

  package static let noDisk = PlanOption(
    "no-disk", presence, standard: nil,
    isAlwaysWritten: false, isSwitch: true,
    help: "Run without simulated disks and $EDDY_DATA_DIR. A crashed node keeps only the files in {dir}.",
    reader: { (text, plan) throws(OptionError) in
      _ = try presence.parse(text)
      plan.removeDisks()
    },
    writer: { plan in
      let wouldGetDisks: Bool =
        plan.options.has(.powerLoss) && !plan.programFlags.contains("--no-disk")
        || plan.kills && plan.target == .builtIn && durableWorkloads.contains(plan.options.workload)
      return presence.print(wouldGetDisks && plan.disks == nil)
    })

  package static let diskLatency = PlanOption(
    "disk-latency", syncTime, standard: "1", isAlwaysWritten: false,
    help: "The duration of an fsync, in milliseconds. Implies --disk.",
    reader: { (text, plan) throws(OptionError) in
      let latency = try syncTime.parse(text)
      plan.conditions.giveDisks()
      plan.conditions.disks?.latency = latency
    },
    writer: { $0.conditions.disks.flatMap { syncTime.print($0.latency) } })

  package static let diskFaults = PlanOption(
    "disk-faults", diskFaultList, standard: nil, isAlwaysWritten: false,
    help: """
      Inject disk faults, separated by commas. Implies --disk. See docs/reference/faults.md for their \
      effects.
      """,
    reader: { (text, plan) throws(OptionError) in
      let faults = try diskFaultList.parse(text)
      plan.conditions.giveDisks()
      plan.conditions.disks?.faultNames = faults
    },
    writer: { $0.conditions.disks.flatMap { diskFaultList.print($0.faultNames) } })
}
