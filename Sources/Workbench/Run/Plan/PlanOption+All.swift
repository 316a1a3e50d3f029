import EddyHistory
import EddyNetwork

extension PlanOption {
  /// Every option of a run, in the order of reading and writing: ``nodeCount`` overrides ``nodes``, and
  /// ``concurrency`` may depend on the number of nodes.
  public static let all: [PlanOption] =
    [
      workload, nodes, nodeCount, concurrency, initTimeout, timeLimit, rate, latency, latencyDistribution,
      deliveryOrder, capacity, staleSeqKV,
      topology, nemesis, nemesisTarget, nemesisInterval, partitions, fault, noHeal, availability, liveness,
      idle, readOnlyNodes, kafkaStart,
      keyCount, valueSize, maxLine,
      uniqueValues, maxTxnLength, maxWritesPerKey, finalReads, consistencyModels, operations, without, faults,
      withoutFaults, drop, deliver, delay, clockSkew, clockDrift, clockJump, slowNodes, processingDelay,
      longestStall,
      linkSpread, disk, noDisk, diskLatency,
      diskFaults,
    ] + ofJudges + [seed]

  private static let workloadsWithKeys = ["kafka", "lin-kv", "txn-list-append", "txn-rw-register"]
  private static let workloadsWithReads =
    workloadsWithKeys + ["broadcast", "g-set", "g-counter", "pn-counter"]
  /// The value of a switch.
  private static let presence = OptionFormat<Bool>.word("yes")
  private static let transactional = ["kafka", "txn-list-append", "txn-rw-register"]

  // MARK: Cluster and load

  public static let workload = PlanOption(
    "workload", short: "w", \.options.workload, .workload, isAlwaysTyped: true,
    help: "The workload."
  ).limited(to: .clients)

  public static let nodeCount = PlanOption(
    "node-count", OptionFormat<Int>.integer(1...100_000), standard: nil, abbreviated: "nodes",
    help: "The number of nodes, named n0, n1, …; overrides all other flags that name nodes.",
    reader: { (text, plan) throws(OptionError) in
      plan.options.nodes = TestOptions.nodeNames(try OptionFormat.integer(1...100_000).parse(text))
    },
    writer: { plan in
      let nodes = plan.options.nodes
      return nodes == TestOptions.nodeNames(nodes.count) ? String(nodes.count) : nil
    }
  ).limited(to: .nodeNames)

  public static let nodes = PlanOption(
    "nodes", \.options.nodes, .nodeNames, help: "The nodes' names, separated by commas."
  ).limited(to: .nodeNames)

  public static let concurrency = PlanOption(
    "concurrency", OptionFormat<Int>.integer(1...1_000_000), standard: "1n",
    help: "The number of concurrent clients: a number, or a number and n for that many per node.",
    reader: { (text, plan) throws(OptionError) in
      let isPerNode = text.last == "n"
      guard let number = (isPerNode ? String(text.dropLast()) : text).clampedInteger else {
        throw OptionError("must be a whole number, or one followed by n, such as 3n")
      }
      guard number > 0 else { throw OptionError("must be positive") }
      let (count, overflow) = number.multipliedReportingOverflow(by: isPerNode ? plan.options.nodes.count : 1)
      guard !overflow, count <= 1_000_000 else { throw OptionError("must be at most 1000000") }
      plan.options.concurrency = count
    },
    writer: { String($0.options.concurrency) }
  ).limited(to: .load)

  public static let initTimeout = PlanOption(
    "init-timeout", \.options.initTimeout, .seconds,
    help:
      "How long a node may take to answer init, in seconds. Servers that form a cluster first may need more.")

  public static let timeLimit = PlanOption(
    "time-limit", \.options.timeLimit, .seconds,
    help: "The time during which operations are invoked, in seconds.")

  public static let rate = PlanOption(
    "rate", \.options.rate, .number("number", atMost: TestOptions.highestRate),
    help: "The mean number of operations per second, over all clients."
  ).limited(to: .load)

  public static let seed = PlanOption(
    "seed", OptionFormat<UInt64>.seed, standard: nil,
    help: "The seed of the generator, the nemesis and the latencies.",
    reader: { (text, plan) throws(OptionError) in plan.options.seed = try OptionFormat.seed.parse(text) },
    writer: { String($0.options.seed) })

  // MARK: Network

  public static let latency = PlanOption(
    "latency", \.options.latency.mean, .number("ms", atMost: 1e6),
    help: "The mean latency between nodes, in milliseconds.")

  public static let latencyDistribution = PlanOption(
    "latency-dist", \.options.latency.distribution, .choice, help: "The distribution of latencies.")

