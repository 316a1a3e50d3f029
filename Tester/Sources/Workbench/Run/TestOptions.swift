public import EddyCheckers
public import EddyHistory
public import EddyNetwork
package import EddyRaftLab
import EddyTiming

/// The options of a run, under the names of Maelstrom's flags. Together with the workload they determine it.
///
/// The table of all flags is `PlanOption.all`, which reads and writes them.
public struct TestOptions: Sendable, Equatable {
  /// The workload's name.
  public var workload: String
  /// The nodes' names; `--node-count 3` gives n0, n1, n2.
  public var nodes: [String]
  /// The number of clients that run concurrently.
  public var concurrency: Int
  /// The time during which operations are invoked.
  public var timeLimit: Duration
  /// Operations per second, over all clients; at most ``highestRate``.
  public var rate: Double
  /// The latency of messages between nodes.
  public var latency: Latency
  /// The order in which messages are delivered to a receiver.
  package var deliveryOrder = DeliveryOrder.blocking
  /// The neighbours suggested to broadcast nodes.
  public var topology: Topology
  /// The kinds of fault to inject.
  public var faults: [Fault]
  /// The kinds of partition to draw from.
  public var partitions: [Partition.Kind]
  /// Which nodes the nemesis's faults hit.
  package var nemesisTarget = NemesisTarget.any
  /// The mean time between two actions of each fault; at least ``shortestNemesisInterval``.
  public var nemesisInterval: Duration
  /// The time before the first fault of the nemesis; nil for none.
  package var nemesisDelay: Duration?
  /// The time within which a node must answer `init`.
  public var initTimeout = Self.initTimeout
  /// The fraction of operations that must succeed; nil if any may fail.
  public var availability: Availability?
  /// The seed of the generator, the nemesis and the latencies.
  public var seed: UInt64
  /// The number of keys in use at a time, for workloads with keys; nil for the workload's default.
  public var keyCount: Int?
  /// The largest number of micro-operations in a transaction.
  public var maxTxnLength = 4
  /// The number of writes after which a key is replaced.
  public var maxWritesPerKey = 16
  /// Whether each write of lin-kv has a value of its own.
  public var hasUniqueValues = false
  /// Whether transactions end with reads of every key.
  public var finalReads = false
  /// The largest length, in bytes of JSON, to which clients pad some of their values; nil if they pad none.
  public var valueSize: Int?
  /// The length in bytes of the longest line that Eddy's own nodes read; nil for the daemon's default.
  public var maximumLineLength: Int?
  /// Where kafka clients begin to read a newly assigned key.
  package var kafkaStart = KafkaStart.beginning
  /// The time after the end of all faults within which every node must answer every function once; nil if
  /// that is not checked.
  public var livenessBound: Duration?
  /// Whether partitions, kills and pauses that are in force at the time limit last until the end of the run.
  public var keepsFaults = false
  /// The length of the periods in which clients send nothing; nil if there are none.
  public var idlePeriod: Duration?
  /// The number of nodes, counted from the last, whose clients only read.
  public var readOnlyNodes = 0
  /// The number of messages per second that the network carries between nodes and services; nil for no limit.
  public var capacity: Int?
  /// The bits per second that each link carries in each direction; nil for no limit.
  package var bandwidth: Int?
  package var retryNode = RetryNode.next
  /// Whether `seq-kv` treats a restarted node as a new client.
  public var hasStaleRestarts = false
  /// The consistency models that transactions are checked for.
  public var consistencyModels: [ConsistencyModel] = [.strictSerializable]
  /// The largest number of operations generated. This and the next two options are for shrinking a failing
  /// run.
  public var operationLimit = Int.max
  /// Operations that are generated but not invoked, by their numbers from 0.
  public var skippedOperations: Set<Int> = []
  /// The largest number of faults that the nemesis starts.
  public var faultLimit = Int.max
  /// Faults at fixed times, in addition to those of the nemesis; see ``conflict`` for what they may not be.
  public var script: [ScriptedFault] = []
  /// Faults that do not happen, by their numbers from 0 in the order of their starts.
  public var skippedFaults: Set<Int> = []
  /// The time for which all services are paused once the other faults have ended; nil if they are not.
  package var longPause: Duration?
  /// Changes to the delivery of single messages.
  package var messageChanges = MessageChanges()
  /// The chance that a random fault starts at the first visit of a system call; 0 if faults start at random times.
  package var callFaultChance = 0.0
  /// The nodes that random faults never hit. No flag names them: a Compose file does.
  package var spared = SparedNodes()
  package var excludedFaults: [FaultExclusion] = []
  /// The judge of the operations that programs write themselves.
  package var check = CheckerOptions()

