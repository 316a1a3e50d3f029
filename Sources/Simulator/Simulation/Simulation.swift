public import EddyNetwork
public import EddyNode
public import EddyRecords
public import EddyTiming

/// A cluster in virtual time for unit tests: send requests, advance the clock, inject faults, and inspect the
/// messages.
///
///     let cluster = Simulation(nodes: 5, seed: 7) { Broadcast() }
///     try cluster.request("n0", "broadcast", ["message": 42])
///     cluster.advance(by: .seconds(1))
///     let read = try cluster.request("n4", "read")
///     #expect(read["messages"] == [42])
///     #expect(cluster.messages(ofType: "gossip").count == 4)
///
/// The same seed and the same calls give the same messages at the same instants.
public final class Simulation {
  /// The nodes' names: n0, n1, ….
  public let nodes: [String]

  /// The number of the client that sends all requests.
  private static let client = 0

  let host: NodeHost
  private var serviceNetwork: ServiceNetwork
  /// Set by the initializer after all other properties, because it refers to `self`.
  private var time: VirtualTime!
  private var replies: [Int: Message] = [:]
  /// The nodes that have not answered `init`, by the `msg_id` of that request.
  private var starting: [Int: Int] = [:]
  /// Whether the `init` of a restarted node has the field `restarted`, which Maelstrom does not send.
  package var announcesRestarts = true
  private var nextRequestID: Int = 1
  /// The requests of ``request(_:_:_:timeout:file:line:)`` and ``post(_:_:_:)`` with their replies. Each is an
  /// operation of its own process, whose number is the request's `msg_id`. Faults are entries of the nemesis.
  private(set) package var history = History()
  /// The faults in force.
  private var faults: [FaultRecord] = []
  /// The `msg_id`s of the requests that were answered.
  private var answered: Set<Int> = []

  /// Sentences on mistakes of nodes that fail no request, such as a second reply. The first is also written on standard error.
  public private(set) var remarks: [String] = []

  /// Creates a cluster of `count` nodes and sends each its `init`.
  ///
  /// - Parameters:
  ///   - count: The number of nodes.
  ///   - seed: The seed of all randomness.
  ///   - latency: The latency between nodes, in milliseconds.
  ///   - logLevel: The minimum level of the nodes' log lines.
  ///   - disks: The nodes' disks, which survive kills; nil for none. A node whose sync fails, by
  ///     `DiskConditions.syncsFail`, is down until ``restart(_:)``.
  ///   - maximumLineLength: The length in bytes of the longest line that the nodes read; nil for 64 MiB. They drop and
  ///     log longer ones.
  ///   - handler: Makes the handler of a node; called for each start.
  public init(
    nodes count: Int, seed: UInt64, latency: Latency = Latency(mean: 100), logLevel: LogLevel = .info,
    disks: DiskConditions? = nil, maximumLineLength: Int? = nil, handler: @escaping () -> any Handler
  ) {
    nodes = (0..<count).map { "n\($0)" }
    var random = SeededGenerator(seed: seed)
    host = NodeHost(
      count: count, seed: random.next(), logLevel: logLevel, disks: disks,
      watch: StepWatch(seed: seed, names: nodes)
    ) { _ in handler() }
    host.maximumLineLength = maximumLineLength
    serviceNetwork = ServiceNetwork(
      Network(nodes: count, latency: latency, random: random), nodes: nodes, seed: seed)
    host.failed = { [nodes] failure, node in
      preconditionFailure(failure.explanation(of: "node \(nodes[node])"))
    }
    time = VirtualTime(host, carrier: self)
    for node in 0..<count { start(node) }
    host.gaveUp = { [unowned self] in noteEnd(of: $0, by: .givingUp) }
    host.terminated = { [unowned self] in noteEnd(of: $0, by: .stop) }
    host.beginDiskFaults()
  }

  private var network: Network {
    get { serviceNetwork.network }
    _modify { yield &serviceNetwork.network }
  }

  /// The virtual time since the start.
  public var now: Instant { time.now }

  /// Advances the clock by `duration`.
  public func advance(by duration: Duration) {
    let end = now + duration
    while time.step(by: end) {}
    time.rest(until: end)
  }

  /// Advances the clock until `condition` holds or `limit` has passed. Returns whether it holds.
  @discardableResult
  public func advance(until condition: () -> Bool, limit: Duration = .seconds(60)) -> Bool {
    let end = now + limit
    while !condition() {
      guard time.step(by: end) else {
        time.rest(until: end)
        return condition()
      }
    }
    return true
  }
}

extension Simulation: MessageCarrier {
  package var nextDeadline: Instant? { serviceNetwork.network.nextDeadline }

  package func take(_ line: UnsafeRawBufferPointer, from node: Int, at now: Instant) {
    let line = Array(line)
    guard let message = try? Message(parsing: line) else {
      preconditionFailure(
        "\(nodes[node]) printed a line that is not a message: \(String(decoding: line, as: UTF8.self))")
    }
    // A name that is neither a node nor a service is taken as the test's client.
    let destination = serviceNetwork.endpoints[message.destination] ?? .client(Self.client)
    serviceNetwork.network.send(line, parsed: message, from: .node(node), to: destination, at: now)
  }