  public static let deliveryOrder = PlanOption(
    "receivers", \.options.deliveryOrder, .choice,
    help: """
      The order of delivery to a node: blocking (as in Maelstrom: a node takes the message that is due first and \
      waits for it, even if others arrive meanwhile) or independent (each message when it is due).
      """
  ).limited(to: .messages)

  public static let topology = PlanOption(
    "topology", \.options.topology, .choice, workloads: ["broadcast"],
    help: "The topology that the broadcast workload suggests to the nodes."
  ).limited(to: .clients)

  package static let capacity = PlanOption(
    "capacity", \.options.capacity, .optional(.integer(1...1_000_000_000, "messages")),
    help: """
      Limit the network to this many messages per second. Messages between nodes and Maelstrom services wait in one \
      shared queue, so retries can overload it.
      """)

  package static let staleSeqKV = PlanOption(
    "stale-seq-kv", presence, standard: nil, isAlwaysWritten: false, isSwitch: true,
    help:
      "Treat a restarted node as a new client of seq-kv, which may return older values than the node saw before.",
    reader: { (text, plan) throws(OptionError) in plan.options.hasStaleRestarts = try presence.parse(text) },
    writer: { presence.print($0.options.hasStaleRestarts) }
  ).limited(to: .clients)

  // MARK: Faults

  public static let nemesis = PlanOption(
    "nemesis", \.options.faults, .list(of: .choice(of: Fault.allWithDisks) { $0.rawValue }),
    help: """
      Faults to inject, separated by commas. With power-loss, disks lose what is not synced; it is for 'eddy simulate'.
      """)

  public static let nemesisTarget = PlanOption(
    "nemesis-target", \.options.nemesisTarget, .choice,
    help: """
      The nodes that the faults of --nemesis hit: any, or the leader, if nodes say who leads: a node does so by the word \
      role=leader in its log.
      """)

  public static let nemesisInterval = PlanOption(
    "nemesis-interval", \.options.nemesisInterval, .seconds(atLeast: TestOptions.shortestNemesisInterval),
    help: "The mean number of seconds between two actions of each fault.")

  public static let partitions = PlanOption(
    "partitions", \.options.partitions, .list(of: .choice),
    help: "Kinds of partition to draw from, separated by commas.")

  public static let fault = PlanOption(
    "fault", OptionFormat<[ScriptedFault]>.script, standard: nil, isAlwaysWritten: false,
    help: """
      A fault at fixed times, in seconds since the beginning of operations: 'partition n0,n1|n2 2..5' (or n0>n1: what \
      n0 sends does not reach n1), 'kill n2 at 3, restart at 4' (or 'kill n2 3..4'), 'pause n1 2..4', 'loss 30% 1..3', \
      'duplicate 1..3', 'power-loss n0,n1 8..9'. The names leader and others stand for nodes. Can be repeated, and \
      combined with --nemesis.
      """,
    reader: { (text, plan) throws(OptionError) in plan.options.script = try OptionFormat.script.parse(text) },
    writer: { OptionFormat.script.print($0.options.script) })

  package static let noHeal = PlanOption(
    "no-heal", presence, standard: nil, isAlwaysWritten: false, isSwitch: true,
    help: """
      Keep the last partition, kill, pause and power loss of --nemesis, and each such --fault without an end, until the \
      run is over. Nodes that are still connected must make progress.
      """,
    reader: { (text, plan) throws(OptionError) in plan.options.keepsFaults = try presence.parse(text) },
    writer: { presence.print($0.options.keepsFaults) }
  ).limited(to: .clients)

  // MARK: Expectations and operations

  package static let idle = PlanOption(
    "idle", \.options.idlePeriod, .optional(.seconds),
    help:
      "Let all clients pause for this many seconds, after each random period of activity of up to the same length."
  ).limited(to: .clients)

  package static let readOnlyNodes = PlanOption(
    "read-only-nodes", \.options.readOnlyNodes, .integer(0...100_000), workloads: workloadsWithReads,
    onlySimulated: true, help: "The number of nodes, counted from the last, whose clients only read."
  ).limited(to: .clients)

  public static let availability = PlanOption(
    "availability", \.options.availability, .optional(.availability),
    help:
      "The fraction of operations that must succeed: a number from 0 to 1, or total."
  ).limited(to: .clients)

  public static let liveness = PlanOption(
    "liveness", \.options.livenessBound, .optional(.seconds),
    help: """
      The number of seconds after the end of all faults within which every node must answer every function once. With \
      --no-heal it applies to the nodes that can make progress, and is 10 for workloads without final reads.
      """
  )

