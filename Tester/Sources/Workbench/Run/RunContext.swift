import EddyHistory
import EddyNetwork
import EddyTiming
import EddyWire

/// The state shared by the parts of a run: clock, timers, network, history and the commands for the driver.
///
/// ``TestRun`` owns it and passes it to ``Setup`` and ``ClientPool``, whose own state is private.
struct RunContext {
  /// A timer of the run.
  enum Timer {
    /// The timeout of a client's request.
    case requestTimeout(client: Int)
    /// A worker has waited long enough with a request.
    case request(Request, worker: Int)
    /// The next operation is due.
    case nextOperation
    /// The nemesis acts.
    case nemesis
    /// Nodes that have given up start again.
    case restart
    case endOfQuietPeriod
    /// A node has not exited after SIGTERM.
    case endOfGrace(node: Int)
    /// The time limit: operations end.
    case endOfOperations
    /// The end of the silence before the liveness probes of a run with lasting faults.
    case endOfSilence
    /// The end of recovery.
    case endOfRecovery
    /// A worker's final operation is due.
    case finalOperation(Invocation, worker: Int)
    /// A worker probes its node again.
    case probe(worker: Int)
    /// The liveness bound has passed for the probes after which this many groups of nodes are left.
    case endOfLiveness(groupsLeft: Int)
    /// Clients should be done by now.
    case endOfOvertime
    /// ``LoopWatch`` decides whether to wait longer.
    case loopCheck
  }

  let options: TestOptions
  let policy: RunPolicy
  /// The driver's time at its last call.
  var now = Instant.zero
  /// The instant at which operations began: the zero of the history's times.
  var origin = Instant.zero
  /// The network, with the services.
  var serviceNetwork: ServiceNetwork
  var history = History()
  var disks = DiskRecord()
  var testRecord = TestRecord()
  var evidence = Evidence()
  var raft: RaftObserver
  var observationLines = ObservationLines()
  var operationLines = OperationLines()
  /// The network clients, open and closed.
  var clients = ClientTable()
  /// The replies that were not as they should be.
  var replies = OddReplies()
  /// Nil if the run does not look for endless requests.
  let loops: LoopWatch?
  /// The source of randomness, except for latencies and faults, which have their own.
  var random: SeededGenerator
  private(set) var timers = TimerQueue<Timer>()
  private var commands: [TestRun.Command] = []
  private let requestWriter = LineEncoder()
  /// Deliveries to the hosts of nodes.
  var segments: [(line: [UInt8], node: Int)] = []

  init(_ options: TestOptions, network: Network, random: SeededGenerator) {
    self.options = options
    policy = RunPolicy(options)
    loops = policy.looksForLoops ? LoopWatch(options) : nil
    raft = RaftObserver(options, policy)
    serviceNetwork = ServiceNetwork(network, nodes: options.nodes, seed: options.seed)
    self.random = random
  }

  var network: Network {
    get { serviceNetwork.network }
    _modify { yield &serviceNetwork.network }
  }

  /// The current time on the history's clock.
  var relativeNow: Instant { Instant(nanoseconds: now.nanoseconds - origin.nanoseconds) }

  /// Adds a command for the driver.
  mutating func perform(_ command: TestRun.Command) { commands.append(command) }

  /// Removes and returns the commands for the driver, in order.
  mutating func takeCommands() -> [TestRun.Command] {
    defer { commands.removeAll(keepingCapacity: true) }
    return commands
  }

  @discardableResult
  mutating func schedule(_ timer: Timer, at deadline: Instant) -> TimerID {
    timers.insert(timer, at: deadline)
  }

  mutating func cancel(_ timer: TimerID) { timers.remove(timer) }

  mutating func popDueTimer() -> Timer? { timers.popDue(at: now)?.element }

  /// Notes a message that its client does not wait for.
  ///
  /// - Parameter awaited: The `msg_id` of the request that the client has sent last; nil if it is closed.
  mutating func noteIgnored(_ reply: Message, by client: Int, awaited: Int?) {
    replies.noteIgnored(reply, by: client, awaited: awaited, at: relativeNow)
  }

  /// Opens a network client with a single request, and sends it. Returns the client's number.
  mutating func open(
    _ role: (TimerID) -> ClientTable.Role, request: Request, to node: Int, timeout: Duration
  ) -> Int {
    let client = clients.nextNumber
    let timer = schedule(.requestTimeout(client: client), at: now + timeout)
    clients.open(role(timer))
    send(request, id: 1, from: client, named: ClientTable.name(of: client), to: node)
    return client
  }

  /// Sends a client's request. `id` is its `msg_id`.
  mutating func send(_ request: Request, id: Int, from client: Int, named name: String, to node: Int) {
    let kind = MessageTally.Kind(source: name, destination: options.nodes[node], type: request.type)
    let line = requestWriter.write { writer in
      writer.object {
        $0.field("src", kind.source)
        $0.field("dest", kind.destination)
        $0.field("body") {
          $0.object { body in
            body.field("type", kind.type)
            body.field("msg_id", id)
            request.fields(&body)
          }
        }
      }
    }
    loops?.noteRequest(line, id: id, number: network.nextID, from: name, to: kind.destination, at: now)
    network.send(line, kind: kind, from: .client(client), to: .node(node), at: now)
  }
}

/// Writes one line after the other into the same buffer.
private final class LineEncoder {
  // A request's fields are closures of a workload, which do not know this writer.
  @exclusivity(unchecked) private var writer = JSONWriter()

  func write(_ body: (inout JSONWriter) -> Void) -> [UInt8] {
    writer.removeAll(keepingCapacity: true)
    body(&writer)
    return writer.bytes
  }
}