  package func advance(to now: Instant) {
    while let delivery = serviceNetwork.nextDelivery(at: now) {
      switch delivery {
      case .line(let line, _, let node): host.deliver(line, to: node, at: now)
      case .segment: break
      case .message(let reply, _): takeReply(reply)
      }
    }
  }

  private func takeReply(_ reply: Message) {
    guard let id = reply.inReplyTo else { return }
    guard answered.insert(id).inserted else {
      remarks.append(reply.sentenceOnSecondReply(at: now))
      if remarks.count == 1 { StepWatch.say("note: \(remarks[0])") }
      return
    }
    if let node = starting.removeValue(forKey: id) {
      serviceNetwork.network.admit(node)
    } else {
      record(reply, to: id)
    }
    replies[id] = reply
  }
}

// MARK: - Requests

extension Simulation {
  /// Sends a request from a client and advances the clock until the reply arrives.
  ///
  /// Returns the reply's body. Throws the error in the reply, or `RPCError.timeout` after `timeout`. The description of an
  /// error names the node, the request and the line of the test; that of a timeout also says what the node did instead.
  @discardableResult
  public func request(
    _ node: String, _ type: String, _ fields: JSONObject = [:], timeout: Duration = .seconds(5),
    file: StaticString = #fileID, line: UInt = #line
  ) throws(RPCError) -> JSONObject {
    let start = now
    let id = post(node, type, fields)
    func explained(_ error: RPCError, _ sentences: String) -> RPCError {
      var error = error
      error.circumstances = .init("\(sentences)\nThe request was made at \(file):\(line).")
      return error
    }
    advance(until: { replies[id] != nil }, limit: timeout)
    guard let reply = replies.removeValue(forKey: id) else {
      history.append(
        Operation(
          time: now, process: .client(id), kind: .info, function: type, value: Self.value(of: fields),
          error: OperationError(name: "net-timeout"), node: node, client: Self.clientName))
      throw explained(.timeout(), silence(of: node, on: type, since: start))
    }
    if reply.type == "error" {
      throw explained(RPCError(reply: reply), "\(node) answered `\(type)` with this error at \(now.seconds).")
    }
    guard case .object(let body) = reply.body else { preconditionFailure("a body is an object") }
    return body
  }

  /// Sends a request from a client without waiting for the reply. Returns its `msg_id`.
  @discardableResult
  public func post(_ node: String, _ type: String, _ fields: JSONObject = [:]) -> Int {
    guard case .node(let index)? = serviceNetwork.endpoints[node] else {
      preconditionFailure("there is no node \(node)")
    }
    history.append(
      Operation(
        time: now, process: .client(Int(nextRequestID)), kind: .invoke, function: type,
        value: Self.value(of: fields), node: node, client: Self.clientName))
    return send(type, fields, to: index)
  }

  /// The reply to a request that was posted; nil if there is none yet.
  public func reply(to id: Int) -> Message? { replies[id] }

  private func send(_ type: String, _ fields: JSONObject, to node: Int) -> Int {
    let id = nextRequestID
    nextRequestID += 1
    var body: JSONObject = ["type": .string(type), "msg_id": .integer(id)]
    for (name, value) in fields { body[name] = value }
    let line = JSONValue.object([
      "src": .string(Self.clientName), "dest": .string(nodes[node]), "body": .object(body),
    ]).description
    network.send(Array(line.utf8), from: .client(Self.client), to: .node(node), at: now)
    advance(to: now)
    return id
  }

  static var clientName: String { "c\(client)" }

  /// Records the completion of a request, unless it has timed out.
  private func record(_ reply: Message, to id: Int) {
    guard let invocation = history.openInvocation(of: .client(Int(id))) else { return }
    let isError = reply.type == "error"
    var fields = JSONObject()
    if case .object(let body) = reply.body {
      for (name, value) in body where !["type", "in_reply_to", "msg_id"].contains(name) {
        fields[name] = value
      }
    }
    let error = isError ? RPCError(reply: reply) : nil
    history.append(
      Operation(
        time: now, process: invocation.process, kind: isError ? .fail : .ok, function: invocation.function,
        value: isError ? invocation.value : Self.value(of: fields),
        error: error.map { OperationError(name: $0.name ?? "error-\($0.code)", text: $0.text) },
        node: invocation.node, client: invocation.client))
  }

  /// The value of the only field, or an object of all fields; nil if there are none.
  private static func value(of fields: JSONObject) -> RawJSON? {
    guard let first = fields.first else { return nil }
    return RawJSON(encoding: fields.count == 1 ? first.value : .object(fields))
  }
}

// MARK: - Faults

extension Simulation {
  /// Partitions the network: only nodes of the same component receive each other's messages. Nodes that are
  /// not named form one more component.
  public func partition(_ components: [[Int]]) {
    let named = Set(components.joined())
    let rest = nodes.indices.filter { !named.contains($0) }
    setPartition(Partition(components: components + [rest], nodes: nodes.count))
  }