  public static let kafkaStart = PlanOption(
    "kafka-start", \.options.kafkaStart, .choice, workloads: ["kafka"],
    help: """
      Where kafka clients begin to read a newly assigned key: at the beginning (as Maelstrom's client) or at the \
      committed offset.
      """
  ).limited(to: .clients)

  public static let keyCount = PlanOption(
    "key-count", \.options.keyCount, .optional(.integer(1...1_000_000)), workloads: workloadsWithKeys,
    help: "The number of keys in use at a time, in workloads with keys."
  ).limited(to: .clients)

  public static let valueSize = PlanOption(
    "value-size", \.options.valueSize, .optional(.integer(1...(1 << 26), "bytes")),
    workloads: ValuePadding.workloads,
    help: """
      Send about one value in seven as a string of up to this many bytes, and check it in replies. The history has the \
      short values.
      """
  ).limited(to: .clients)

  public static let maxLine = PlanOption(
    "max-line", \.options.maximumLineLength, .optional(.integer(256...(1 << 40), "bytes")),
    help: """
      The longest line that Eddy's own nodes read, in bytes. They drop longer ones, cut what they send each other, and \
      refuse values that would not fit.
      """
  ).limited(to: .builtInFlags)

  public static let maxTxnLength = PlanOption(
    "max-txn-length", \.options.maxTxnLength, .integer(1...1_000_000), workloads: transactional,
    help: "The largest number of micro-operations in a transaction."
  ).limited(to: .clients)

  public static let maxWritesPerKey = PlanOption(
    "max-writes-per-key", \.options.maxWritesPerKey, .integer(1...1_000_000_000),
    workloads: transactional,
    help: "The number of writes after which a key is replaced."
  ).limited(to: .clients)

  public static let uniqueValues = PlanOption(
    "unique-values", presence, standard: nil, workloads: ["lin-kv"], isAlwaysWritten: false, isSwitch: true,
    help:
      "Write each value only once, so that every read of an old one shows. Without it, values are from 0 to 4.",
    reader: { (text, plan) throws(OptionError) in
      plan.options.hasUniqueValues = try presence.parse(text)
    },
    writer: { presence.print($0.options.hasUniqueValues) }
  ).limited(to: .clients)

  public static let finalReads = PlanOption(
    "final-reads", presence, standard: nil, workloads: ["txn-list-append", "txn-rw-register"],
    isAlwaysWritten: false, isSwitch: true,
    help: "End transactions with reads of every key, as Jepsen does from 0.3.13 on.",
    reader: { (text, plan) throws(OptionError) in plan.options.finalReads = try presence.parse(text) },
    writer: { presence.print($0.options.finalReads) }
  ).limited(to: .clients)

  public static let consistencyModels = PlanOption(
    "consistency-models", \.options.consistencyModels, .list(of: .choice),
    workloads: ["txn-list-append", "txn-rw-register"], isAlwaysTyped: true,
    help: "The consistency models that transactions are checked for, separated by commas.")

  // MARK: Simulated runs

  public static let operations = PlanOption(
    "operations", \.options.operationLimit, .limit, onlySimulated: true,
    help: "Generate at most this many operations."
  ).limited(to: .load)

  public static let without = PlanOption(
    "without", \.options.skippedOperations, .numbers, onlySimulated: true,
    help:
      "Do not invoke the operations with these numbers, counted from 0: numbers and ranges such as 0-17,20."
  ).limited(to: .load)

  public static let faults = PlanOption(
    "faults", \.options.faultLimit, .limit, onlySimulated: true,
    help: "Start at most this many faults.")

  public static let withoutFaults = PlanOption(
    "without-faults", \.options.skippedFaults, .numbers, onlySimulated: true,
    help: """
      Omit the faults with these numbers, counted from 0 in the order in which they start: numbers and ranges such as \
      0,2-3. All other faults stay the same.
      """)

  public static let drop = PlanOption(
    "drop", \.options.messageChanges.drops, .numbers, onlySimulated: true,
    help: """
      Do not deliver the messages with these numbers, the id in messages.jsonl: numbers and ranges such as 1042,7-9. \
      Until then the run is the same. Can be repeated.
      """)

  public static let delay = PlanOption(
    "delay", \.options.messageChanges.delays, .delays, onlySimulated: true,
    help: """
      Deliver messages later: a number as in --drop, a colon and milliseconds, such as 1042:250. Until then the run is \
      the same. Can be repeated.
      """)

  public static let deliver = PlanOption(
    "deliver", \.options.messageChanges.deliveries, .numbers, onlySimulated: true,
    help: """
      Deliver the messages with these numbers though a partition or a random loss would take them. Until then the run \
      is the same. Can be repeated.
      """)

