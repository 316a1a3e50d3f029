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
    ] + ofRaft + ofCheckers + [seed]

  private static let workloadsWithKeys = ["kafka", "lin-kv", "txn-list-append", "txn-rw-register"]
  private static let workloadsWithReads =
    workloadsWithKeys + ["broadcast", "g-set", "g-counter", "pn-counter"]
  /// The value of a switch.
  static let presence = OptionFormat<Bool>.word("yes")
  private static let transactional = ["kafka", "txn-list-append", "txn-rw-register"]

  // MARK: Cluster and load

  public static let workload = PlanOption(
    "workload", short: "w", \.options.workload, .workload, isAlwaysTyped: true,
    help: "The Maelstrom workload."
  ).limited(to: .clients)

  public static let nodeCount = PlanOption(
    "node-count", OptionFormat<Int>.integer(1...100_000), standard: nil, abbreviated: "nodes",
    help: """
      The number of nodes, named n0, n1, and so on. --node-count overrides --nodes, --node and --nodes-file.
      """,
    reader: { (text, plan) throws(OptionError) in
      plan.options.nodes = TestOptions.nodeNames(try OptionFormat.integer(1...100_000).parse(text))
    },
    writer: { plan in
      let nodes = plan.options.nodes
      return nodes == TestOptions.nodeNames(nodes.count) ? String(nodes.count) : nil
    }
  ).limited(to: .nodeNames)

  public static let nodes = PlanOption(
    "nodes", \.options.nodes, .nodeNames, help: "The names of the nodes, separated by commas."
  ).limited(to: .nodeNames)

  public static let concurrency = PlanOption(
    "concurrency", OptionFormat<Int>.integer(1...1_000_000), standard: "1n",
    help: """
      The number of concurrent clients or test commands. Write '--concurrency 3n' for 3 clients per node. In \
      a Compose test, --concurrency limits how many test commands of one kind run at a time.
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

  public static let initTimeout = PlanOption(
    "init-timeout", \.options.initTimeout, .seconds,
    help:
      """
      The startup timeout, in seconds. Each node must answer Maelstrom's init message within --init-timeout. \
      Raise --init-timeout for servers that start slowly or must form a cluster before they answer. In a \
      Compose test, the startup timeout is how long Eddy waits for a service to report that setup is \
      complete. Compose services always get at least 300 s to pass their health checks.
      """)

  public static let timeLimit = PlanOption(
    "time-limit", \.options.timeLimit, .seconds,
    help: """
      The test duration, in seconds. Eddy starts operations, test commands and faults until the time limit \
      is reached. Setup and the final checks do not count toward the time limit.
      """)

  public static let rate = PlanOption(
    "rate", \.options.rate, .number("number", atMost: TestOptions.highestRate),
    help: """
      The request rate: operations or test commands per second. The request rate is the mean for all clients \
      together, not for each client.
      """
  ).limited(to: .load)

  public static let seed = PlanOption(
    "seed", OptionFormat<UInt64>.seed, standard: nil,
    help: "The random seed that determines operations, faults and latencies.",
    reader: { (text, plan) throws(OptionError) in plan.options.seed = try OptionFormat.seed.parse(text) },
    writer: { String($0.options.seed) })

  // MARK: Network

  public static let latency = PlanOption(
    "latency", \.options.latency.mean, .number("ms", atMost: 1e6),
    help: """
      The mean network latency between nodes, in milliseconds. Raise the latency to simulate a slow network.
      """)

  public static let latencyDistribution = PlanOption(
    "latency-dist", \.options.latency.distribution, .choice,
    help: "The probability distribution of the network latency.")

  public static let deliveryOrder = PlanOption(
    "receivers", \.options.deliveryOrder, .choice,
    help: """
      The order in which a node receives its messages. With '--receivers blocking', as in Maelstrom, once a \
      node is waiting for a message in flight, no faster message can overtake that message. With \
      '--receivers independent', each message arrives after its own latency, without waiting for other \
      messages.
      """
  ).limited(to: .messages)

  public static let topology = PlanOption(
    "topology", \.options.topology, .choice, workloads: ["broadcast"],
    help: "The topology that the broadcast workload suggests to the nodes."
  ).limited(to: .clients)

  package static let capacity = PlanOption(
    "capacity", \.options.capacity, .optional(.integer(1...1_000_000_000, "messages")),
    help: """
      Limit the network bandwidth to this many messages per second. With --capacity, the messages of all \
      nodes and Maelstrom services share one queue, so retries can overload the network.
      """)

  package static let staleSeqKV = PlanOption(
    "stale-seq-kv", presence, standard: nil, isAlwaysWritten: false, isSwitch: true,
    help:
      """
      Let seq-kv return stale values to a restarted node. With --stale-seq-kv, a restarted node may read \
      older values from Maelstrom's key-value service seq-kv than it read before the restart.
      """,
    reader: { (text, plan) throws(OptionError) in plan.options.hasStaleRestarts = try presence.parse(text) },
    writer: { presence.print($0.options.hasStaleRestarts) }
  ).limited(to: .clients)

  // MARK: Faults

  private static var randomFaultList: String {
    let items = Fault.inHelpOrder.map(\.help)
    return items.dropLast().joined(separator: ", ") + ", and \(items[items.count - 1])"
  }

  private static var faultsLikeKill: String {
    Fault.inHelpOrder.filter { $0.hitsNodes && $0 != .kill }.map(\.rawValue).enumerated(limit: .max)
  }

  public static let nemesis = PlanOption(
    "nemesis", \.options.faults, .list(of: .choice(of: Fault.random) { $0.rawValue }),
    help: "Inject random faults, separated by commas: \(randomFaultList).")

  public static let nemesisTarget = PlanOption(
    "nemesis-target", \.options.nemesisTarget, .choice,
    help: """
      Aim the faults of --nemesis at any node or at the leader. To tell Eddy that a node is the leader, make \
      the node log a line that contains role=leader.
      """)

  public static let nemesisInterval = PlanOption(
    "nemesis-interval", \.options.nemesisInterval, .seconds(atLeast: TestOptions.shortestNemesisInterval),
    help: """
      The mean time between fault starts and stops, in seconds. Each kind of fault in --nemesis starts and \
      stops independently of the other kinds.
      """)

  public static let partitions = PlanOption(
    "partitions", \.options.partitions, .list(of: .choice),
    help: "The kinds of network partition to choose from, separated by commas.")

  public static let fault = PlanOption(
    "fault", OptionFormat<[ScriptedFault]>.script, standard: nil, isAlwaysWritten: false,
    help: """
      Inject a fault at a fixed time, in seconds from the first operation or from the start of a Compose \
      test's test phase. Examples: 'partition n0,n1|n2 2..5', 'partition n0>n1 2..5' (one way), 'kill n2 \
      3..4' (likewise \(faultsLikeKill)), 'loss 30% 1..3', 'duplicate 1..3'. 'leader' stands \
      for the current leader, and 'others' for the nodes not named. Can be repeated, and combined with \
      --nemesis. See docs/reference/faults.md for late messages and for faults that follow Raft events.
      """,
    reader: { (text, plan) throws(OptionError) in plan.options.script = try OptionFormat.script.parse(text) },
    writer: { OptionFormat.script.print($0.options.script) })

  package static let noHeal = PlanOption(
    "no-heal", presence, standard: nil, isAlwaysWritten: false, isSwitch: true,
    help: """
      Keep the last faults of --nemesis, and each --fault without an end time, active until the run ends, \
      and check that the connected nodes still serve requests. Packet loss and duplication end as usual.
      """,
    reader: { (text, plan) throws(OptionError) in plan.options.keepsFaults = try presence.parse(text) },
    writer: { presence.print($0.options.keepsFaults) }
  ).limited(to: .clients)

  // MARK: Expectations and operations

  package static let idle = PlanOption(
    "idle", \.options.idlePeriod, .optional(.seconds),
    help:
      """
      Make all clients go idle periodically, for this many seconds. For example, with '--idle 3' the clients \
      send requests for up to 3 s, pause for 3 s, and repeat.
      """
  ).limited(to: .clients)

  package static let readOnlyNodes = PlanOption(
    "read-only-nodes", \.options.readOnlyNodes, .integer(0...100_000), workloads: workloadsWithReads,
    onlySimulated: true,
    help: """
      The number of nodes whose clients only read. For example, '--read-only-nodes 1' makes the last node's \
      clients send only reads.
      """
  ).limited(to: .clients)

  public static let availability = PlanOption(
    "availability", \.options.availability, .optional(.availability),
    help:
      """
      The fraction of operations that must succeed. Set --availability to a fraction from 0 to 1, or to \
      'total' if every operation must succeed.
      """
  ).limited(to: .clients)

  public static let liveness = PlanOption(
    "liveness", \.options.livenessBound, .optional(.seconds),
    help: """
      Require every node to answer each kind of operation within this many seconds, whenever no fault is \
      active. With --no-heal, this also applies during faults, to the nodes that can still work, and it \
      defaults to 10 for workloads without final reads. In a Compose test, it is the timeout for test \
      commands and health checks (300 s by default).
      """
  )

  public static let kafkaStart = PlanOption(
    "kafka-start", \.options.kafkaStart, .choice, workloads: ["kafka"],
    help: """
      Where kafka clients start to read a newly assigned key. A kafka client starts either at the beginning \
      of the key's log, as in Maelstrom, or at the committed offset.
      """
  ).limited(to: .clients)

  public static let keyCount = PlanOption(
    "key-count", \.options.keyCount, .optional(.integer(1...1_000_000)), workloads: workloadsWithKeys,
    help: """
      The number of keys in use at a time. The kafka and transaction workloads use 10 keys by default. For \
      lin-kv, the default key count is clients / (2 x nodes), with a minimum of one key.
      """
  ).limited(to: .clients)

  public static let valueSize = PlanOption(
    "value-size", \.options.valueSize, .optional(.integer(1...(1 << 26), "bytes")),
    workloads: ValuePadding.workloads,
    help: """
      Test large values of up to this many bytes. With --value-size, clients pad about one value in seven \
      into a long string, and check that it comes back intact. The history omits the padding that \
      --value-size adds.
      """
  ).limited(to: .clients)

  public static let maxLine = PlanOption(
    "max-line", \.options.maximumLineLength, .optional(.integer(256...(1 << 40), "bytes")),
    help: """
      The maximum message size for built-in nodes, in bytes. The built-in nodes drop input lines longer than \
      --max-line, split large messages to other nodes, and reject values that would not fit in a message.
      """
  ).limited(to: .builtInFlags)

  public static let maxTxnLength = PlanOption(
    "max-txn-length", \.options.maxTxnLength, .integer(1...1_000_000), workloads: transactional,
    help: "The maximum number of reads and writes per transaction."
  ).limited(to: .clients)

  public static let maxWritesPerKey = PlanOption(
    "max-writes-per-key", \.options.maxWritesPerKey, .integer(1...1_000_000_000),
    workloads: transactional,
    help: "Stop using a key after this many writes to it."
  ).limited(to: .clients)

  public static let uniqueValues = PlanOption(
    "unique-values", presence, standard: nil, workloads: ["lin-kv"], isAlwaysWritten: false, isSwitch: true,
    help:
      """
      Write each value only once, to detect every stale read. By default, lin-kv clients write only the \
      values 0 to 4, so values repeat and a stale read can look correct.
      """,
    reader: { (text, plan) throws(OptionError) in
      plan.options.hasUniqueValues = try presence.parse(text)
    },
    writer: { presence.print($0.options.hasUniqueValues) }
  ).limited(to: .clients)

  public static let finalReads = PlanOption(
    "final-reads", presence, standard: nil, workloads: ["txn-list-append", "txn-rw-register"],
    isAlwaysWritten: false, isSwitch: true,
    help: """
      Read every key at the end of a transaction workload. --final-reads matches Jepsen 0.3.13 and later, \
      which reads every key after a transaction test.
      """,
    reader: { (text, plan) throws(OptionError) in plan.options.finalReads = try presence.parse(text) },
    writer: { presence.print($0.options.finalReads) }
  ).limited(to: .clients)

  public static let consistencyModels = PlanOption(
    "consistency-models", \.options.consistencyModels, .list(of: .choice),
    workloads: ["txn-list-append", "txn-rw-register"], isAlwaysTyped: true,
    help:
      "The consistency models (isolation levels) to check transactions for. Separate the models with commas.")

  // MARK: Simulated runs

  public static let operations = PlanOption(
    "operations", \.options.operationLimit, .limit, onlySimulated: true,
    help: "Generate at most this many operations or test commands."
  ).limited(to: .load)

  public static let without = PlanOption(
    "without", \.options.skippedOperations, .numbers, onlySimulated: true,
    help:
      """
      Skip the operations or test commands with these numbers. For example, '--without 0-17,20' skips the \
      first 18 operations and the 21st.
      """
  ).limited(to: .load)

  public static let faults = PlanOption(
    "faults", \.options.faultLimit, .limit, onlySimulated: true,
    help: "Inject at most this many faults.")

  public static let withoutFaults = PlanOption(
    "without-faults", \.options.skippedFaults, .numbers, onlySimulated: true,
    help: """
      Skip the faults with these numbers. For example, '--without-faults 0,2-3' skips the first, third and \
      fourth fault to start, and leaves the other faults unchanged.
      """)

  public static let drop = PlanOption(
    "drop", \.options.messageChanges.drops, .numbers, onlySimulated: true,
    help: """
      Drop the messages with these IDs. A message's ID is its id field in the run's messages.jsonl. For \
      example, '--drop 1042,7-9' drops messages 1042, 7, 8 and 9. Until the first dropped message, a run \
      with --drop is identical to the run without it. Can be repeated.
      """)

  public static let delay = PlanOption(
    "delay", \.options.messageChanges.delays, .delays, onlySimulated: true,
    help: """
      Delay the messages with these IDs. For example, '--delay 1042:250' delays the message with ID 1042 in \
      messages.jsonl by 250 ms. Until the first delayed message, a run with --delay is identical to the run \
      without it. Can be repeated.
      """)

  public static let deliver = PlanOption(
    "deliver", \.options.messageChanges.deliveries, .numbers, onlySimulated: true,
    help: """
      Deliver these messages despite a network partition or packet loss. Give --deliver message IDs from \
      messages.jsonl, such as 1042,7-9. Until the first listed message, a run with --deliver is identical to \
      the run without it. Can be repeated.
      """)

  public static let clockSkew = PlanOption(
    "clock-skew", \.conditions.clockSkew, .integer(0...1_000_000_000, "ms"), onlySimulated: true,
    help: """
      The maximum clock skew of a node, in milliseconds. Each node's clock starts ahead or behind by a \
      random offset, up to the maximum skew.
      """)

  public static let clockDrift = PlanOption(
    "clock-drift", \.conditions.clockDrift, .integer(0...999_999, "ppm"), onlySimulated: true,
    help: "The maximum clock drift of a node, in parts per million.")

  public static let clockJump = PlanOption(
    "clock-jump", \.conditions.clockJump, .integer(0...1_000_000_000, "ms"), onlySimulated: true,
    help:
      """
      The maximum jump of a node's wall clock, in milliseconds. With --clock-jump, a node's wall clock jumps \
      forward or backward every few seconds. Clock jumps require --bin or a Compose file.
      """
  ).limited(to: .wallClocks)

  public static let slowNodes = PlanOption(
    "slow-nodes", \.conditions.slowNodes, .integer(0...100_000), onlySimulated: true,
    help: "The number of nodes that process messages slowly.")

  public static let processingDelay = PlanOption(
    "processing-delay", \.conditions.processingDelay, .integer(0...1_000_000_000, "ms"), onlySimulated: true,
    formerName: "sluggishness",
    help: "The maximum processing delay of --slow-nodes, in milliseconds.")

  public static let longestStall = PlanOption(
    "stalls", \.conditions.longestStall, .integer(0...1_000_000, "ms"), onlySimulated: true,
    help: """
      The maximum stall of a built-in node, in milliseconds. To simulate a busy CPU, --stalls freezes each \
      node about once a second, usually for much less than the time you give.
      """
  ).limited(to: .builtInNodes)

  public static let linkSpread = PlanOption(
    "link-spread", \.conditions.linkSpread, .integer(0...100, "percent"), onlySimulated: true,
    help: "How far a link's latency may differ from the mean, in percent.")

  // MARK: Disks

  private static let syncTime = OptionFormat<Duration>.milliseconds(atMost: 1e6)
  private static let diskFaultList = OptionFormat<[String]>.list(
    of: .choice(of: DiskConditions.allFaultNames) { $0 })

  public static let disk = PlanOption(
    "disk", presence, standard: nil, isAlwaysWritten: false, isSwitch: true,
    help: """
      Give each node a simulated disk that survives crashes. A program that you run with --bin finds its \
      disk at the path that replaces {dir} in its arguments. The built-in nodes of lin-kv and \
      txn-list-append get a disk automatically whenever nodes are killed. The built-in nodes of broadcast, \
      g-set and txn-rw-register need --disk to get a disk.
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
    help: "Run without disks, so that a crashed node loses all its data.",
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
    help: "The duration of an fsync, in milliseconds. --disk-latency implies --disk.",
    reader: { (text, plan) throws(OptionError) in
      let latency = try syncTime.parse(text)
      plan.conditions.giveDisks()
      plan.conditions.disks?.latency = latency
    },
    writer: { $0.conditions.disks.flatMap { syncTime.print($0.latency) } })

  public static let diskFaults = PlanOption(
    "disk-faults", diskFaultList, standard: nil, isAlwaysWritten: false,
    help: """
      Inject disk faults: lost or torn writes, a full disk, fsync errors. Separate several disk faults with \
      commas. The disk fault 'lose' turns every kill into a power loss, which discards unsynced writes. The \
      disk fault 'tear' (torn writes) turns every kill into a power loss that keeps a random part of the \
      unsynced writes. If a run injects the fault power-loss, kills lose no data, even with 'lose' or \
      'tear'. The disk fault 'slow' makes one fsync in ten take ten times as long. The disk fault 'full' \
      makes the disk run out of space from time to time. The disk fault 'fail' makes some fsync calls fail \
      with an I/O error. With the disk fault 'strict', a power loss keeps only the data that POSIX \
      guarantees, which is less than ext4 keeps. --disk-faults implies --disk.
      """,
    reader: { (text, plan) throws(OptionError) in
      let faults = try diskFaultList.parse(text)
      plan.conditions.giveDisks()
      plan.conditions.disks?.faultNames = faults
    },
    writer: { $0.conditions.disks.flatMap { diskFaultList.print($0.faultNames) } })
}