  /// Drops all messages from `sender` to `receiver`, in this direction only.
  public func drop(from sender: Int, to receiver: Int) {
    var partition = network.partition
    partition.drop(from: sender, to: receiver)
    setPartition(partition)
  }

  /// Ends the partition.
  public func heal() { setPartition(Partition(nodes: nodes.count)) }

  private func setPartition(_ partition: Partition) {
    network.partition = partition
    var links = CutLinks("", partition, of: nodes)
    links.kind = nil
    note(FaultRecord(.partition, links: links), isInForce: !links.isolated.isEmpty)
  }

  /// Writes into the history that a fault begins, or that it ends, for the diagram of a failing test.
  private func note(_ fault: FaultRecord, isInForce: Bool) {
    if isInForce, faults.contains(fault) { return }
    for ending in faults where fault.excludes(ending) { history.append(FaultCodec.stop(of: ending, at: now)) }
    faults.removeAll(where: fault.excludes)
    guard isInForce else { return }
    faults.append(fault)
    history.append(FaultCodec.start(of: fault, at: now))
  }

  private func note(_ fault: Fault, of node: Int, isInForce: Bool) {
    note(FaultRecord(fault, victims: [nodes[node]]), isInForce: isInForce)
  }

  /// The probability that a message between nodes is lost.
  public var loss: Double {
    get { network.loss }
    set {
      network.loss = newValue
      note(FaultRecord(.loss, share: newValue), isInForce: newValue > 0)
    }
  }

  /// The probability that a message between nodes is delivered twice.
  public var duplication: Double {
    get { network.duplication }
    set {
      network.duplication = newValue
      note(FaultRecord(.duplicate, share: newValue), isInForce: newValue > 0)
    }
  }

  /// Limits each link to so many bits per second.
  package func limitBandwidth(to bitsPerSecond: Int) {
    network.links = LinkQueues(bitsPerSecond: bitsPerSecond)
  }

  /// Kills a node and starts it again, with nothing of its state but its disk. It may be down already.
  public func restart(_ node: Int) {
    if !faults.contains(FaultRecord(.powerLoss, victims: [nodes[node]])) { kill(node) }
    for fault in [Fault.kill, .stop, .powerLoss, .givingUp, .pause] {
      note(fault, of: node, isInForce: false)
    }
    start(node, isRestart: announcesRestarts)
  }

  /// Kills a node. Its state is lost, as is every message that reaches it while it is down. The disk's faults decide
  /// which writes without a sync are kept.
  public func kill(_ node: Int) {
    host.carryOut(.kill, on: node, at: now)
    noteEnd(of: node, by: .kill)
  }

  /// Cuts a node's power: it ends as by ``kill(_:)``, and its disk loses what is not synced, or with `DiskFault.tear` a
  /// part of that. The node may be down already. ``restart(_:)`` starts it again, with a clock that counts from the
  /// new boot.
  public func cutPower(_ node: Int) {
    host.carryOut(.cutPower, on: node, at: now)
    noteEnd(of: node, by: .powerLoss)
  }

  /// Sends a node SIGTERM, and advances the clock until it has exited.
  package func stop(_ node: Int) {
    host.carryOut(.terminate, on: node, at: now)
    advance(until: { host.slots[node].node == nil }, limit: Fault.gracePeriod)
  }

  /// Kills a node and empties its disk.
  package func wipe(_ node: Int) {
    kill(node)
    host.carryOut(.wipe, on: node, at: now)
  }

  private func noteEnd(of node: Int, by fault: Fault) {
    network.kill(node, at: now)
    note(fault, of: node, isInForce: true)
  }

  /// Makes a node's clock run fast, or slow if `drift` is negative, in parts per million.
  public func setClockDrift(_ drift: Int, of node: Int) { host.slots[node].clock.drift = drift }

  /// Pauses a node: its input and its timers wait.
  public func pause(_ node: Int) {
    host.pause(node)
    note(.pause, of: node, isInForce: true)
  }

  /// Resumes a paused node: it processes its input and its overdue timers.
  public func resume(_ node: Int) {
    note(.pause, of: node, isInForce: false)
    host.resume(node, at: now)
  }

  private func start(_ node: Int, isRestart: Bool = false) {
    host.start(node, at: now)
    network.start(node)
    starting[nextRequestID] = node
    var fields: JSONObject = [
      "node_id": .string(nodes[node]), "node_ids": .array(nodes.map { .string($0) }),
    ]
    if isRestart { fields["restarted"] = .bool(true) }
    _ = send("init", fields, to: node)
  }
}

// MARK: - Messages and logs

extension Simulation {
  /// The messages so far, with their events.
  package var journal: Journal { network.journal }

  /// All messages of a type between nodes and services, in the order of sending.
  public func messages(ofType type: String) -> [Message] {
    journal.messages.lazy.filter { !$0.involvesClient }.map(\.message).filter { $0.type == type }
  }

  /// The nodes' log lines, in order.
  public var log: [LogLine] { host.log }

  /// The events as text, one per line; see `Journal.transcript`.
  public func transcript(where shown: (Message) -> Bool = { _ in true }) -> String {
    journal.transcript(log: log, where: shown)
  }
}