  public static let clockSkew = PlanOption(
    "clock-skew", \.conditions.clockSkew, .integer(0...1_000_000_000, "ms"), onlySimulated: true,
    help: "Largest offset of a node's clock at the start, in either direction, in milliseconds.")

  public static let clockDrift = PlanOption(
    "clock-drift", \.conditions.clockDrift, .integer(0...999_999, "ppm"), onlySimulated: true,
    help: "Largest deviation of a clock's speed, in parts per million.")

  public static let clockJump = PlanOption(
    "clock-jump", \.conditions.clockJump, .integer(0...1_000_000_000, "ms"), onlySimulated: true,
    help:
      "Largest jump of a node's wall clock, forwards or backwards, once in a few seconds, in milliseconds; with --bin."
  ).limited(to: .wallClocks)

  public static let slowNodes = PlanOption(
    "slow-nodes", \.conditions.slowNodes, .integer(0...100_000), onlySimulated: true,
    help: "The number of nodes that process messages slowly.")

  public static let processingDelay = PlanOption(
    "processing-delay", \.conditions.processingDelay, .integer(0...1_000_000_000, "ms"), onlySimulated: true,
    formerName: "sluggishness",
    help: "Maximum processing delay of slow nodes, in milliseconds.")

  public static let longestStall = PlanOption(
    "stalls", \.conditions.longestStall, .integer(0...1_000_000, "ms"), onlySimulated: true,
    help: """
      Longest time for which a busy machine does not run a node, in milliseconds. Each of Eddy's own nodes stalls about \
      once a second, mostly for much less.
      """
  ).limited(to: .builtInNodes)

  public static let linkSpread = PlanOption(
    "link-spread", \.conditions.linkSpread, .integer(0...100, "percent"), onlySimulated: true,
    help: "Largest deviation of a link's latency from the mean, in per cent.")

  // MARK: Disks

  private static let syncTime = OptionFormat<Duration>.milliseconds(atMost: 1e6)
  private static let diskFaultList = OptionFormat<[String]>.list(
    of: .choice(of: DiskConditions.allFaultNames) { $0 })

  public static let disk = PlanOption(
    "disk", presence, standard: nil, isAlwaysWritten: false, isSwitch: true,
    help: """
      Give each node a simulated disk, which survives the node's kills; a program's is its directory {dir}. The built-in \
      nodes of lin-kv and txn-list-append have a disk whenever nodes are killed. For broadcast, g-set and \
      txn-rw-register, use this flag.
      """,
    reader: { (text, plan) throws(OptionError) in
      _ = try presence.parse(text)
      plan.conditions.giveDisks()
    },
    writer: { presence.print($0.conditions.disks != nil) })

  /// The workloads whose nodes get disks by default when they are killed.
  private static let durableWorkloads = ["lin-kv", "txn-list-append"]

  public static let noDisk = PlanOption(
    "no-disk", presence, standard: nil, workloads: durableWorkloads, abbreviated: "disk",
    isAlwaysWritten: false, isSwitch: true,
    help: "Give the nodes no disks although they are killed: a killed node forgets everything.",
    reader: { (text, plan) throws(OptionError) in
      _ = try presence.parse(text)
      plan.conditions.disks = nil
    },
    writer: { plan in
      let lacksDisks =
        plan.kills && plan.disks == nil && plan.target == .builtIn
        && durableWorkloads.contains(plan.options.workload)
      return presence.print(lacksDisks)
    })

  public static let diskLatency = PlanOption(
    "disk-latency", syncTime, standard: "1", isAlwaysWritten: false,
    help: "The time of a disk's sync, in milliseconds. Gives the nodes disks.",
    reader: { (text, plan) throws(OptionError) in
      let latency = try syncTime.parse(text)
      plan.conditions.giveDisks()
      plan.conditions.disks?.latency = latency
    },
    writer: { $0.conditions.disks.flatMap { syncTime.print($0.latency) } })

  public static let diskFaults = PlanOption(
    "disk-faults", diskFaultList, standard: nil, isAlwaysWritten: false,
    help: """
      What disks do wrong, separated by commas: a kill is a loss of power, unless the run has power-loss (lose); \
      as lose, and a loss of power keeps a part of what was not synced (tear); a sync takes ten times as long (slow); \
      the disk is full (full); a sync fails with an error of the device (fail); a program's disk keeps only what POSIX \
      promises, not what ext4 adds (strict). Gives the nodes disks.
      """,
    reader: { (text, plan) throws(OptionError) in
      let faults = try diskFaultList.parse(text)
      plan.conditions.giveDisks()
      plan.conditions.disks?.faultNames = faults
    },
    writer: { $0.conditions.disks.flatMap { diskFaultList.print($0.faultNames) } })
}