  /// Whether the run checks what the challenges ask for beyond Maelstrom's checks.
  package var hasChallengeRules = false
  /// The mean latency of a simulation after its time limit, in milliseconds; nil if the delays never end.
  package var finalLatency: Double?
  /// These do not make the run unknown if they have no effect.
  package var optionalFaults: [OptionalFault] = []
  /// Whether the test is one program without peers or disks. Its seeds test thread schedules, even if no fault can hit it.
  package var isOneCommand: Bool = false
  /// What the run records of the calls of its programs; nil for nothing.
  package var census: CensusRequest?
  /// Whether `eddy challenge` or `eddy grade` has chosen the flags, so that the user cannot change them. No flag sets it.
  package var hasFixedFlags: Bool = false
  package var controlNeeds: [ControlNeed] = []
  /// Whether services restart in their old containers when a fault is to recreate them. Only a rerun sets it.
  package var keepsContainers = false
  /// Nil unless this is a run of `--suite`. No flag names it: the seed selects it.
  package var suite: SuiteScene?
  /// The seed of the random choices during the run, which all scenes of a suite share.
  package var randomSeed: UInt64 { suite == nil ? seed : 1 }

  package var raft = RaftLabOptions()

  /// One operation per nanosecond. With more, operations would share an instant and virtual time would not
  /// advance.
  public static let highestRate = 1e9
  /// The shortest interval with which virtual time advances at an acceptable pace.
  public static let shortestNemesisInterval = Duration.milliseconds(1)
  /// The time that a client waits for a reply, unless the workload has a time of its own.
  public static let requestTimeout = Duration.seconds(5)
  /// The time within which a node must answer `init`, unless the options say otherwise.
  public static let initTimeout = Duration.seconds(10)
  /// The time for recovery between the last fault and the final operations.
  public static let recoveryTime = Duration.seconds(10)

  /// Creates options; the defaults are Maelstrom's, with one client per node.
  public init(
    workload: String, nodes: [String], concurrency: Int? = nil, timeLimit: Duration = .seconds(60),
    rate: Double = 5,
    latency: Latency = Latency(mean: 0), topology: Topology = .grid, faults: [Fault] = [],
    partitions: [Partition.Kind] = Partition.Kind.maelstrom, nemesisInterval: Duration = .seconds(10),
    availability: Availability? = nil, seed: UInt64 = 0
  ) {
    precondition(!nodes.isEmpty, "a cluster has at least one node")
    self.workload = workload
    self.nodes = nodes
    self.concurrency = concurrency ?? nodes.count
    self.timeLimit = timeLimit
    self.rate = rate
    self.latency = latency
    self.topology = topology
    self.faults = faults
    self.partitions = partitions
    self.nemesisInterval = nemesisInterval
    self.availability = availability
    self.seed = seed
  }

  /// Whether the nemesis or the script has a fault of this kind.
  package func has(_ fault: Fault) -> Bool { faults.contains(fault) || script.contains { $0.fault == fault } }

  /// The names n0, n1, …, as for `--node-count`.
  public static func nodeNames(_ count: Int) -> [String] { (0..<count).map { "n\($0)" } }
}
